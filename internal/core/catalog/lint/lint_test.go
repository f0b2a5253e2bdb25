package lint

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// parse reads versions separated by ";". Each is "component:version" and dependencies of
// the form "component:requirement[@referenced version]". A leading "!" marks an
// infrastructure version or a cluster-wide dependency.
func parse(text string) (in Input) {
	var versions []snapshot.ComponentVersion
	for line := range strings.SplitSeq(text, ";") {
		words := strings.Fields(line)
		v := snapshot.ComponentVersion{Ref: catalog.Ref{Name: words[0]}}
		if v.Component, v.Tag, _ = strings.Cut(strings.TrimPrefix(words[0], "!"), ":"); words[0][0] == '!' {
			v.Layer = "infrastructure"
		}
		for _, word := range words[1:] {
			name, rest, _ := strings.Cut(strings.TrimPrefix(word, "!"), ":")
			d := snapshot.Dependency{Name: name, Component: name, ClusterWide: word[0] == '!'}
			d.Requirement, d.ReferencedVersion, _ = strings.Cut(rest, "@")
			v.Dependencies = append(v.Dependencies, d)
		}
		versions = append(versions, v)
	}
	in.Catalog = snapshot.New(snapshot.Objects{Versions: versions})
	for _, v := range versions {
		in.Roots = append(in.Roots, in.Catalog.Get(v.Ref))
	}
	return in
}

func expect(t *testing.T, name string, findings []Finding, want string) {
	t.Helper()
	var got []string
	for _, f := range findings {
		got = append(got, string(f.Code)+" "+f.Subject)
	}
	if strings.Join(got, ", ") != want {
		t.Errorf("%s: got %+v, want %q", name, findings, want)
	}
}

func TestCheck(t *testing.T) {
	for _, c := range [][2]string{
		{"a:1 b:^1 !c:^1; b:1 !c:~1.1; !c:1.1", ""},
		{"a:latest", "L001 a:latest"},
		{"a:1 b:newest c:oldest", "L003 a:1, L003 a:1"},
		{"a:1 b:1@1; b:1 a:1@1", "L004 a:1, L004 b:1"},
		{"a:1 a:1@1", "L005 a:1"},
		{"a:1 b:^1 c:^1", "L006 a:1, L006 a:1"},
		{"a:1 b:^1@1.0; b:1.1", "L006 a:1"},
		{"a:1 b:^2; b:1", "L007 a:1"},
		{"a:1 b:^1; b:1.1.0-rc.1", "L007 a:1"},
		{"a:1 b:1 c:^1; b:1 c:^2; c:1; c:2", "L008 a:1"},
		{"a:1 b:1 c:^1; b:1 c:~1.0; c:1.0; c:1.1", "L101 a:1, L202 a:1"},
		{"a:1 b:^2@1; b:1; b:2", "L102 a:1"},
		{"a:1 b:1 c:1; b:1 c:^1; c:1", "L103 a:1"},
		{"a:1 b:>=1.0.0-0,<2.0.0; b:1", "L104 a:1"},
		{"a:1 b:>=1.0.0-0,<2.0.0-0; b:1", ""},
		{"a:1 b:>=1.0.0-0,<=2.0.0; b:1", ""},
		{"a:1 b:>=1.0.0,<2.0.0||^3.0.0-0; b:1", ""},
		{"a:1 !b:>=1; !b:1", "L105 a:1"},
		{"a:1 b:>=1; b:1", ""},
		{"a:1 !b:^1; b:1", "L107 a:1"},
		{"!a:1 b:^1; b:1", "L107 a:1, L201 a"},
		{"a:1 b:1 !c:^1; b:1 c:^1; !c:1", "L108 a:1"},
		{"a:1.0.0; a:1.0.0+fips", "L110 a"},
		{"a:1.0.0; a:v1.0.0", "L111 a"},
		{"a:1 b:^1.0.0-0; a:2.0.0-rc.1 b:^1.0.0-0; b:1.1.0-rc.1", "L112 a:1"},
		{"!released:1", ""},
	} {
		in := parse(c[0])
		in.Source, in.InUse = true, map[string]bool{"released": true}
		expect(t, c[0], Check(in), c[1])
	}
	expect(t, "destination", Check(parse("a:1 b:^1@1.0; b:1.1")), "")
	in := parse("a:1 b:^1 c:^1")
	in.Partial = true
	expect(t, "partial", Check(in), "L203 a:1")
}

func TestReachable(t *testing.T) {
	in := parse("a:1 b:^1@1.0; b:1.0 c:bad; b:1.1 c:bad; b:1.2 d:^2@1; d:2")
	in.Roots = Reachable(in.Catalog, in.Roots[:1])
	expect(t, "referenced and locked versions", Check(in), "L003 b:1.0, L102 b:1.2")
}

func TestOfferings(t *testing.T) {
	// Each word is an Offering and those that it requires. "b2" sells component b.
	for text, want := range map[string]string{
		"a>b b>c c":    "",
		"a>b2 b b2":    "",
		"a>unlinked d": "",
		"a b":          "L301 Offering /a",
		"a c":          "L301 Offering /a",
		"a>d d":        "L301 Offering /a",
		"a>b b>a":      "L301 Offering /b",
	} {
		in := parse("a:1 d:1; a:2 b:1; b:1 c:1; c:1; d:1") //nolint:dupword // A dependency, then the version itself.
		for word := range strings.FieldsSeq(text) {
			name, required, _ := strings.Cut(word, ">")
			in.Offerings = append(in.Offerings, Offering{Ref: catalog.Ref{Name: name}, Component: name[:1], Required: []catalog.Ref{{Name: required}}})
		}
		expect(t, text, Check(in), want)
	}
}

func TestLacking(t *testing.T) {
	source := parse("a:1 b:^1 c:^1; b:1.1 c:^1.1; c:1.1")
	for text, want := range map[string]string{
		"x:1":                         "L113 a:1, L113 b:1.1, L113 c:1.1",
		"c:1.2":                       "L113 a:1, L113 b:1.1",
		"c:1.0":                       "L113 a:1, L113 b:1.1, L113 c:1.1",
		"b:1.0 x:1; c:1.0; x:1":       "L113 a:1",
		"a:1 b:^1 c:^1; b:1.0; c:1.0": "",
	} {
		list := func(component string) snapshot.Listing { return parse(text).Catalog.List("", component) }
		expect(t, text, Lacking(source.Catalog, source.Roots[0], list), want)
	}
}
