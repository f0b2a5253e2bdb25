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
		", scale 1.\n",
		"\nThese goals used scale 2 instead: B1.\n",
		"\nThese goals used scale 3 instead: P2.\n",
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

// The page states the setup once, and names only the goals that were measured with another.
func TestSetupExceptions(t *testing.T) {
	common := Machine{CPUs: 2, CPU: "EPYC", Kernel: "6.1", Go: "go1.26", Postgres: "15.18", Fsync: "on", Kubernetes: "1.34.3", Etcd: "3.4.16"}
	newer := common
	newer.Etcd = "3.6.13"
	report := &Report{
		Scale: 1, Machine: common, Results: []Result{{ID: "P1"}, {ID: "P2"}, {ID: "P3"}, {ID: "P4"}},
		Updates: []Update{
			{Goals: []string{"P4"}, Scale: 1, Machine: newer},
			{Goals: []string{"P3"}, Scale: 1, Machine: common},
			{Goals: []string{"P2"}, Scale: 1, Machine: newer},
		},
	}
	const want = `Measured on 2 CPUs (EPYC), Linux 6.1, go1.26, PostgreSQL 15.18 with fsync on, Kubernetes 1.34.3 with etcd 3.4.16, scale 1.

These goals used Kubernetes 1.34.3 with etcd 3.6.13 instead: P2, P4.

`
	got, _, _ := strings.Cut(Markdown(report), "0 of 4 goals pass.")
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("Markdown(): -want, +got:\n%s", diff)
	}
}
