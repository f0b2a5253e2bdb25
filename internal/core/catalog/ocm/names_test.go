package ocm

import (
	"strings"
	"testing"

	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

// Resources that share a name get a hash suffix. The expected ones are from sha256sum,
// for example of {"name":"lib","version":"1.0.0"}.
func TestKeys(t *testing.T) {
	check.Equal(t, Keys([]Resource{
		{Name: "only", ExtraIdentity: map[string]string{"os": "linux"}},
		{Name: "app", Version: "1.0.0"},
		{Name: "app", Version: "1.0.0", ExtraIdentity: map[string]string{"os": "a&b"}},
		{Name: "lib", Version: "1.0.0"},
		{Name: "lib", Version: "2.0.0"},
	}), []string{"only", "app-5c7cdc25", "app-b0ca18f0", "lib-9194813b", "lib-5fcb85ee"})
}

func TestIsVersionTag(t *testing.T) {
	for tag, want := range map[string]bool{"v1": true, "1.15.1.build-fips.1": true, "1.0.0.build-a.build-b": true, "latest": false, "sha256-ab.sig": false, "01.0": false} {
		if IsVersionTag(tag) != want {
			t.Errorf("%s: want %t", tag, want)
		}
	}
}

func TestParseImage(t *testing.T) {
	digest := "sha256:" + strings.Repeat("a", 64)
	for reference, want := range map[string]Image{
		"r.example:5000/a/b_c:v1@" + digest: {"r.example:5000", "a/b_c", "v1", digest},
		"oci://registry//a@" + digest:       {"registry", "a", "", digest},
		"[::1]:5000/a":                      {"[::1]:5000", "a", "", ""},
		"nginx:1.27":                        {"docker.io", "library/nginx", "1.27", ""},
		"acme/app:1":                        {"docker.io", "acme/app", "1", ""},
		"":                                  {}, "r.example/../a:1": {}, "user:password@r.example/a": {}, "r.example/a@sha256:a": {},
	} {
		if got, err := ParseImage(reference); got != want || (err != nil) != (want == Image{}) {
			t.Errorf("%s: got %v, %v; want %v", reference, got, err, want)
		}
	}
}
