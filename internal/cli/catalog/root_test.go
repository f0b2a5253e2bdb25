package catalog

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/catalog/charts/engine"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
)

const examples = "../../../examples/catalog/"

// A shell runs solarctl with a standard input and an environment.
type shell struct {
	stdin string
	env   map[string]string
}

// run checks the exit code, and returns stdout followed by stderr.
func (s shell) run(t *testing.T, want int, line string) string {
	t.Helper()
	output, err := s.try(t, want, line)
	if err != nil {
		t.Fatal(err)
	}
	return output
}

func (s shell) try(t *testing.T, want int, line string) (string, error) {
	var stdout, stderr strings.Builder
	code := Run(t.Context(), strings.Fields(line), Environment{
		Getenv: func(name string) string { return s.env[name] }, Now: time.Now,
		Stdin: strings.NewReader(s.stdin), Stdout: &stdout, Stderr: &stderr,
		Charts: func(_ context.Context, chart images.Chart) (images.Report, error) { return engine.Inspect(chart) },
	})
	if code != want {
		return "", fmt.Errorf("%s: exit code %d, want %d\n%s%s", line, code, want, &stdout, &stderr)
	}
	return stdout.String() + stderr.String(), nil
}

func wantText(t *testing.T, got string, parts ...string) {
	t.Helper()
	if err := lacks(got, parts...); err != nil {
		t.Error(err)
	}
}

// lacks ignores the width of white space.
func lacks(got string, parts ...string) error {
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(got), " "), strings.Join(strings.Fields(part), " ")) {
			return fmt.Errorf("the output lacks %q:\n%s", part, got)
		}
	}
	return nil
}

func wantEqual(t *testing.T, want, got any) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func decode[T any](t *testing.T, output string) (value T) {
	t.Helper()
	if err := json.NewDecoder(strings.NewReader(output)).Decode(&value); err != nil {
		t.Fatalf("%v:\n%s", err, output)
	}
	return value
}

func writeFile(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestUsageErrors(t *testing.T) {
	for line, want := range map[string]string{
		"solarctl package psuh":                                 `unknown command "psuh"`,
		"kubectl-solar package push .":                          "See 'kubectl solar package push --help'",
		"solarctl version -o sarif":                             "use one of table, json, yaml",
		"solarctl version --namespace=":                         "invalid --namespace",
		"solarctl package push . --registry u:secret@127.0.0.1": "a registry must have the form",
	} {
		got := shell{}.run(t, exitFailed, line)
		wantText(t, got, want)
		wantEqual(t, false, strings.Contains(got, "secret"))
	}
}
