package promtest

import (
	"bytes"
	"encoding/binary"
	"io"
	"maps"
	"math"
	"net/http"
	"slices"
)

const (
	requestBytes      = 1 << 20
	samplesPerMessage = 10_000
)

// Load stores series with the remote write protocol. They can be queried when it
// returns. Samples may lie in the past or the future, and a later call may add
// samples before the newest one of a series. A stored sample cannot be changed.
// Series may share one slice of samples.
func (s *Server) Load(t T, series ...Series) {
	t.Helper()
	var request, message []byte
	for _, one := range series {
		labels := encodeLabels(one)
		for samples := range slices.Chunk(one.Samples, samplesPerMessage) {
			message = appendSamples(append(message[:0], labels...), samples)
			request = appendField(request, 1, message)
			if len(request) >= requestBytes {
				s.write(t, request)
				request = request[:0]
			}
		}
	}
	if len(request) > 0 {
		s.write(t, request)
	}
}

func (s *Server) write(t T, request []byte) {
	t.Helper()
	// A Snappy block of one literal, which is valid and costs no compression.
	body := append(binary.AppendUvarint(nil, uint64(len(request))), 63<<2)
	body = append(binary.LittleEndian.AppendUint32(body, uint32(len(request)-1)), request...)
	req, err := http.NewRequest(http.MethodPost, s.URL+"/api/v1/write", bytes.NewReader(body))
	must(t, err)
	req.Header.Set("Content-Type", "application/x-protobuf")
	req.Header.Set("Content-Encoding", "snappy")
	req.Close = true // An idle connection would not survive Restart.
	response, err := http.DefaultClient.Do(req)
	must(t, err)
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusNoContent {
		text, _ := io.ReadAll(response.Body)
		t.Fatalf("Prometheus rejected the samples: %s: %s", response.Status, text)
	}
}

// encodeLabels returns the labels of a prometheus.TimeSeries message, sorted as the protocol requires.
func encodeLabels(series Series) []byte {
	labels := map[string]string{"__name__": series.Name}
	maps.Copy(labels, series.Labels)
	var encoded []byte
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		if labels[name] != "" {
			encoded = appendField(encoded, 1, appendField(appendField(nil, 1, []byte(name)), 2, []byte(labels[name])))
		}
	}
	return encoded
}

func appendSamples(message []byte, samples []Sample) []byte {
	const doubleField1, varintField2 = 1<<3 | 1, 2 << 3
	var sample []byte
	for _, s := range samples {
		sample = binary.LittleEndian.AppendUint64(append(sample[:0], doubleField1), math.Float64bits(s.Value))
		sample = binary.AppendUvarint(append(sample, varintField2), uint64(s.Time.UnixMilli()))
		message = appendField(message, 2, sample)
	}
	return message
}

// appendField appends a length-delimited protobuf field.
func appendField(message []byte, number byte, value []byte) []byte {
	return append(binary.AppendUvarint(append(message, number<<3|2), uint64(len(value))), value...)
}
