package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const minMutants = 40

// TestMutants checks that every mutant is distinct and selects at least one test. Only
// `make mutants` checks the patches, so that editing a patched line fails no test.
func TestMutants(t *testing.T) {
	root := filepath.Join("..", "..")
	all := allMutants()
	if len(all) < minMutants {
		t.Errorf("got %d mutants, want at least %d", len(all), minMutants)
	}
	seen := map[string]bool{}
	for _, m := range all {
		if seen[m.name+m.file] {
			t.Errorf("duplicate mutant %q", m.name)
		}
		seen[m.name+m.file] = true
		if m.old == m.new {
			t.Errorf("%q: old and new are equal", m.name)
		}
		if names := testNames(t, filepath.Join(root, m.pkg)); !slices.ContainsFunc(names, regexp.MustCompile(m.run).MatchString) {
			t.Errorf("%q has no tests: none of %q in %s matches %q", m.name, names, m.pkg, m.run)
		}
	}
}

var testFuncPattern = regexp.MustCompile(`(?m)^func (Test\w+)\(`)

// testNames returns the names of the test functions in dir that can detect a mutant.
func testNames(t *testing.T, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range testFuncPattern.FindAllStringSubmatch(string(text), -1) {
			if !strings.HasPrefix(m[1], slowTests) {
				names = append(names, m[1])
			}
		}
	}
	return names
}
