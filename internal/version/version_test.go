package version

import (
	"runtime/debug"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestVersionOf(t *testing.T) {
	stamp := func(revision, modified string) []debug.BuildSetting {
		return []debug.BuildSetting{{Key: "vcs.revision", Value: revision}, {Key: "vcs.modified", Value: modified}}
	}
	cases := map[string]struct {
		reason string
		info   debug.BuildInfo
		want   string
	}{
		"Release":  {reason: "A released module reports its version.", info: debug.BuildInfo{Main: debug.Module{Version: "v1.2.3"}}, want: "v1.2.3"},
		"Commit":   {reason: "A build with VCS information reports its commit.", info: debug.BuildInfo{Main: debug.Module{Version: "(devel)"}, Settings: stamp("9f2c", "false")}, want: "9f2c"},
		"Modified": {reason: "Uncommitted changes are marked.", info: debug.BuildInfo{Settings: stamp("9f2c", "true")}, want: "9f2c (modified)"},
		"Nothing":  {reason: "A build without version information is dev.", want: "dev"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, versionOf(&tc.info)); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestLinkerValueWins(t *testing.T) {
	Version = "v9.8.7"
	t.Cleanup(func() { Version = "" })
	if got := String(); got != "v9.8.7" {
		t.Errorf("String(): want v9.8.7, got %s", got)
	}
}
