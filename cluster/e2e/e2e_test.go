package e2e

import (
	"context"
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
