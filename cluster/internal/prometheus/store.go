package prometheus

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
)

// A series is one line of a series file.
type series struct {
	line    int
	labels  string   // See encodeLabels.
	samples []sample // In order of time; never empty.
}

type sample struct {
	time int64  // Unix milliseconds.
	bits uint64 // Of the value, which keeps the stale marker apart from NaN.
}

// staleMarker is the value that a scrape writes when a series has disappeared.
const staleMarker = 0x7ff0000000000002

// A store writes samples to Prometheus. It remembers them, because Prometheus
// accepts a second value for an earlier time and then returns either.
type store struct {
	url string

	mu     sync.Mutex
	loaded map[string]map[int64]uint64 // Values by labels and time.
}

func newStore(url string) *store {
	return &store{url: url, loaded: map[string]map[int64]uint64{}}
}

// add writes the samples that are new. It writes nothing if one would change a value.
func (s *store) add(ctx context.Context, lines []series) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	added, err := s.newSamples(lines)
	if err != nil {
		return err
	}
	for labels, values := range added {
		if err := s.write(ctx, labels, values); err != nil {
			return fmt.Errorf("cannot write to Prometheus: %w", err)
		}
		if s.loaded[labels] == nil {
			s.loaded[labels] = values
		} else {
			maps.Copy(s.loaded[labels], values)
		}
	}
	return nil
}

func (s *store) newSamples(lines []series) (map[string]map[int64]uint64, error) {
	added := map[string]map[int64]uint64{}
	for _, line := range lines {
		if added[line.labels] == nil {
			added[line.labels] = map[int64]uint64{}
		}
		loaded := s.loaded[line.labels]
		values := added[line.labels]
		for _, next := range line.samples {
			bits, found := loaded[next.time]
			if !found {
				bits, found = values[next.time]
			}
			switch {
			case !found:
				values[next.time] = next.bits
			case bits != next.bits:
				return nil, fmt.Errorf(`line %d: the series already has the value %v at %s, which cannot be changed: use a later "from", or begin with _`,
					line.line, math.Float64frombits(bits), formatTime(next.time))
			}
		}
	}
	return added, nil
}

// write sends one series as a prometheus.WriteRequest of the remote write protocol.
// Encoding it here keeps Prometheus's module and its dependencies out of the harness.
func (s *store) write(ctx context.Context, labels string, values map[int64]uint64) error {
	const doubleField1, varintField2, longLiteral = 1<<3 | 1, 2 << 3, 63 << 2
	message := []byte(labels)
	for _, time := range slices.Sorted(maps.Keys(values)) {
		value := binary.LittleEndian.AppendUint64([]byte{doubleField1}, values[time])
		message = appendField(message, 2, binary.AppendUvarint(append(value, varintField2), uint64(time)))
	}
	request := appendField(nil, 1, message)
	// A Snappy block of one literal, which is valid and needs no compressor.
	body := append(binary.AppendUvarint(nil, uint64(len(request))), longLiteral)
	body = append(binary.LittleEndian.AppendUint32(body, uint32(len(request)-1)), request...)
	_, err := post(ctx, s.url+"/api/v1/write", bytes.NewReader(body))
	return err
}

// encodeLabels returns the labels of a prometheus.TimeSeries message. They are
// sorted and not empty, so equal series have equal encodings.
func encodeLabels(labels map[string]string) string {
	var encoded []byte
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		if labels[name] != "" {
			encoded = appendField(encoded, 1, appendField(appendField(nil, 1, []byte(name)), 2, []byte(labels[name])))
		}
	}
	return string(encoded)
}

// appendField appends a length-delimited protobuf field.
func appendField(message []byte, number byte, value []byte) []byte {
	return append(binary.AppendUvarint(append(message, number<<3|2), uint64(len(value))), value...)
}
