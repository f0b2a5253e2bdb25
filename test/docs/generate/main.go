// Command generate rewrites the generated sections of the pages in docs/reference.
// It runs in the repository root, as part of "make generate".
//
// A section is the text between "<!-- BEGIN GENERATED name -->" and
// "<!-- END GENERATED -->". The rest of a page is written by hand.
package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/provider-finops/provider-finops/internal/cli/billing"
	"github.com/provider-finops/provider-finops/internal/cli/catalog"
)

// sections maps the name of a section to its Markdown.
type sections map[string]string

var section = regexp.MustCompile(`(?s)(<!-- BEGIN GENERATED ([^\n]+) -->\n).*?(<!-- END GENERATED -->)`)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "cannot generate the reference:", err)
		os.Exit(1)
	}
}

func run() error {
	s := sections{}
	s.addCommands(billing.Command())
	s.addCommands(catalog.Command())
	s.addFlags()
	err := errors.Join(
		s.addKinds("billing kinds", "package/crds", "conditions.md"),
		s.addKinds("catalog kinds", "package-solar/crds", "../catalog/status.md"),
		s.addVariables("internal/cli/provider/variables.txt"),
		s.addMetrics("internal"),
		s.addLintRules("internal/core/catalog/lint/finding.go"),
		s.addValues("cluster/charts/provider-finops/values.yaml"),
	)
	if err != nil {
		return err
	}
	return s.write("docs/reference")
}

// write replaces the sections of the pages in dir. It fails unless each section
// appears exactly once, so that a new command cannot stay undocumented.
func (s sections) write(dir string) error {
	pages, err := filepath.Glob(filepath.Join(dir, "*.md"))
	if err != nil {
		return err
	}
	var errs []error
	unplaced := maps.Clone(s)
	for _, path := range pages {
		old, err := os.ReadFile(filepath.Clean(path))
		if err != nil {
			return err
		}
		page := section.ReplaceAllStringFunc(string(old), func(marked string) string {
			m := section.FindStringSubmatch(marked)
			text, ok := unplaced[m[2]]
			if !ok {
				errs = append(errs, fmt.Errorf("%s: the section %q is unknown or repeated", path, m[2]))
				return marked
			}
			delete(unplaced, m[2])
			return m[1] + text + "\n" + m[3]
		})
		if page != string(old) {
			errs = append(errs, os.WriteFile(path, []byte(page), 0o600)) //nolint:gosec // The path is a page that was just read.
		}
	}
	for _, name := range slices.Sorted(maps.Keys(unplaced)) {
		errs = append(errs, fmt.Errorf("add to a page in %s:\n<!-- BEGIN GENERATED %s -->\n<!-- END GENERATED -->", dir, name))
	}
	return errors.Join(errs...)
}
