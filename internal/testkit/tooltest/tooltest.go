// Package tooltest gives tests third-party programs, such as PgBouncer. It runs
// "harness tool", because this module cannot import the harness's module.
package tooltest

import (
	"context"
	"fmt"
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
	dir, err := Install(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// Install is like [Dir] for programs other than tests.
func Install(ctx context.Context, name string) (string, error) {
	module, err := runGo(ctx, "env", "GOMOD")
	if err != nil {
		return "", err
	}
	return runGo(ctx, "run", "-C", filepath.Join(filepath.Dir(module), "cluster"), "./cmd/harness", "tool", name)
}

// Path returns the path of a program that has the name of its tool.
func Path(t testing.TB, name string) string {
	t.Helper()
	return filepath.Join(Dir(t, name), name)
}

func runGo(ctx context.Context, args ...string) (string, error) {
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", cmd, err, &stderr)
	}
	return strings.TrimSpace(string(out)), nil
}
