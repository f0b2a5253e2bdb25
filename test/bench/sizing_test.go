package bench

import (
	"strings"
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
	const want = `| Subscriptions | 500 | 1,002,000 |
|---|---:|---:|
| activation time (G6) | 9.88 s | 1235 s |
| memory (G6m) | 20 MiB | 512 MiB |
`
	if diff := cmp.Diff(want, SizingTable(report)); diff != "" {
		t.Errorf("SizingTable(): -want, +got:\n%s", diff)
	}

	results := beginMark + endMark
	if _, err := Rewrite([]byte(results), report); err == nil {
		t.Error("Rewrite() accepted a document without a place for the sizing table")
	}
	page, err := Rewrite([]byte(beginSizingMark+"outdated"+endSizingMark+results), report)
	if err != nil || !strings.HasPrefix(string(page), beginSizingMark+"\n\n"+want+"\n"+endSizingMark+beginMark) {
		t.Errorf("Rewrite() did not replace the sizing table: %v\n%s", err, page)
	}
}
