package meter_test

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// allowed lists the files below internal that may name a built-in meter or its rate.
var allowed = []string{
	"core/billing/meter/meter.go",

	// OpenCost.
	"clients/opencost/allocation.go",
	"core/billing/collection/mismeasured.go",
	"core/billing/pricing/document.go",

	// The API fields of a PriceBook.
	"core/billing/pricing/field.go",
	"billing/objects/pricebook.go",
	"billing/whatif/prices.go", // An example manifest.

	// The columns of allocations and price books.
	"clients/postgres/sql/add_pricebook.sql",
	"clients/postgres/sql/allocations.sql",
	"clients/postgres/sql/create_usage_periods.sql",
	"clients/postgres/sql/billable_sums.sql",
	"clients/postgres/sql/billed_by_request.sql",
	"clients/postgres/sql/inline_sources.sql",
	"clients/postgres/sql/recorded_pricebooks.sql",
	"clients/postgres/sql/usage.sql",
	"clients/postgres/sql/usage_coverage.sql",
}

// Code that names a built-in meter would not handle other meters.
func TestOnlyListedFilesNameMeters(t *testing.T) {
	var words []string
	for _, name := range meter.Sources()[1:] {
		words = append(words, string(name), meter.Lookup(name).Rate)
	}
	names := regexp.MustCompile("(?i)" + strings.Join(words, "|"))

	internal := os.DirFS("../../..")
	var naming []string
	err := fs.WalkDir(internal, ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.Name() == "testkit" || d.Name() == "testdata":
			return fs.SkipDir
		case strings.HasSuffix(file, "_test.go") || !slices.Contains([]string{".go", ".sql", ".js", ".html", ".css"}, path.Ext(file)):
			return nil
		}
		text, err := fs.ReadFile(internal, file)
		if names.Match(text) && (path.Ext(file) != ".go" || names.MatchString(withoutComments(text))) {
			naming = append(naming, file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(allowed)), slices.Sorted(slices.Values(naming))); diff != "" {
		t.Errorf("Loop over meters or use meter.Lookup. Files that name a built-in meter: -allowed, +found:\n%s", diff)
	}
}

func withoutComments(source []byte) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	var code strings.Builder
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		code.WriteString(text + " ")
	}
	return code.String()
}

func TestCompare(t *testing.T) {
	got := slices.SortedFunc(slices.Values([]meter.Name{"storage", "networkGb", "api-calls", "ramGbHour", "subscription", "gpuHour"}), meter.Compare)
	if diff := cmp.Diff([]meter.Name{"subscription", "gpuHour", "ramGbHour", "networkGb", "api-calls", "storage"}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
