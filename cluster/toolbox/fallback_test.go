package toolbox

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Without a package manager, Install uses the user's own copy of the program.
func TestInstallFallsBackToPath(t *testing.T) {
	bin := t.TempDir()
	t.Setenv("PATH", bin)
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	if _, err := Install(t.Context(), "helm", t.Output()); err == nil || !strings.Contains(err.Error(), "put helm on PATH") {
		t.Errorf("Install() = %v, want an error that suggests PATH", err)
	}
	helm := filepath.Join(bin, "helm")
	if err := os.WriteFile(helm, nil, 0o755); err != nil {
		t.Fatal(err)
	}
	if box, err := Install(t.Context(), "helm", t.Output()); err != nil || box.Path("helm") != helm {
		t.Errorf("Install() = %v, %v, want %s", box, err, bin)
	}
}

// Debian has no Helm, so a machine without a conda client compiles it.
func TestInstallFallsBackToSource(t *testing.T) {
	fakeMachine(t, "")
	const goInstall = `#!/bin/sh
for p; do :; done
printf "$1 $p" >"$GOBIN/helm"; chmod +x "$GOBIN/helm"
`
	write(t, filepath.Join(os.Getenv("PATH"), "go"), goInstall, 0o755)
	box, err := Install(t.Context(), "helm", t.Output())
	if err != nil {
		t.Fatal(err)
	}
	const want = "install helm.sh/helm/v3/cmd/helm@v3.19.0"
	if got, err := os.ReadFile(box.Path("helm")); err != nil || string(got) != want {
		t.Errorf("helm was built by go %q (%v), want %q", got, err, want)
	}
}
