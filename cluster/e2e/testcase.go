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
type testCase struct {
	suite, name string
	topLevel    bool // The tests directory is the suite itself.
}

// dir returns the directory of the test case's steps.
func (s testCase) dir(testsDir string) string {
	if s.topLevel {
		return filepath.Join(testsDir, s.name)
	}
	return filepath.Join(testsDir, s.suite, s.name)
}

func (s testCase) String() string { return s.suite + "/" + s.name }

// matches reports whether selected names the test case or its suite.
func (s testCase) matches(selected string) bool {
	return slices.Contains([]string{s.suite, s.name, s.String()}, selected)
}

// findIn returns the matching test cases of testsDir, sorted. selected is a
// comma-separated list of suite, case or suite/case names; empty matches all.
func findIn(testsDir, selected string) ([]testCase, error) {
	all, err := discover(testsDir)
	if err != nil || selected == "" {
		return all, err
	}
	names := strings.Split(selected, ",")
	for _, name := range names { // A typo must not silently skip tests.
		if !slices.ContainsFunc(all, func(s testCase) bool { return s.matches(name) }) {
			return nil, fmt.Errorf("no suite or test case %q in %s; available:%s", name, testsDir, list(all))
		}
	}
	var found []testCase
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
