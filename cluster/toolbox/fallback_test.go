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
