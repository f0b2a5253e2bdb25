package release

import (
	"strings"
	"testing"
)

// Invalid make variables get an error that shows the fix and never repeats a password.
func TestValidate(t *testing.T) {
	const version, registry = "v1.2.3", "registry.example.org/finops"
	cases := map[string]struct{ version, registry, platforms, wantError string }{
		"Complete":         {version, registry, AllPlatforms, ""},
		"Prerelease":       {"v1.2.3-rc.1", "localhost:5000", "linux/arm64", ""},
		"NoVersion":        {"", registry, AllPlatforms, "VERSION=v0.2.0"},
		"NoLeadingV":       {"1.2.3", registry, AllPlatforms, "VERSION=v0.2.0"},
		"BuildMetadata":    {"v1.2.3+4", registry, AllPlatforms, "VERSION=v0.2.0"},
		"PathInVersion":    {"v1.2.3/..", registry, AllPlatforms, "VERSION=v0.2.0"},
		"NoHost":           {version, "finops", AllPlatforms, "REGISTRY="},
		"URL":              {version, "https://user:secret@registry.example.org", AllPlatforms, "REGISTRY="},
		"Tag":              {version, registry + ":v1", AllPlatforms, "REGISTRY="},
		"UnknownPlatform":  {version, registry, "linux/amd64,plan9/386", `"plan9/386"`},
		"RepeatedPlatform": {version, registry, "linux/amd64,linux/amd64", "repeated"},
		"NoLinux":          {version, registry, "darwin/arm64", "add linux/amd64"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := ""
			if err := (Options{Version: tc.version, Registry: tc.registry, Platforms: strings.Split(tc.platforms, ",")}).validate(); err != nil {
				got = err.Error()
			}
			if (got == "") != (tc.wantError == "") || !strings.Contains(got, tc.wantError) || strings.Contains(got, "secret") {
				t.Errorf("validate() = %q, want %q in it and no password", got, tc.wantError)
			}
		})
	}
}
