package e2e

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// labelName excludes the comma, which separates labels in flags.
var labelName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`)

// findLabeled returns the test cases of testsDir whose fixture has one of the
// comma-separated labels. A label that no test case has is an error.
func findLabeled(testsDir, labels string) ([]testCase, error) {
	all, err := discover(testsDir)
	if err != nil {
		return nil, err
	}
	labeled := map[string][]testCase{}
	for _, s := range all {
		fix, err := loadFixture(testsDir, s)
		if err != nil {
			return nil, err
		}
		for _, label := range fix.Labels {
			labeled[label] = append(labeled[label], s)
		}
	}
	var found []testCase
	for label := range strings.SplitSeq(labels, ",") {
		if labeled[label] == nil {
			return nil, fmt.Errorf("no test case in %s has the label %q; available: %q", testsDir, label, slices.Sorted(maps.Keys(labeled)))
		}
		found = append(found, labeled[label]...)
	}
	return found, nil
}

// selected returns the test cases that match both Selected and Labels.
func (r *run) selected() ([]testCase, error) {
	found, err := findIn(r.testsDir(), r.Selected)
	if err != nil || r.Labels == "" {
		return found, err
	}
	labeled, err := findLabeled(r.testsDir(), r.Labels)
	if err != nil {
		return nil, fmt.Errorf("invalid --labels: %w", err)
	}
	found = slices.DeleteFunc(found, func(s testCase) bool { return !slices.Contains(labeled, s) })
	if len(found) == 0 {
		return nil, fmt.Errorf("no test case matches both --suite=%s and --labels=%s", r.Selected, r.Labels)
	}
	return found, nil
}

// skipped returns the test cases that match Skipped or SkippedLabels.
func (r *run) skipped() (named []testCase, err error) {
	if r.Skipped != "" {
		if named, err = findIn(r.testsDir(), r.Skipped); err != nil {
			return nil, fmt.Errorf("invalid --skip: %w", err)
		}
	}
	if r.SkippedLabels == "" {
		return named, nil
	}
	labeled, err := findLabeled(r.testsDir(), r.SkippedLabels)
	if err != nil {
		return nil, fmt.Errorf("invalid --skip-labels: %w", err)
	}
	return append(named, labeled...), nil
}
