package compat

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
)

var (
	record = flag.String("record", "", "record the source tree under this release name before checking it")
	source = flag.String("source", "", "absolute path of the source tree to check or record; empty: this repository")

	correct = flag.Bool("correct", false, "expect the current output of the reports whose values differ from a record")
)

// A surface lists what users can depend on, one entry per CRD field, flag, metric
// or make target, such as "make test". Some entries are guessed from string
// literals and map to false. They are not recorded for a new release, but do count
// as present, so moving a literal to another file is no failure.
type surface map[string]bool

func (s surface) addf(format string, args ...any) { s[fmt.Sprintf(format, args...)] = true }

func (s surface) public() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s)), func(entry string) bool { return !s[entry] })
}

// breaks lists the released entries that are missing, and the validations that
// were added to released CRD fields and chart values.
func (s surface) breaks(released []string) []string {
	var found []string
	fields := map[string]bool{}
	for _, entry := range released {
		words := strings.Fields(entry)
		if words[0] == "field" {
			fields[words[1]] = true
		}
		if _, ok := s[entry]; !ok && words[0] != "validation" {
			found = append(found, "removed or changed: "+entry)
		}
	}
	for _, entry := range s.public() {
		if words := strings.Fields(entry); words[0] == "validation" && fields[words[1]] && !slices.Contains(released, entry) {
			found = append(found, "added: "+entry)
		}
	}
	return found
}

// TestReleasedSurface compares the source tree with each release in testdata.
func TestReleasedSurface(t *testing.T) {
	t.Parallel()
	root := sourceRoot(t)
	s := surface{}
	for _, path := range glob(t, root+"/package*/crds/*.yaml") {
		s.addCRD(t, readFile(t, path))
	}
	chart := root + "/cluster/charts/provider-finops"
	s.addChart(t, readFile(t, chart+"/values.schema.json"), readFile(t, chart+"/values.yaml"))
	for _, path := range glob(t, root+"/migrations/*.sql") {
		s.addf("migration %s %.8x", filepath.Base(path), sha256.Sum256(readFile(t, path)))
	}
	s.addMakefile(string(readFile(t, root+"/Makefile")))
	s.addLiterals(t, root)
	s.addProgram(t, binary(t, "provider"))
	s.addProgram(t, binary(t, "harness"))
	s.addPlugin(t, binary(t, "kubectl-finops"))
	s.addPlugin(t, binary(t, "solarctl"))

	if *record != "" {
		writeRecord(t, "surface.txt", []byte(strings.Join(s.public(), "\n")+"\n"))
	}
	for _, path := range glob(t, "testdata/*/surface.txt") {
		report(t, path, s.breaks(readLines(t, path)))
	}
}

func (s surface) addMakefile(text string) {
	for _, m := range regexp.MustCompile(`(?m)^([a-z][a-z0-9 -]*):`).FindAllStringSubmatch(text, -1) {
		for target := range strings.FieldsSeq(m[1]) {
			s.addf("make %s", target)
		}
	}
	for _, m := range regexp.MustCompile(`\$[({]([A-Z_]+)[):}]`).FindAllStringSubmatch(text, -1) {
		s["make-variable "+m[1]] = regexp.MustCompile(`## .*\b` + m[1] + `=`).MatchString(text)
	}
}

func sourceRoot(t *testing.T) string {
	if *source != "" {
		return *source
	}
	return providertest.Root(t)
}

func writeRecord(t *testing.T, name string, data []byte) {
	t.Helper()
	dir := filepath.Join("testdata", *record)
	must(t, os.MkdirAll(dir, 0o755))
	must(t, os.WriteFile(filepath.Join(dir, name), data, 0o644))
}

func readLines(t *testing.T, path string) []string {
	t.Helper()
	return strings.Split(strings.TrimSpace(string(readFile(t, path))), "\n")
}

// report fails the test for each difference that is not listed as compatible.
func report(t *testing.T, path string, differences []string) {
	t.Helper()
	for _, d := range incompatible(t, path, differences) {
		t.Errorf("incompatible with %s (see test/compat/README.md):\n%s", path, d)
	}
}

// incompatible removes the differences that are listed as compatible with the record of a file.
func incompatible(t *testing.T, path string, differences []string) []string {
	t.Helper()
	compatible := linesFor(filepath.Base(filepath.Dir(path)), readLines(t, "testdata/compatible.txt"))
	return slices.DeleteFunc(differences, func(d string) bool {
		return slices.ContainsFunc(compatible, func(line string) bool { return excuses(line, d) })
	})
}

// linesFor returns the lines of compatible.txt that apply to the record of a release:
// those after its "release:" line, or all if it has none.
func linesFor(release string, lines []string) []string {
	return lines[slices.Index(lines, "release: "+release)+1:]
}

// excuses reports whether a line of compatible.txt is the difference, or a regular
// expression that matches it.
func excuses(line, difference string) bool {
	if pattern, ok := strings.CutPrefix(line, "regexp: "); ok {
		return regexp.MustCompile(pattern).MatchString(difference)
	}
	return line == difference
}
