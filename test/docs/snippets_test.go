package docs_test

import (
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// TestSnippets checks the syntax of yml blocks. Pages use that tag for YAML
// that the test API server cannot validate, such as CI and kuttl files.
func TestSnippets(t *testing.T) {
	inManual(t)
	checked := 0
	for _, page := range pages(t) {
		for _, block := range codeBlocks(t, page, "yml") {
			checked++
			for document := range strings.SplitSeq(block, "\n---\n") {
				var parsed map[string]any
				if err := yaml.Unmarshal([]byte(document), &parsed); err != nil {
					t.Errorf("%s: %v\n%s", page, err, block)
				}
			}
		}
	}
	if checked < 4 {
		t.Errorf("found only %d snippets", checked)
	}
}

var (
	makeCommand = regexp.MustCompile(`\bmake (?:-C \S+ )?([a-z][a-z0-9-]*)\b`)
	inlineMake  = regexp.MustCompile("`(?:sudo [^`\n]*|[A-Z_]+=[^`\n]*)?make [^`\n]+`")
	makeTarget  = regexp.MustCompile(`(?m)^([a-z][a-z0-9-]*):`)
)

// TestMakeTargets checks that every documented make target exists.
func TestMakeTargets(t *testing.T) {
	inManual(t)
	targets := map[string]bool{}
	for _, m := range makeTarget.FindAllStringSubmatch(read(t, "../Makefile"), -1) {
		targets[m[1]] = true
	}
	for _, page := range append(pages(t), "../kuttl-tests/README.md", "../cluster/README.md") {
		code := strings.Join(append(append(codeBlocks(t, page, "shell"), codeBlocks(t, page, "yml")...), inlineMake.FindAllString(read(t, page), -1)...), "\n")
		for _, m := range makeCommand.FindAllStringSubmatch(code, -1) {
			if !targets[m[1]] {
				t.Errorf("%s: there is no target %q", page, m[1])
			}
		}
	}
}
