package billing

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// testNow is late enough to close January 2027.
var testNow = time.Date(2027, time.February, 3, 12, 0, 0, 0, time.UTC)

type outcome struct {
	code           int
	stdout, stderr string
}

// runPlugin runs a command at testNow. Unless dsn is empty, it adds --database.
func runPlugin(t *testing.T, dsn string, args ...string) outcome {
	t.Helper()
	if dsn != "" {
		args = append([]string{"--database"}, args...)
	}
	var stdout, stderr strings.Builder
	code := Run(t.Context(), args, Environment{
		Getenv: func(name string) string { return map[string]string{"POSTGRES_CONNECTION_STRING": dsn}[name] },
		Now:    func() time.Time { return testNow },
		Stdin:  strings.NewReader(""), Stdout: &stdout, Stderr: &stderr,
	})
	return outcome{code, stdout.String(), stderr.String()}
}

// wantCode stops the test unless the command exited with code.
func (o outcome) wantCode(t *testing.T, code int) outcome {
	t.Helper()
	if o.code != code {
		t.Fatalf("exit code %d, want %d\n%s%s", o.code, code, o.stdout, o.stderr)
	}
	return o
}

func decodeJSON[T any](t *testing.T, text string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatalf("%v in:\n%s", err, text)
	}
	return value
}

func wantEqual[T any](t *testing.T, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
