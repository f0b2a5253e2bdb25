package images

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

func digestOf(digit string) string { return "sha256:" + strings.Repeat(digit, 64) }

var declared = Set{
	{Resource: "db16", Host: "up.example", Repository: "acme/db", Tag: "16", Digest: digestOf("1"), Mirror: "site.example"},
	{Resource: "db17", Host: "up.example", Repository: "acme/db", Tag: "17", Digest: digestOf("2"), Mirror: "site.example", Untagged: true},
	{Resource: "redis", Host: "site.example", Repository: "bitnami/redis", Tag: "7", Digest: digestOf("3"), Mirror: "site.example", Copy: true},
	{Resource: "nginx", Host: "site.example", Repository: "team/nginx", Tag: "1", Digest: digestOf("4"), Mirror: "site.example", Copy: true, Prefix: "team"},
	{Resource: "pinned", Host: "docker.io", Repository: "library/postgres", Digest: digestOf("5"), Mirror: "site.example"},
	{Resource: "absent", Host: "up.example", Repository: "absent", Tag: "1", Mirror: "up.example", Missing: true},
}

func TestMatch(t *testing.T) {
	for reference, want := range map[string]string{
		"up.example/acme/db:16":                  "db16",
		"UP.example/acme/db:17":                  "db17",
		"site.example/acme/db:17":                "db17",
		"other.example/x@" + digestOf("2"):       "db17",
		"up.example/acme/db:16@" + digestOf("2"): "db17",
		"bitnami/redis:7":                        "redis",
		"quay.io/bitnami/redis":                  "redis",
		"registry.k8s.io/nginx:1":                "nginx",
		"nginx:1":                                "nginx",
		"index.docker.io/postgres:16":            "pinned",

		"up.example/acme/db:18":                  "is not declared, only up.example/acme/db:16, up.example/acme/db:17",
		"up.example/acme/db:16@" + digestOf("9"): "is not declared",
		"other.example/acme/db:16":               "is not declared",
		"registry.k8s.io/redis:7":                "is not declared, only site.example/bitnami/redis:7",
		"redis:7":                                "is not declared, only site.example/bitnami/redis:7",
		"up.example/acme/db":                     "matches several resources",
		"up.example/acme/db@":                    "is not a valid reference",
		"oci://up.example/acme/db:16":            "is not a valid reference",
		"":                                       "is not a valid reference",
	} {
		d, err := declared.Match(reference, nil)
		if d.Resource != want && (err == nil || !strings.HasPrefix(err.Error(), want)) {
			t.Errorf("%q: got %q, %v; want %s", reference, d.Resource, err, want)
		}
	}
	if d, err := declared.Match("postgres:16", []Use{{Image: "postgres:17"}}); err == nil {
		t.Errorf("two tags match the one digest of %s", d.Resource)
	}
}

func TestScan(t *testing.T) {
	var r Report
	var found []string
	for _, text := range []string{
		`{"kind": "CronJob", "metadata": {"name": "a"}, "spec": {"jobTemplate": {"spec": {"template": {"spec": {
			"initContainers": [{"name": "init", "image": "one"}], "volumes": [{"name": "data", "image": {"reference": "two"}}, {"name": "other"}],
			"containers": [{"name": "empty", "args": ["--db=up.example/acme/db:16", "--host=postgres:5432", "site.example/acme/db:16"]}]}}}}}}`,
		`{"kind": "Pod", "metadata": {"name": "b"}, "spec": {"ephemeralContainers": [{"name": "debug", "image": "three"}]}}`,
		`{"kind": "Prometheus", "metadata": {"name": "c"}, "spec": {"image": "quay.io/prometheus:3", "containers": [{"name": "default"}]}}`,
		`{"kind": "CustomResourceDefinition", "spec": {"containers": [{"image": "example"}]}}`,
	} {
		var object map[string]any
		check.OK(t, json.Unmarshal([]byte(text), &object))
		for _, f := range r.Scan(object, declared) {
			found = append(found, fmt.Sprint(f.Use, " ", f.Fixed))
		}
	}
	check.Equal(t, found, []string{
		`CronJob a, container empty: image "" false`, `CronJob a, container init: image "one" false`,
		`CronJob a, volume data: image "two" true`, `Pod b, container debug: image "three" true`,
	})
	if len(r.Warnings) != 2 || !strings.Contains(r.Warnings[0], "containers.args names up.example/acme/db:16") || !strings.Contains(r.Warnings[1], "Prometheus c: spec.image") {
		t.Errorf("got the warnings %q", r.Warnings)
	}
}

func TestRulesAndFaults(t *testing.T) {
	for name, c := range map[string]struct {
		uses   []Use
		hooks  bool
		faults string
	}{
		"two tags":                       {uses: []Use{{Image: "up.example/acme/db:16"}, {Image: "up.example/acme/db:17"}}},
		"a hook on the mirror":           {uses: []Use{{Image: "site.example/acme/db:16", Hook: true}}},
		"a hook whose tag is not there":  {uses: []Use{{Image: "site.example/acme/db:17", Hook: true}}, hooks: true},
		"a hook outside":                 {uses: []Use{{Image: "up.example/acme/db:16", Hook: true}}, hooks: true},
		"out of the post-renderer":       {uses: []Use{{Image: "up.example/acme/db:16", Fixed: true}}, faults: "ImageNotRedirected"},
		"a rule would swallow a tag":     {uses: []Use{{Image: "bitnami/redis"}, {Image: "bitnami/redis:8"}}, faults: "ImageNotRedirected ImageNotDeclared"},
		"missing":                        {uses: []Use{{Image: "up.example/absent:1"}}, faults: "ArtifactMissing"},
		"only with an API: just warning": {uses: []Use{{Image: "other:1", Optional: true}}},
	} {
		t.Run(name, func(t *testing.T) {
			for i := range c.uses {
				c.uses[i].Pulls = c.uses[i].Image
			}
			_, hooks := declared.Rules(c.uses)
			faults, warnings := declared.Verify(Report{Uses: c.uses})
			var reasons []string
			for _, f := range faults {
				reasons = append(reasons, string(f.Reason))
			}
			check.Equal(t, []any{hooks, strings.Join(reasons, " "), len(warnings) > 0}, []any{c.hooks, c.faults, c.uses[0].Optional})
		})
	}
}

func TestExceptions(t *testing.T) {
	for pattern, want := range map[string]bool{
		"busybox:1.36": true, "busybox": true, "docker.io/library/busybox": true, "docker.io/*": true, "busybox:1.*": true, "*": true,
		"busybox:1": false, "busy": false, "quay.io/*": false, "busybox@" + digestOf("1"): false,
	} {
		e := Exceptions{pattern}
		if e.Cover(Fault{Images: []string{"busybox:1.36"}}) != want || e.Cover(Fault{}) != (pattern == "*") {
			t.Errorf("%q: want %t for the image, and only * for an unchecked chart", pattern, want)
		}
	}
}

func TestTooManyImagesFailTheCheck(t *testing.T) {
	var r Report
	for i := range MaxUses + 1 {
		check.Equal(t, r.Error, "")
		r.Add(Use{Image: fmt.Sprint("app:", i)})
	}
	check.Equal(t, r.Error, "the objects exceed the limit of 256 different images")
}
