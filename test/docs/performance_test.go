package docs_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/test/bench"
)

// TestPerformance checks that the page, its chart and the sizing table were generated
// from performance.json.
func TestPerformance(t *testing.T) {
	report, err := bench.Read(strings.NewReader(read(t, "performance.json")))
	if err != nil {
		t.Fatal(err)
	}
	for path, rewrite := range map[string]func([]byte, *bench.Report) ([]byte, error){
		"performance.md": bench.Rewrite,
		bench.SizingPage: bench.RewriteSizing,
	} {
		page := read(t, path)
		want, err := rewrite([]byte(page), report)
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		if diff := cmp.Diff(string(want), page); diff != "" {
			t.Errorf("%s is out of date, run make bench-docs: -want, +got:\n%s", path, diff)
		}
	}
	var chart bytes.Buffer
	if err := bench.Chart(&chart, report); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(chart.String(), read(t, "performance.svg")); diff != "" {
		t.Errorf("performance.svg is out of date, run make bench-docs: -want, +got:\n%s", diff)
	}
}
