package docs_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var pagePath = regexp.MustCompile(`\bdocs/([\w/-]+\.md)(?:#([\w-]+))?`)

// TestLinksToTheManual checks the pages that comments, messages, manifests and the
// READMEs of other directories refer to.
func TestLinksToTheManual(t *testing.T) {
	inManual(t)
	extensions := []string{"", ".go", ".md", ".sh", ".tpl", ".ts", ".txt", ".yaml"}
	checked := 0
	err := filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && path != ".." && (d.Name() == "testdata" || strings.ContainsAny(d.Name()[:1], "._")):
			return fs.SkipDir
		case !d.Type().IsRegular() || !slices.Contains(extensions, filepath.Ext(path)):
			return nil
		}
		for _, m := range pagePath.FindAllStringSubmatch(read(t, path), -1) {
			checked++
			if page, err := os.ReadFile(m[1]); err != nil || m[2] != "" && !anchors(string(page))[m[2]] {
				t.Errorf("%s refers to %s, which does not exist", path, m[0])
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if checked < 50 {
		t.Errorf("found only %d references", checked)
	}
}
