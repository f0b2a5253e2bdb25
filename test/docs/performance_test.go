package docs_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/test/bench"
)

// TestPerformance checks that the page and its chart were generated from
// performance.json.
func TestPerformance(t *testing.T) {
	report, err := bench.Read(strings.NewReader(read(t, "performance.json")))
	if err != nil {
		t.Fatal(err)
	}
	page := read(t, "performance.md")
	want, err := bench.Rewrite([]byte(page), report)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), page); diff != "" {
		t.Errorf("performance.md is out of date, run make bench-docs: -want, +got:\n%s", diff)
	}
	var chart bytes.Buffer
	if err := bench.Chart(&chart, report); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(chart.String(), read(t, "performance.svg")); diff != "" {
		t.Errorf("performance.svg is out of date, run make bench-docs: -want, +got:\n%s", diff)
	}
}
