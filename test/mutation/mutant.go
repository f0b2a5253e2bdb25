package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// slowTests is the prefix of the tests that only `make conformance` runs. Some take
// longer than the timeout of a mutant.
const slowTests = "TestConformance"

// goTest runs go test without the slow tests and returns its output.
func goTest(ctx context.Context, args ...string) ([]byte, error) {
	args = append([]string{"test", "-vet=off", "-skip=^" + slowTests}, args...)
	out, err := exec.CommandContext(ctx, "go", args...).CombinedOutput() //nolint:gosec // The arguments come from the mutant table.
	if err != nil {
		return out, fmt.Errorf("go test: %w", err)
	}
	return out, nil
}

// A mutant is a text replacement that introduces one bug.
type mutant struct {
	name string // Describes the bug.
	file string // Relative to the repository root.
	old  string // Must occur exactly once in file.
	new  string
	pkg  string // The package whose tests must fail, relative to the repository root.
	run  string // Pattern for go test -run. Empty selects all tests.
}

// apply returns the mutated content of the file. It fails unless m.old occurs
// exactly once.
func (m mutant) apply(root string) (string, error) {
	text, err := os.ReadFile(filepath.Join(root, m.file)) //nolint:gosec // The path comes from the mutant table.
	if err != nil {
		return "", fmt.Errorf("cannot read %s: %w", m.file, err)
	}
	if n := strings.Count(string(text), m.old); n != 1 {
		return "", fmt.Errorf("%s has %d occurrences of %q, want 1", m.file, n, m.old)
	}
	return strings.Replace(string(text), m.old, m.new, 1), nil
}

// checkPatches reports every mutant that no longer applies to the source.
func checkPatches(mutants []mutant) error {
	var errs []error
	for _, m := range mutants {
		if _, err := m.apply("."); err != nil {
			errs = append(errs, fmt.Errorf("mutant %q: %w", m.name, err))
		}
	}
	return errors.Join(errs...)
}

// checkBaseline runs the tests on unmodified code, because a test that already
// fails would appear to detect every mutant.
func checkBaseline(ctx context.Context, mutants []mutant) error {
	packages := map[string]bool{}
	for _, m := range mutants {
		packages["./"+m.pkg] = true
	}
	fmt.Fprintf(os.Stderr, "running baseline tests of %d packages for %d mutants\n", len(packages), len(mutants))
	args := append([]string{"-timeout=30m"}, slices.Sorted(maps.Keys(packages))...)
	if out, err := goTest(ctx, args...); err != nil {
		return fmt.Errorf("baseline tests failed: %w\n%s", err, out)
	}
	return nil
}

var failedTestPattern = regexp.MustCompile(`(?m)^\s*--- FAIL: (\S+)`)

// runMutant runs the tests with m applied and returns the first failing test, or ""
// if the mutant survived. A mutant that does not compile is an error.
func runMutant(ctx context.Context, m mutant) (_ string, err error) {
	root, err := os.Getwd()
	if err != nil {
		return "", fmt.Errorf("cannot get the working directory: %w", err)
	}
	text, err := m.apply(root)
	if err != nil {
		return "", err
	}
	dir, err := os.MkdirTemp("", "mutant-")
	if err != nil {
		return "", fmt.Errorf("cannot create a temporary directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	mutated := filepath.Join(dir, filepath.Base(m.file))
	overlay := filepath.Join(dir, "overlay.json")
	replace, err := json.Marshal(map[string]any{"Replace": map[string]string{filepath.Join(root, m.file): mutated}})
	if err != nil {
		return "", fmt.Errorf("cannot write the overlay: %w", err)
	}
	if err := errors.Join(os.WriteFile(mutated, []byte(text), 0o600), os.WriteFile(overlay, replace, 0o600)); err != nil {
		return "", fmt.Errorf("cannot write the overlay: %w", err)
	}

	args := []string{"-overlay=" + overlay, "-failfast", "-count=1", "-timeout=5m"}
	if m.run != "" {
		args = append(args, "-run="+m.run)
	}
	out, err := goTest(ctx, append(args, "./"+m.pkg)...)
	if err == nil {
		return "", nil
	}
	if strings.Contains(string(out), "[build failed]") || strings.Contains(string(out), "[setup failed]") {
		return "", fmt.Errorf("cannot compile the mutant:\n%s", out)
	}
	if test := failedTestPattern.FindSubmatch(out); test != nil {
		return string(test[1]), nil
	}
	if strings.Contains(string(out), "panic: ") {
		return "a panic in " + m.pkg, nil
	}
	return "", fmt.Errorf("go test failed without naming a test: %w\n%s", err, out)
}
