package replay

import (
	"bytes"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// Serving a recorded OpenCost response for another hour changes only the start and
// end of each item and of its window.
func TestOnlyTimestampsShift(t *testing.T) {
	// Labels and nested fields may also be named start or end.
	const set = `{"a/b/c":{"name":"a/b/c","properties":{"start":"2026-11-29T10:00:00Z","labels":{"end":"2026-11-29T11:00:00Z"}},` +
		`"window":{"start":"2026-11-29T10:00:00Z","end":"2026-11-29T11:00:00Z"},"start":"2026-11-29T10:02:30Z","end":"2026-11-29T11:00:00Z",` +
		`"cpuCost":7e-05,"pvs":null,"list":["start",{"end":"x"}],"text":"\"start\":\"2026-11-29T10:00:00Z\""}}`
	const want = `{"a/b/c":{"name":"a/b/c","properties":{"start":"2026-11-29T10:00:00Z","labels":{"end":"2026-11-29T11:00:00Z"}},` +
		`"window":{"start":"2027-01-01T00:00:00Z","end":"2027-01-01T01:00:00Z"},"start":"2027-01-01T00:02:30Z","end":"2027-01-01T01:00:00Z",` +
		`"cpuCost":7e-05,"pvs":null,"list":["start",{"end":"x"}],"text":"\"start\":\"2026-11-29T10:00:00Z\""}}`

	r, err := cut([]byte(set))
	if err != nil {
		t.Fatal(err)
	}
	var got bytes.Buffer
	if err := r.writeTo(&got, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got.String()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// Six recordings are served in a cycle that starts at the anchor hour.
func TestRecordingIndex(t *testing.T) {
	anchor := time.Date(2026, 11, 29, 7, 0, 0, 0, time.UTC)
	cases := map[string]struct {
		reason string
		hours  int
		want   int
	}{
		"Anchor":      {reason: "The anchor maps to the first recording.", hours: 0, want: 0},
		"Next":        {reason: "Consecutive hours map to consecutive recordings.", hours: 1, want: 1},
		"Around":      {reason: "The first recording follows the last.", hours: 6, want: 0},
		"Before":      {reason: "Before the anchor the order is the same.", hours: -1, want: 5},
		"LongBefore":  {reason: "The cycle extends far into the past.", hours: -600, want: 0},
		"BeforeEpoch": {reason: "Negative Unix times work.", hours: -600001, want: 5},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := recordingIndex(anchor, anchor.Add(time.Duration(tc.hours)*time.Hour), 6)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestParseStep(t *testing.T) {
	w := window{start: recordedAt, end: recordedAt.Add(5 * time.Hour)}
	cases := map[string]struct {
		reason string
		text   string
		want   time.Duration
	}{
		"Hour":    {reason: "Go durations are accepted.", text: "1h", want: time.Hour},
		"Days":    {reason: "Days are accepted.", text: "2d", want: 48 * time.Hour},
		"Week":    {reason: "Weeks are accepted.", text: "1w", want: 168 * time.Hour},
		"Absent":  {reason: "Without a step there is one set.", text: "", want: 5 * time.Hour},
		"Garbage": {reason: "An invalid step is ignored.", text: "often", want: 5 * time.Hour},
		"Zero":    {reason: "Zero parses; validation rejects it later.", text: "0", want: 0},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, parseStep(tc.text, w)); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
