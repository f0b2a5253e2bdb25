package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// Only inotify exhaustion is retried, and only until the context is cancelled. A
// shell script stands in for the kubelet and creates the file "ready" when
// healthy.
func TestStartKubelet(t *testing.T) {
	cases := map[string]struct {
		reason  string
		script  string // Creating the file "late" cancels the context.
		starts  int
		wantErr string
	}{
		"AtOnce": {
			reason: "A healthy kubelet is started once.",
			script: `touch ready; while :; do sleep 0.05; done`, starts: 1,
		},
		"Exhausted": {
			reason: "Exhaustion is retried.",
			script: `if [ $(wc -l < starts) = 1 ]; then echo 'E1130 "Failed to start cAdvisor" err="inotify_init: too many open files"'; exit 1; fi
				touch ready; while :; do sleep 0.05; done`, starts: 2,
		},
		"Forever": {
			reason: "On timeout the error names the sysctl.",
			script: `echo 'err="inotify_init: too many open files"'; touch late; while :; do sleep 0.05; done`, starts: 1,
			wantErr: "fs.inotify.max_user_instances",
		},
		"Other": {
			reason: "Other failures are not retried.",
			script: `echo 'cannot read the configuration'; exit 1`, starts: 1,
			wantErr: "cannot read the configuration",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
			defer cancel()
			spec := process.Spec{Name: "kubelet", Path: "/bin/sh", Args: []string{"-c", "echo >> starts\n" + tc.script}, Dir: dir, LogDir: dir}
			kubelet, err := startKubelet(ctx, spec, func(context.Context) error {
				if _, err := os.Stat(filepath.Join(dir, "late")); err == nil {
					cancel()
				}
				if _, err := os.Stat(filepath.Join(dir, "ready")); err != nil {
					return errors.New("not yet")
				}
				return nil
			})
			if kubelet != nil {
				defer kubelet.Stop(0)
			}
			if tc.wantErr == "" && err != nil || tc.wantErr != "" && (err == nil || !strings.Contains(err.Error(), tc.wantErr)) {
				t.Errorf("%s\ngot error %v, want %q", tc.reason, err, tc.wantErr)
			}
			starts, err := os.ReadFile(filepath.Join(dir, "starts"))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.starts, strings.Count(string(starts), "\n")); diff != "" {
				t.Errorf("%s\nstarts: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
