package toolbox

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Stand-ins for the installers. Each writes its own name into the programs it
// creates, and appends its arguments to $CALLS.
const (
	fakeConda = `#!/bin/sh
echo "$@" >>"$CALLS"
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin" && cd "$2/bin" || exit
for p in etcd kube-apiserver kube-controller-manager kube-scheduler kubectl kubelet; do printf conda >$p; chmod +x $p; done
`
	failingConda = "#!/bin/sh\necho nothing provides etcd; exit 1\n"
	fakeGo       = `#!/bin/sh
[ "$1" = build ] || exit 0
echo "$@" >>"$CALLS"
while [ "$1" != -o ]; do shift; done
for p; do :; done
printf go >"$2/${p##*/}"; chmod +x "$2/${p##*/}"
`
)

// fakeMachine returns a project root, with an empty cache and only the
// stand-ins on PATH. An empty script means no conda client.
func fakeMachine(t *testing.T, conda string) string {
	t.Helper()
	root, bin := t.TempDir(), t.TempDir()
	write(t, filepath.Join(root, modulePath, "go.mod"), "module m", 0o644)
	write(t, filepath.Join(root, modulePath, "go.sum"), "", 0o644)
	write(t, filepath.Join(bin, "go"), fakeGo, 0o755)
	if conda != "" {
		write(t, filepath.Join(bin, "mamba"), conda, 0o755)
	}
	for _, name := range []string{"mkdir", "chmod"} {
		path, err := exec.LookPath(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink(path, filepath.Join(bin, name)); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", bin)
	t.Setenv("CALLS", filepath.Join(root, "calls"))
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv(AssetsVariable, "")
	t.Setenv(KubernetesVariable, "")
	return root
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Kubernetes comes from conda-forge if possible and is compiled otherwise, unless
// KubernetesVariable selects one of the two.
func TestKubernetesOrigin(t *testing.T) {
	cases := map[string]struct{ conda, variable, want, progress, err string }{
		"CondaOnPath":        {conda: fakeConda, want: "conda"},
		"NoConda":            {want: "go"},
		"CondaFails":         {conda: failingConda, want: "go", progress: "nothing provides etcd"},
		"SourceForced":       {conda: fakeConda, variable: "source", want: "go"},
		"ForcedCondaMissing": {variable: "conda", err: "is on PATH"},
		"ForcedCondaFails":   {conda: failingConda, variable: "conda", err: "nothing provides etcd"},
		"IncompleteInstall":  {conda: "#!/bin/sh\n", variable: "conda", err: "they lack etcd"},
		"UnknownValue":       {variable: "apt", err: `invalid FINOPS_TEST_KUBERNETES "apt"`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			root := fakeMachine(t, tc.conda)
			t.Setenv(KubernetesVariable, tc.variable)
			var progress strings.Builder
			box, err := Open(t.Context(), root, &progress, ControlPlane...)
			if tc.err != "" {
				if err == nil || !strings.Contains(err.Error(), tc.err) {
					t.Errorf("got error %v, want %q", err, tc.err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if got := read(t, box.Path(apiServer)); got != tc.want {
				t.Errorf("kube-apiserver comes from %s, want %s", got, tc.want)
			}
			if !strings.Contains(progress.String(), tc.progress) {
				t.Errorf("progress %q lacks %q", &progress, tc.progress)
			}
		})
	}
}

func TestInstallOnce(t *testing.T) {
	root := fakeMachine(t, fakeConda)
	for range 2 {
		if _, err := Open(t.Context(), root, io.Discard, Envtest...); err != nil {
			t.Fatal(err)
		}
	}
	calls := read(t, os.Getenv("CALLS"))
	if strings.Count(calls, "\n") != 1 || !strings.Contains(calls, "--override-channels --channel conda-forge") {
		t.Errorf("want one install from conda-forge only and no build, got:\n%s", calls)
	}
}

func TestAssetsWithoutKuttl(t *testing.T) {
	root, assets := fakeMachine(t, ""), Toolbox{Dir: t.TempDir()}
	write(t, assets.Path(kubectl), "user", 0o755)
	t.Setenv(AssetsVariable, assets.Dir)
	box, err := Open(t.Context(), root, io.Discard, Kuttl...)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"user", "go"}, []string{read(t, box.Path(kubectl)), read(t, box.Path(kuttl))}); diff != "" {
		t.Errorf("origin of kubectl and kuttl: -want, +got:\n%s", diff)
	}
	if exists(assets.Path(kuttl)) {
		t.Error("kuttl was written to the user's directory")
	}
}

// Without conda, only the needed programs are compiled, and a larger build is reused.
func TestCompileOnlyNeeded(t *testing.T) {
	for name, tc := range map[string]struct {
		opens [][]string
		tags  string // Of the only build.
	}{
		"Kubectl":      {[][]string{{kubectl}}, "-tags=no_node,no_controlplane"},
		"ControlPlane": {[][]string{ControlPlane, Envtest, {kubectl}}, "-tags=no_node"},
		"Node":         {[][]string{Node, ControlPlane}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			root := fakeMachine(t, "")
			for _, needed := range tc.opens {
				if _, err := Open(t.Context(), root, io.Discard, needed...); err != nil {
					t.Fatal(err)
				}
			}
			calls := read(t, os.Getenv("CALLS"))
			if strings.Count(calls, "\n") != 1 || regexp.MustCompile(`-tags=\S+`).FindString(calls) != tc.tags {
				t.Errorf("want one build with %q, got:\n%s", tc.tags, calls)
			}
		})
	}
}
