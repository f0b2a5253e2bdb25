package statedir

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// publishedDir creates a state directory with an attach script.
func publishedDir(t *testing.T, root, kind, owner, value string) string {
	t.Helper()
	dir, err := CreateDir(root, kind, owner)
	if err != nil {
		t.Fatal(err)
	}
	if err := Publish(dir, []string{"VALUE=" + value}, nil); err != nil {
		t.Fatal(err)
	}
	return dir
}

// deadOwner returns an owner that is not running: PID 1 with a wrong start time.
func deadOwner(t *testing.T) string {
	t.Helper()
	parts := strings.Split(self(t), "-")
	return "1-1-" + parts[2]
}

func self(t *testing.T) string {
	t.Helper()
	owner, err := process.Self()
	if err != nil {
		t.Fatal(err)
	}
	return owner.String()
}

// Values survive shell evaluation unchanged.
func TestPublish(t *testing.T) {
	const value = `postgres://a b'c"d$e`
	dir := t.TempDir()
	if err := Publish(dir, []string{"VALUE=" + value, "EMPTY="}, []string{"/a b", "/c"}); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), "sh", "-c", `. "$1" && printf '%s\n' "$VALUE" "$EMPTY" "${PATH%%:"$2"}"`,
		"sh", filepath.Join(dir, environment), os.Getenv("PATH")).Output()
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(value+"\n\n/a b:/c\n", string(out)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestAttach(t *testing.T) {
	cases := map[string]struct {
		reason  string
		running []string // Kinds.
		ended   []string
		name    string
		want    string
		wantErr string
	}{
		"One":       {reason: "A single cluster needs no name.", running: []string{"dev"}, ended: []string{"demo"}, want: "dev"},
		"Named":     {reason: "A name selects one of several clusters.", running: []string{"dev", "node"}, name: "node", want: "node"},
		"Several":   {reason: "Several clusters need a name.", running: []string{"dev", "node"}, wantErr: "specify one of dev-"},
		"Ended":     {reason: "Stopped clusters are ignored.", ended: []string{"dev"}, wantErr: "no cluster is running"},
		"NotThat":   {reason: "An unknown name lists the running clusters.", running: []string{"dev"}, name: "node", wantErr: "running: dev-"},
		"NoneAtAll": {reason: "Having no cluster is an error.", wantErr: "no cluster is running"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			root := t.TempDir()
			for _, kind := range tc.running {
				publishedDir(t, root, kind, self(t), kind)
			}
			for _, kind := range tc.ended {
				publishedDir(t, root, kind, deadOwner(t), kind)
			}
			got, err := Attach(root, tc.name)
			if tc.wantErr != "" {
				if err == nil || !strings.Contains(err.Error(), tc.wantErr) {
					t.Errorf("%s\ngot error %v, want one that contains %q", tc.reason, err, tc.wantErr)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff("export VALUE='"+tc.want+"'\n", got); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// Clean keeps the directories of running processes, and the logs of failed runs of
// other kinds.
func TestClean(t *testing.T) {
	root := t.TempDir()
	kept := func(kind, owner string) string { // Unpublished: the run failed or is still starting.
		dir, err := CreateDir(root, kind, owner)
		if err != nil {
			t.Fatal(err)
		}
		return dir
	}
	running, killed := publishedDir(t, root, "dev", self(t), ""), publishedDir(t, root, "node", deadOwner(t), "")
	failed, other, beginning := kept("e2e", deadOwner(t)), kept("demo", deadOwner(t)), kept("e2e", self(t))
	there := func() map[string]bool {
		found := map[string]bool{}
		for _, dir := range []string{running, killed, failed, other, beginning} {
			_, err := os.Stat(dir)
			found[dir] = err == nil
		}
		return found
	}
	for _, step := range []struct {
		kind string
		want map[string]bool
	}{
		{"e2e", map[string]bool{running: true, killed: false, failed: false, other: true, beginning: true}},
		{"", map[string]bool{running: true, killed: false, failed: false, other: false, beginning: true}},
	} {
		if err := Clean(root, step.kind); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(step.want, there()); diff != "" {
			t.Errorf("directories after Clean(%q): -want, +got:\n%s", step.kind, diff)
		}
	}
}
