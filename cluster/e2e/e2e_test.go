package e2e

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The last line of a run counts the test cases that ran to completion.
func TestSummary(t *testing.T) {
	for name, tc := range map[string]struct {
		interrupted bool
		want        string
	}{
		"Failed":      {want: "\n0 passed, 2 failed\n"},
		"Interrupted": {interrupted: true, want: "\n0 passed, 0 failed\n"},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if tc.interrupted {
				cancel()
			}
			var out strings.Builder
			// The missing working directory fails each case before it starts a cluster.
			r := run{Options: Options{Out: &out}, dir: filepath.Join(t.TempDir(), "missing")}
			err := r.runAll(ctx, []testCase{{suite: "a", name: "x"}, {suite: "a", name: "y"}})
			if (err == nil) != tc.interrupted || !strings.HasSuffix(out.String(), tc.want) {
				t.Errorf("runAll() = %v with output %q, want suffix %q", err, &out, tc.want)
			}
		})
	}
}

func TestSaveOutput(t *testing.T) {
	r := run{Options: Options{WorkDir: t.TempDir(), On: OnControlPlane}}
	s := testCase{suite: "a", name: "x"}
	if got := r.saveOutput(s, failedRun); !strings.HasPrefix(got, failedRun) {
		t.Errorf("without a reports directory, saveOutput() = %q, want the output", got)
	}

	path := filepath.Join(r.WorkDir, "_output", "reports", "controlplane", "a-x.log")
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	want := "the full output is in " + path + "\n"
	if got := r.saveOutput(s, failedRun); got != want {
		t.Errorf("saveOutput() = %q, want %q", got, want)
	}
	saved, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(saved) != failedRun {
		t.Errorf("saved %q, want %q", saved, failedRun)
	}
}
