package bench

import (
	"os"
	"path/filepath"
	"testing"
)

func TestServerVersion(t *testing.T) {
	etcd := func(version string) string {
		path := filepath.Join(t.TempDir(), "etcd")
		script := "#!/bin/sh\necho 'etcd Version: " + version + "'\necho 'Go Version: go1.26.8'\n"
		if err := os.WriteFile(path, []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
		return path
	}
	assets, override := filepath.Dir(etcd("3.4.16")), etcd("3.6.13")
	for name, tc := range map[string]struct{ assets, override, want string }{
		"Assets":   {assets, "", "3.4.16"},
		"Override": {assets, override, "3.6.13"},
		"Neither":  {"", "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("KUBEBUILDER_ASSETS", tc.assets)
			t.Setenv("TEST_ASSET_ETCD", tc.override)
			if got := serverVersion(t.Context(), "etcd", "TEST_ASSET_ETCD"); got != tc.want {
				t.Errorf("serverVersion() = %q, want %q", got, tc.want)
			}
		})
	}
}
