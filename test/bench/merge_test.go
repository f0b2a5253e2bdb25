package bench

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// A partial benchmark run replaces only its own results in the published report.
func TestMerge(t *testing.T) {
	// A run is identified by its day, which is also its scale and all its ratios.
	run := func(day int, ids ...string) *Report {
		r := &Report{Started: time.Date(2026, time.March, day, 0, 0, 0, 0, time.UTC), Scale: float64(day)}
		for _, id := range ids {
			r.Results = append(r.Results, Result{ID: id, Ratio: float64(day)})
		}
		return r
	}
	ids := []string{"P1", "B1", "P2"}
	merged := Merge(Merge(run(1, "P1", "P2", "Removed"), run(2, "P2", "B1"), ids), run(3, "P2"), ids)

	if diff := cmp.Diff([]Result{{ID: "P1", Ratio: 1}, {ID: "B1", Ratio: 2}, {ID: "P2", Ratio: 3}}, merged.Results); diff != "" {
		t.Errorf("results: -want, +got:\n%s", diff)
	}
	for _, want := range []string{
		"Measured on 2026-03-01",
		"\nB1: measured separately on 2026-03-02 00:00 UTC, at scale 2.",
		"\nP2: measured separately on 2026-03-03 00:00 UTC, at scale 3.",
	} {
		if page := Markdown(merged); !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%s", want, page)
		}
	}
	if diff := cmp.Diff(merged, Merge(merged, run(3, "P2"), ids)); diff != "" {
		t.Errorf("merging a run twice: -want, +got:\n%s", diff)
	}
	if diff := cmp.Diff(run(4, ids...), Merge(merged, run(4, ids...), ids)); diff != "" {
		t.Errorf("merging a full run: -want, +got:\n%s", diff)
	}
}
