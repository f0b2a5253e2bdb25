package project

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// outsideCheckout moves the test to an empty directory, with an empty cache.
func outsideCheckout(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
}

// fakeProvider writes a shell script to ./provider.
func fakeProvider(t *testing.T, script string) {
	t.Helper()
	if err := os.WriteFile("provider", []byte("#!/bin/sh\n"+script), 0o755); err != nil {
		t.Fatal(err)
	}
}

// The unpacked files follow the provider's version, and suffice to build the tools.
func TestOpenInstalled(t *testing.T) {
	outsideCheckout(t)
	for _, version := range []string{"old", "new"} {
		fakeProvider(t, `mkdir -p "$2/package/crds"; printf `+version+` >"$2/package/crds/a.yaml"`)
		p, err := Open(t.Context(), "provider")
		if err != nil || !p.Installed() {
			t.Fatalf("Open() = %+v, %v, want an installed project", p, err)
		}
		if crd, err := os.ReadFile(filepath.Join(p.Root, "package/crds/a.yaml")); err != nil || string(crd) != version {
			t.Errorf("got CRD %q and error %v, want %q", crd, err, version)
		}
		for _, name := range []string{"install/Kustomization", "tools/go.sum", "tools/crossplane/go.mod", "function/main.go"} {
			if _, err := os.Stat(filepath.Join(p.Root, "cluster", name)); err != nil {
				t.Error(err)
			}
		}
	}
}

func TestUnusableProvider(t *testing.T) {
	outsideCheckout(t)
	t.Setenv("PATH", t.TempDir())
	fakeProvider(t, "exit 2") // As a release without the manifests command does.
	for provider, want := range map[string]string{
		"":           "add it to PATH, or pass its path with --provider",
		"./missing":  `invalid --provider: "./missing" is not an executable file`,
		".":          `invalid --provider: "." is not an executable file`,
		"./provider": "use the provider-finops of the harness's release",
	} {
		if _, err := Open(t.Context(), provider); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Open(%q): got error %v, want %q", provider, err, want)
		}
	}
}
