// Package tooltest gives tests third-party programs, such as PgBouncer. It runs
// "harness tool", because this module cannot import the harness's module.
package tooltest

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Dir returns the directory of the named tool, installing it on first use.
// cluster/toolbox/packages.go lists the names. The test fails if the tool cannot
// be installed.
func Dir(t testing.TB, name string) string {
	t.Helper()
	root := filepath.Dir(runGo(t, "env", "GOMOD"))
	return runGo(t, "run", "-C", filepath.Join(root, "cluster"), "./cmd/harness", "tool", name)
}

// Path returns the path of a program that has the name of its tool.
func Path(t testing.TB, name string) string {
	t.Helper()
	return filepath.Join(Dir(t, name), name)
}

func runGo(t testing.TB, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, &stderr)
	}
	return strings.TrimSpace(string(out))
}
