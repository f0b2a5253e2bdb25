package bench

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestSizingTable(t *testing.T) {
	result := func(id, label, unit string, small, large float64) Result {
		return Result{ID: id, Measurement: Curve{Label: label, Unit: unit, Of: "Subscriptions", Points: []Point{{500, small}, {1_002_000, large}}}.LinearGrowth()}
	}
	report := &Report{Results: []Result{
		{ID: "P1"}, result("G2", "", "s", 1, 2), result("G6", "activation time", "s", 9.876, 1234.5678), result("G6m", "memory", "MiB", 20, 512),
	}}
	report.Results[3].Measurement.Related = []Curve{*result("", "CPU time", "s", 3, 4).Measurement.Curve}
	const want = `| Subscriptions | 500 | 1,002,000 |
|---|---:|---:|
| activation time (G6) | 9.88 s | 1235 s |
| memory (G6m) | 20 MiB | 512 MiB |
| CPU time (G6m) | 3 s | 4 s |
`
	if diff := cmp.Diff(want, SizingTable(report)); diff != "" {
		t.Errorf("SizingTable(): -want, +got:\n%s", diff)
	}

	dir := t.TempDir()
	results, sizing := filepath.Join(dir, "performance.md"), filepath.Join(dir, "operations", "sizing.md")
	check := func(path, want string) {
		t.Helper()
		got, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, string(got)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", path, diff)
		}
	}
	if err := errors.Join(os.Mkdir(filepath.Dir(sizing), 0o700), os.WriteFile(results, []byte(beginMark+endMark), 0o600), os.WriteFile(sizing, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if err := Publish(results, report); err == nil {
		t.Error("Publish() accepted a page without a place for the sizing table")
	}
	check(results, beginMark+endMark)

	if err := errors.Join(os.WriteFile(sizing, []byte(beginSizingMark+"outdated"+endSizingMark), 0o600), Publish(results, report)); err != nil {
		t.Fatal(err)
	}
	check(sizing, beginSizingMark+"\n\n"+want+"\n"+endSizingMark)
	check(results, beginMark+"\n\n"+Markdown(report)+"\n"+endMark)

	// No figure of an earlier run stays.
	if err := Publish(results, &Report{}); err != nil {
		t.Fatal(err)
	}
	check(sizing, beginSizingMark+"\n\n"+noSizing+"\n"+endSizingMark)
	check(results, beginMark+"\n\n"+noResults+"\n"+endMark)
}
