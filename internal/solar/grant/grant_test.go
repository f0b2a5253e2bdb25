package grant

import (
	"slices"
	"testing"

	"github.com/provider-finops/provider-finops/internal/solar"
)

// A reference across namespaces needs one ReferenceGrant, in the referenced namespace,
// that matches both ends exactly.
func TestAllowed(t *testing.T) {
	from, to := []From{{solar.Group, solar.Release, "tenant"}}, []To{{solar.Group, solar.ComponentVersion}}
	r := Reference{FromKind: solar.Release, FromNamespace: "tenant", ToKind: solar.ComponentVersion, ToNamespace: "public"}
	if !Allowed([]Grant{{"public", from, to}}, r) {
		t.Error("a granted reference is denied")
	}
	for name, grants := range map[string][]Grant{
		"no grant":                    nil,
		"in the referrer's namespace": {{"tenant", from, to}},
		"split over two grants":       {{"public", from, nil}, {"public", nil, to}},
		"from a wildcard":             {{"public", []From{{solar.Group, solar.Release, "*"}}, to}},
		"from another kind":           {{"public", []From{{solar.Group, solar.Target, "tenant"}}, to}},
		"from another group":          {{"public", []From{{"", solar.Release, "tenant"}}, to}},
		"to another kind":             {{"public", from, []To{{solar.Group, solar.Target}}}},
		"to another group":            {{"public", from, []To{{"", solar.ComponentVersion}}}},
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
	before := Grant{From: []From{{solar.Group, solar.Release, "b"}, {solar.Group, solar.Target, "c"}, {"", solar.Release, "d"}}}
	after := Grant{From: []From{{solar.Group, solar.Release, "a"}, {solar.Group, solar.Release, "b"}}}
	if got := Grantees(solar.Release, before, after); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("got %v, want a and b", got)
	}
}
