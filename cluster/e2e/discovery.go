package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	// stepName matches the files and directories that kuttl treats as test steps.
	stepName = regexp.MustCompile(`^\d+-[^-.]+(-[^.]+)?((\.gotmpl)?\.yaml)?$`)

	// These match files that are meant as steps, including names that kuttl
	// ignores, such as 01-assert.yml or 01_apply.yaml.
	likeAssertion = regexp.MustCompile(`(?i)^\d+[-_.]?(assert|errors).*\.ya?ml$`)
	likeStep      = regexp.MustCompile(`(?i)^(\d.*|assert|errors)\.ya?ml$`)
)

// discover returns the test cases in testsDir, sorted. As in kuttl, a test case
// is a directory with numbered steps. testsDir contains suites of test cases, or
// is a suite itself.
func discover(testsDir string) ([]testCase, error) {
	top, err := readListing(testsDir)
	if err != nil {
		return nil, fmt.Errorf("no test cases in %s: %w", testsDir, err)
	}
	var all []testCase
	for _, name := range top.dirs {
		found, err := discoverIn(testsDir, name)
		if err != nil {
			return nil, fmt.Errorf("cannot list the test cases: %w", err)
		}
		all = append(all, found...)
	}
	if len(all) == 0 && top.isTestCase() {
		return nil, fmt.Errorf("no test cases in %s: it is a test case itself; use --tests=%s --suite=%s", testsDir, filepath.Dir(testsDir), filepath.Base(testsDir))
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("no test cases in %s: want numbered steps such as <suite>/<case>/01-assert.yaml", testsDir)
	}
	slices.SortFunc(all, func(a, b testCase) int { return strings.Compare(a.String(), b.String()) })
	return all, nil
}

// discoverIn returns the test cases of the suite testsDir/name, or that directory
// itself if it is a test case.
func discoverIn(testsDir, name string) ([]testCase, error) {
	outer, err := readListing(filepath.Join(testsDir, name))
	if err != nil {
		return nil, err
	}
	var found []testCase
	for _, dir := range outer.dirs {
		inner, err := readListing(filepath.Join(outer.path, dir))
		if err != nil {
			return nil, err
		}
		if inner.isTestCase() {
			found = append(found, testCase{suite: name, name: dir})
		}
	}
	// A suite may hold numbered manifests that its test cases share, but no assertions.
	if outer.isTestCase() && (len(found) == 0 || slices.ContainsFunc(outer.files, likeAssertion.MatchString)) {
		return []testCase{{suite: filepath.Base(testsDir), name: name, topLevel: true}}, nil
	}
	return found, nil
}

// checkStepNames returns an error if kuttl would pass the test case in dir only
// because it ignores a misnamed assertion, or all of the steps.
func checkStepNames(dir string) error {
	l, err := readListing(dir)
	if err != nil {
		return err
	}
	for _, file := range l.files {
		if !stepName.MatchString(file) && (likeAssertion.MatchString(file) || !l.hasSteps() && likeStep.MatchString(file)) {
			return fmt.Errorf("kuttl would ignore %s: name it <number>-<name>.yaml, such as 01-assert.yaml", filepath.Join(dir, file))
		}
	}
	return nil
}

// A listing holds the names in a directory, without hidden ones.
type listing struct {
	path        string
	files, dirs []string
}

func readListing(dir string) (listing, error) {
	l := listing{path: dir}
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasPrefix(name, ".") {
			continue
		}
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil && info.IsDir() { // Follows symlinks.
			l.dirs = append(l.dirs, name)
		} else {
			l.files = append(l.files, name)
		}
	}
	return l, err
}

func (l listing) hasSteps() bool {
	return slices.ContainsFunc(slices.Concat(l.files, l.dirs), stepName.MatchString)
}

// isTestCase includes directories with only misnamed steps, for checkStepNames to report.
func (l listing) isTestCase() bool {
	return l.hasSteps() || slices.ContainsFunc(l.files, likeStep.MatchString)
}
