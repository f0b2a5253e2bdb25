package bench

import (
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestRun(t *testing.T) {
	measured := func(value, limit float64) func(context.Context, *Env) (Measurement, error) {
		return func(context.Context, *Env) (Measurement, error) {
			return Measurement{Value: value, Baseline: limit, Unit: "rows/s"}, nil
		}
	}
	cases := map[string]struct {
		reason string
		goal   Goal
		want   bool
	}{
		"FastEnough":  {"A ratio above the minimum passes.", Goal{Target: 0.3, Run: measured(50, 100)}, true},
		"TooSlow":     {"A ratio below the minimum misses.", Goal{Target: 0.3, Run: measured(20, 100)}, false},
		"SmallEnough": {"A ratio below the maximum passes.", Goal{Target: 1, AtMost: true, Run: measured(60, 64)}, true},
		"TooLarge":    {"A ratio above the maximum misses.", Goal{Target: 1, AtMost: true, Run: measured(65, 64)}, false},
		"Error":       {"A goal that returns an error does not pass.", Goal{Target: 1, AtMost: true, Run: func(context.Context, *Env) (Measurement, error) { return Measurement{}, errors.New("no server") }}, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.goal.ID, tc.goal.Ratio = "P0", "value / baseline"
			results := Run(t.Context(), &Env{Progress: io.Discard}, []Goal{tc.goal}, func() time.Time { return time.Time{} })
			if diff := cmp.Diff(tc.want, results[0].Pass); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", tc.reason, diff)
			}
			var table, text bytes.Buffer
			if err := errors.Join(Table(&table, &Report{Results: results}), JSON(&text, &Report{Results: results})); err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(table.String(), "P0") || !strings.Contains(text.String(), `"pass": `) {
				t.Errorf("the report omits the goal:\n%s\n%s", &table, &text)
			}
		})
	}
}

// TestGrowth compares the cost per item at the last two of the sizes 10, 100 and 1,000.
func TestGrowth(t *testing.T) {
	curve := func(values ...float64) Curve {
		c := Curve{Unit: "s", Of: "rows"}
		for i, n := range []int{10, 100, 1000}[:len(values)] {
			c.Points = append(c.Points, Point{N: n, Value: values[i]})
		}
		return c
	}
	cases := map[string]struct {
		reason string
		curve  Curve
		want   float64
	}{
		"Linear":    {"Ten times the size takes ten times as long.", curve(1, 10, 100), 1},
		"Quadratic": {"With quadratic growth, the cost per item grows with the size.", curve(1, 100, 10_000), 10},
		"Flat":      {"A constant cost is the same at every size.", curve(4, 4, 4), 0.1},
		"OnePoint":  {"A single point shows no growth.", curve(7), 1},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, tc.curve.LinearGrowth().Ratio()); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func sample() *Report {
	m := Curve{Unit: "s", Of: "rows", Points: []Point{{10, 0.01}, {100, 0.2}, {1000, 3}}}.LinearGrowth()
	return &Report{
		Started: time.Date(2026, time.March, 5, 10, 0, 0, 0, time.UTC), Took: 9 * time.Minute, Scale: 1,
		Machine: Machine{CPUs: 2, CPU: "some <CPU>", Kernel: "6.1", Go: "go1.26", Postgres: "15.18", Fsync: "on"},
		Results: []Result{
			{ID: "P1", Title: "rows & more", Definition: "rows by rows", Measurement: Measurement{Value: 50, Baseline: 100, Unit: "rows/s", Notes: []string{"a note"}}, Ratio: 0.5, Target: 0.3, Pass: true},
			{ID: "P7", Title: "nothing to write", Measurement: Measurement{Baseline: 10, Unit: "writes"}, AtMost: true, Pass: true},
			{ID: "P9", Title: "no server", Err: "no\nserver"},
			{ID: "G2", Title: "growth", Measurement: m, Ratio: m.Ratio(), Target: 1.2, AtMost: true},
		},
	}
}

// The chart must escape special characters and show every goal and curve.
func TestChart(t *testing.T) {
	var out bytes.Buffer
	if err := Chart(&out, sample()); err != nil {
		t.Fatal(err)
	}
	seen := map[string]int{}
	for d := xml.NewDecoder(&out); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatalf("the chart is not valid XML: %v", err)
		}
		switch e := token.(type) {
		case xml.StartElement:
			seen[e.Name.Local]++
		case xml.CharData:
			for _, id := range []string{"P1", "P7", "P9", "could not be measured", "rows & more"} {
				if string(e) == id {
					seen[id]++
				}
			}
		}
	}
	want := map[string]int{"P1": 1, "P7": 1, "P9": 1, "could not be measured": 1, "rows & more": 1, "circle": 3}
	for what, n := range want {
		if seen[what] != n {
			t.Errorf("the chart has %d occurrences of %q, want %d", seen[what], what, n)
		}
	}
}

// A report survives a JSON round trip, and Rewrite is idempotent.
func TestDocument(t *testing.T) {
	var text bytes.Buffer
	if err := JSON(&text, sample()); err != nil {
		t.Fatal(err)
	}
	read, err := Read(&text)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(sample(), read); diff != "" {
		t.Errorf("Read(): -want, +got:\n%s", diff)
	}

	once, err := Rewrite([]byte("above\n"+beginMark+"\nold figures\n"+endMark+"\nbelow\n"), read)
	if err != nil {
		t.Fatal(err)
	}
	twice, err := Rewrite(once, read)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(once), string(twice)); diff != "" {
		t.Errorf("second Rewrite(): -want, +got:\n%s", diff)
	}
	if s := string(once); !strings.HasPrefix(s, "above\n") || !strings.HasSuffix(s, "\nbelow\n") || strings.Contains(s, "old figures") || !strings.Contains(s, "| P1 | rows & more | 50 | 100 | rows/s | 0.5 | >= 0.3 | pass |") {
		t.Errorf("Rewrite() did not replace exactly the text between the markers:\n%s", once)
	}
	if s := string(once); strings.Contains(s, "a note") || !strings.Contains(s, "**P9** (error): no server.") || !strings.Contains(s, "**G2** (miss): rows: 10 in 0.01 s") {
		t.Errorf("Rewrite() must give the details of exactly the goals that did not pass:\n%s", once)
	}
	if _, err := Rewrite([]byte("no marks"), read); err == nil {
		t.Error("Rewrite() without markers succeeded, want an error")
	}
}
