package grant

import (
	"slices"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// A reference across namespaces needs one ReferenceGrant, in the referenced namespace,
// that matches both ends exactly.
func TestAllowed(t *testing.T) {
	from, to := []From{{catalog.Group, catalog.Release, "tenant"}}, []To{{catalog.Group, catalog.ComponentVersion}}
	r := Reference{FromKind: catalog.Release, FromNamespace: "tenant", ToKind: catalog.ComponentVersion, ToNamespace: "public"}
	if !Allowed([]Grant{{"public", from, to}}, r) {
		t.Error("a granted reference is denied")
	}
	for name, grants := range map[string][]Grant{
		"no grant":                    nil,
		"in the referrer's namespace": {{"tenant", from, to}},
		"split over two grants":       {{"public", from, nil}, {"public", nil, to}},
		"from a wildcard":             {{"public", []From{{catalog.Group, catalog.Release, "*"}}, to}},
		"from another kind":           {{"public", []From{{catalog.Group, catalog.Target, "tenant"}}, to}},
		"from another group":          {{"public", []From{{"", catalog.Release, "tenant"}}, to}},
		"to another kind":             {{"public", from, []To{{catalog.Group, catalog.Target}}}},
		"to another group":            {{"public", from, []To{{"", catalog.ComponentVersion}}}},
	} {
		if Allowed(grants, r) {
			t.Errorf("%s: the reference is allowed", name)
		}
	}
	if r.ToNamespace = "tenant"; !Allowed(nil, r) {
		t.Error("a local reference is denied")
	}
}

func TestGrantees(t *testing.T) {
	before := Grant{From: []From{{catalog.Group, catalog.Release, "b"}, {catalog.Group, catalog.Target, "c"}, {"", catalog.Release, "d"}}}
	after := Grant{From: []From{{catalog.Group, catalog.Release, "a"}, {catalog.Group, catalog.Release, "b"}}}
	if got := Grantees(catalog.Release, before, after); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("got %v, want a and b", got)
	}
}
