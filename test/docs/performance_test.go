package docs_test

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
	"unicode"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/test/bench"
)

// TestPerformance checks that the page, its chart and the sizing table were generated
// from performance.json. Without that file, they must have no figures.
func TestPerformance(t *testing.T) {
	inManual(t)
	report := &bench.Report{}
	data, err := os.ReadFile("performance.json")
	if err == nil {
		report, err = bench.Read(bytes.NewReader(data))
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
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
	if len(report.Results) == 0 {
		return
	}
	var chart bytes.Buffer
	if err := bench.Chart(&chart, report); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(chart.String(), read(t, "performance.svg")); diff != "" {
		t.Errorf("performance.svg is out of date, run make bench-docs: -want, +got:\n%s", diff)
	}
}

func TestPerformanceIsShort(t *testing.T) {
	inManual(t)
	const limit = 1500
	words := 0
	for field := range strings.FieldsSeq(read(t, "performance.md")) {
		if strings.ContainsFunc(field, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) {
			words++
		}
	}
	if words > limit {
		t.Errorf("performance.md has %d words, want at most %d", words, limit)
	}
}
