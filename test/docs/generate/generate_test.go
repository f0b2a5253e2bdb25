package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func writeFile(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestWrite(t *testing.T) {
	const page = "Intro.\n<!-- BEGIN GENERATED a -->\nold\n<!-- END GENERATED -->\nNotes.\n"
	for name, c := range map[string]struct {
		sections  sections
		text, err string
	}{
		"Replaces": {sections: sections{"a": "$1"}, text: "$1"},
		"Unplaced": {sections: sections{"a": "new", "b": "new"}, text: "new", err: "<!-- BEGIN GENERATED b -->"},
		"Unknown":  {sections: sections{}, text: "old", err: `"a" is unknown`},
	} {
		t.Run(name, func(t *testing.T) {
			path := writeFile(t, "page.md", page)
			err := c.sections.write(filepath.Dir(path))
			if (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Errorf("got the error %v, want %q", err, c.err)
			}
			got, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(strings.Replace(page, "old", c.text, 1), string(got)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// A declaration that the generator cannot describe must not be left out silently.
func TestUndescribedDeclarations(t *testing.T) {
	s := sections{}
	metric := "package p // client_golang/prometheus\nvar d = prometheus.NewDesc(name, \"Some help.\", []string{\"label\"}, nil)"
	for want, err := range map[string]error{
		"image.tag needs a comment": s.addValues(writeFile(t, "values.yaml", "image:\n  # Where.\n  repository: r\n  tag: t\n")),
		"L001 needs a line comment": s.addLintRules(writeFile(t, "finding.go", `const A Code = "L001"`)),
		`cannot parse "  NO_HELP`:   s.addVariables(writeFile(t, "variables.txt", "Title:\n  NO_HELP\n  OTHER\n    help\n")),
		"with string literals":      s.addMetrics(filepath.Dir(writeFile(t, "metrics.go", metric))),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got the error %v, want %q", err, want)
		}
	}
}
