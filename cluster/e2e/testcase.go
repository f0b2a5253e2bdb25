package e2e

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// suites is the project's test directory, laid out as <suite>/<test case>.
const suites = "kuttl-tests"

// A testCase is one kuttl test.
type testCase struct{ suite, name string }

func (s testCase) String() string { return s.suite + "/" + s.name }

// matches reports whether selected names the test case or its suite.
func (s testCase) matches(selected string) bool {
	return slices.Contains([]string{s.suite, s.name, s.String()}, selected)
}

// findCases returns the project's matching test cases, sorted. selected is a
// comma-separated list of suite, case or suite/case names; empty matches all.
func findCases(root, selected string) ([]testCase, error) {
	return findIn(filepath.Join(root, suites), selected)
}

// findIn is like findCases for any directory of suites.
func findIn(testsDir, selected string) ([]testCase, error) {
	entries, err := filepath.Glob(filepath.Join(testsDir, "*", "*", "00-*.yaml"))
	if err != nil {
		return nil, fmt.Errorf("cannot list the test cases: %w", err)
	}
	var all, found []testCase
	for _, entry := range entries {
		dir := filepath.Dir(entry)
		s := testCase{suite: filepath.Base(filepath.Dir(dir)), name: filepath.Base(dir)}
		if !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	slices.SortFunc(all, func(a, b testCase) int { return strings.Compare(a.String(), b.String()) })
	if len(all) == 0 {
		return nil, fmt.Errorf("no test cases in %s: want files matching <suite>/<case>/00-*.yaml", testsDir)
	}
	if selected == "" {
		return all, nil
	}
	names := strings.Split(selected, ",")
	for _, name := range names { // A typo must not silently skip tests.
		if !slices.ContainsFunc(all, func(s testCase) bool { return s.matches(name) }) {
			return nil, fmt.Errorf("no suite or test case %q in %s; available:%s", name, testsDir, list(all))
		}
	}
	for _, s := range all {
		if slices.ContainsFunc(names, s.matches) {
			found = append(found, s)
		}
	}
	return found, nil
}

func list(testCases []testCase) string {
	var text strings.Builder
	for _, s := range testCases {
		text.WriteString("\n  " + s.String())
	}
	return text.String()
}
