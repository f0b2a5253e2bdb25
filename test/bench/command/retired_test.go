package command

import (
	"io"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const releasedGoals = `P1 P2 P2c P2w P3 P3r P13 P16 P17 P18 G9 P3C P3F P4 P5 P6 P12 P12w P11 P11w P10 P7 R4 R5 P8 P8r P8w P9r P9w P15
	B5 P7t P9dr P9dw P9br P9bw G1 G2 G3 G4 G5 G6 G6c G6m G7 G7m G8 G8c G8m B1 B1k B1d B1m B4 B3 P14 P14p P14m P14pm P14r B2 B6
	S1 S2 S2t S3 S4 S5 S6 S7 S8 S9 S10 S11 S11b S12 S13 S13m`

// Each released goal still runs or is retired, and the goals and tests that replace it exist.
func TestRetiredGoals(t *testing.T) {
	current, notes := ids(goals()), retired()
	for id := range strings.FieldsSeq(releasedGoals) {
		if runs := slices.Contains(current, id); runs == (notes[id] != "") {
			t.Errorf("%s must either run or be retired; it runs: %t", id, runs)
		}
	}
	goalPattern, testPattern := regexp.MustCompile(`\b[A-Z]\d\w*`), regexp.MustCompile(`(Test\w+) in (\S+)`)
	for id, note := range notes {
		for _, goal := range goalPattern.FindAllString(note, -1) {
			if !slices.Contains(current, goal) {
				t.Errorf("%s refers to the unknown goal %s", id, goal)
			}
		}
		for _, match := range testPattern.FindAllStringSubmatch(note, -1) {
			if !hasTest(t, os.DirFS("../../../"+match[2]), match[1]) {
				t.Errorf("%s refers to the unknown test %s", id, match[0])
			}
		}
	}
}

func hasTest(t *testing.T, dir fs.FS, name string) (found bool) {
	t.Helper()
	err := fs.WalkDir(dir, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || found || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(dir, path)
		found = strings.Contains(string(source), "func "+name+"(")
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestSelectGoals(t *testing.T) {
	var out strings.Builder
	selected, err := selectGoals(&out, goals(), "P19, P13,B1,B1")
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"B1", "P19"}, ids(selected)); diff != "" {
		t.Errorf("selected goals: -want, +got:\n%s", diff)
	}
	if want := "P13 is retired: TestSize in migrations limits the size of a row.\n"; out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
	for _, only := range []string{"P13", "P1,X1"} {
		if _, err := selectGoals(io.Discard, goals(), only); err == nil {
			t.Errorf("selectGoals(%q) succeeded, want an error", only)
		}
	}
}
