package replay

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"
)

//go:embed testdata/*.json
var files embed.FS

// Aggregations with special handling.
const (
	byContainer = "namespace,pod,container"
	byNamespace = "namespace"

	// detailOfNamespaces is the hour that was also recorded by namespace.
	detailOfNamespaces = "hour10-ns-pod-container"
)

// recorded lists the real OpenCost responses in testdata, one hour each, by the
// request's aggregate parameter. They are in chronological order and are replayed
// in a cycle.
var recorded = map[string][]string{
	byContainer: {
		"hour07-nan-usage", "hour09-ns-pod-container", detailOfNamespaces,
		"hour11-counter-reset", "hour13-before-edge", "hour14-boundary-pod",
	},
	"cluster,namespace,pod,container": {"hour15-two-clusters-cluster-ns-pod-container"},
	byNamespace:                       {"hour10-namespace"},
}

// A recording is one hour's allocation set (a JSON object of usage by workload),
// split at its timestamps so that they can be replaced without re-encoding the
// rest.
type recording struct {
	pieces []piece
}

// A piece is literal text followed by a timestamp, stored as an offset from the
// start of the hour. The last piece has no timestamp.
type piece struct {
	text  []byte
	after time.Duration
	last  bool
}

// writeTo writes the recording with its timestamps shifted to hour.
func (r recording) writeTo(w io.Writer, hour time.Time) error {
	for _, p := range r.pieces {
		if _, err := w.Write(p.text); err != nil {
			return err
		}
		if p.last {
			continue
		}
		if _, err := io.WriteString(w, hour.Add(p.after).Format(time.RFC3339)); err != nil {
			return err
		}
	}
	return nil
}

func load() (map[string][]recording, error) {
	all := make(map[string][]recording, len(recorded))
	for aggregate, names := range recorded {
		for _, name := range names {
			body, err := files.ReadFile("testdata/" + name + ".json")
			if err != nil {
				return nil, fmt.Errorf("cannot read recording %q: %w", name, err)
			}
			r, err := parse(body)
			if err != nil {
				return nil, fmt.Errorf("cannot use recording %q: %w", name, err)
			}
			all[aggregate] = append(all[aggregate], r)
		}
	}
	return all, nil
}

// parse converts a single-set response to a recording.
func parse(body []byte) (recording, error) {
	var decoded struct {
		Data []json.RawMessage `json:"data"`
	}
	if err := json.Unmarshal(body, &decoded); err != nil {
		return recording{}, err
	}
	if len(decoded.Data) != 1 {
		return recording{}, fmt.Errorf("it has %d sets, want one", len(decoded.Data))
	}
	return cut(decoded.Data[0])
}

// cut splits a set at its timestamps. It finds them by JSON path, so that a label
// named "start" is left unchanged.
func cut(set []byte) (recording, error) {
	var (
		r      recording
		hour   time.Time
		copied int
		walk   = walker{decoder: json.NewDecoder(bytes.NewReader(set))}
	)
	for {
		path, value, err := walk.next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return recording{}, err
		}
		if !isTimestamp(path) {
			continue
		}
		at, err := time.Parse(time.RFC3339, value)
		if err != nil {
			return recording{}, fmt.Errorf("cannot read %s: %w", strings.Join(path, " "), err)
		}
		if hour.IsZero() {
			hour = at.Truncate(time.Hour)
		}
		end := int(walk.decoder.InputOffset()) - len(`"`)
		r.pieces = append(r.pieces, piece{text: set[copied : end-len(value)], after: at.Sub(hour)})
		copied = end
	}
	r.pieces = append(r.pieces, piece{text: set[copied:], last: true})
	return r, nil
}

// isTimestamp matches <item>.start, <item>.end and the same under <item>.window.
func isTimestamp(path []string) bool {
	last := path[len(path)-1]
	if last != "start" && last != "end" {
		return false
	}
	return len(path) == 2 || len(path) == 3 && path[1] == "window"
}
