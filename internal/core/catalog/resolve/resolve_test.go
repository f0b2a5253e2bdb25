package resolve

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/grant"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogtest"
)

// app returns a catalog in which to resolve the dependencies of the root, version 1
// of app. text starts with those dependencies: "a ^1; a 1 2: c *; c 3" means that app
// needs a ^1, versions 1 and 2 of a need any c, and c has version 3. "ns/c" is c in
// namespace ns, "@1" an exact reference, and "1!" a version being deleted.
//
// locked lists the previously chosen versions, as in a lock file. Each is a floor:
// going lower needs approval.
func app(text, locked string) []snapshot.ComponentVersion {
	versions := catalogtest.Parse("app 1: " + text)
	for _, v := range catalogtest.Parse(locked) {
		versions[0].Lock.Entries = append(versions[0].Lock.Entries, lock.Entry{Component: v.Component, Version: v.Tag, Ref: v.Ref})
	}
	return versions
}

func run(versions []snapshot.ComponentVersion) Result { return runWithin(versions, DefaultBudget) }

// runWithin resolves the first version. Of the two public namespaces, only
// "public" grants access.
func runWithin(versions []snapshot.ComponentVersion, budget int) Result {
	c := snapshot.New(snapshot.Objects{Versions: versions, Public: []string{"closed", "public"}, Grants: []grant.Grant{{
		Namespace: "public",
		From:      []grant.From{{Group: catalog.Group, Kind: catalog.ComponentVersion, Namespace: catalogtest.Namespace}},
		To:        []grant.To{{Group: catalog.Group, Kind: catalog.ComponentVersion}},
	}}})
	return Resolve(c, c.Get(versions[0].Ref), budget)
}

// outcome returns the locked versions, or the reason why there are none.
func outcome(r Result) string {
	if r.Closure.Reason != Resolved {
		return string(r.Closure.Reason)
	}
	return strings.Join(each(r.Lock.Entries, func(e lock.Entry) string { return e.Component + " " + e.Version }), "; ")
}

func wantEqual[T any](t *testing.T, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestLocks(t *testing.T) {
	for name, tc := range map[string]struct{ catalog, locked, want string }{
		"no dependencies":         {"", "", "NoDependencies"},
		"highest match":           {"c ^1.15.0; c 1.14.9 1.15.0 1.15.1 2.0.0", "", "c 1.15.1"},
		"prerelease skipped":      {"c ^1.15.0; c 1.15.0 1.16.0-rc.1", "", "c 1.15.0"},
		"prerelease range":        {"c ^1.15.0-0; c 1.15.0 1.16.0-rc.1", "", "c 1.16.0-rc.1"},
		"prerelease of the bound": {"c >=1.15.0-0 <2.0.0; c 1.15.0 2.0.0-rc.1", "", "c 2.0.0-rc.1"},
		"bound with prerelease":   {"c >=1.15.0-0 <2.0.0-0; c 1.15.0 2.0.0-rc.1", "", "c 1.15.0"},
		"prerelease to release":   {"c ^1.16.0-0; c 1.16.0-rc.1 1.16.0", "c 1.16.0-rc.1", "c 1.16.0"},
		"numeric prerelease":      {"c ^1.0.0-0; c 1.0.0-rc.9 1.0.0-rc.10", "", "c 1.0.0-rc.10"},
		"pin":                     {"c 1.2.3; c 1.2.3 1.2.4", "", "c 1.2.3"},
		"short pin":               {"c 1.2; c 1.2.0 1.2.7", "", "c 1.2.0"},
		"pin with prefix":         {"c v1.2.3; c 1.2.3", "", "c 1.2.3"},
		"pinned build":            {"c 1.2.3+a; c 1.2.3 1.2.3+a 1.2.3+b", "", "c 1.2.3+a"},
		"literal pin":             {"c 1.2.3; c v1.2.3 1.2.3", "", "c 1.2.3"},
		"literal pin with prefix": {"c v1.2.3; c v1.2.3 1.2.3", "", "c v1.2.3"},
		"no build preferred":      {"c ^1.2.3; c 1.2.3+b 1.2.3 1.2.3+a", "", "c 1.2.3"},
		"highest build":           {"c ^1.2.3; c 1.2.3+ci.9 1.2.3+ci.10", "", "c 1.2.3+ci.10"},
		"locked build stays":      {"c ^1.2.3; c 1.2.3+ci.9 1.2.3+ci.10", "c 1.2.3+ci.9", "c 1.2.3+ci.9"},
		"locked build removed":    {"c ^1.2.3; c 1.2.3+ci.10", "c 1.2.3+ci.9", "LockedVersionRemoved"},
		"patch arrives":           {"c ^1.15.0; c 1.15.0 1.15.1", "c 1.15.0", "c 1.15.1"},
		"older version arrives":   {"c ^1.15.0; c 1.15.0 1.15.1", "c 1.15.1", "c 1.15.1"},
		"removed, newer exists":   {"c ^1.15.0; c 1.15.0 1.15.2", "c 1.15.1", "c 1.15.2"},
		"locked is being deleted": {"c ^1.15.0; c 1.15.0 1.15.1!", "c 1.15.1", "LockedVersionRemoved"},
		"only version is deleted": {"c ^1.15.0; c 1.15.1!", "c 1.15.1", "LockedVersionRemoved"},
		"corrupt floor":           {"c *; c 1", "c banana", "LockedVersionRemoved"},
		"root pins shared":        {"a ^1.15.0, c 1.0.3, p ~16.4; a 1.15.0 1.15.1 1.16.0-rc.1; c 1.0.3 1.1.0; p 16.4.0 16.4.2: c ^1.0.0", "", "a 1.15.1; c 1.0.3; p 16.4.2"},
		"diamond":                 {"a ^1, b ^1; a 1: c ^1.0.0; b 1: c ~1.2; c 1.2.9 1.5.0", "", "a 1; b 1; c 1.2.9"},
		"older parent":            {"a ^1, b ^1; a 1.1: c ^1; a 1.2: c ^2; b 1: c ^1; c 1.4 2", "", "a 1.1; b 1; c 1.4"},
		"floor holds parent back": {"a ^1, c ^1; a 1.1: c ^1; a 1.2: c ~1.4; c 1.4 1.5", "a 1.1; c 1.5", "a 1.1; c 1.5"},
		"same without a floor":    {"a ^1, c ^1; a 1.1: c ^1; a 1.2: c ~1.4; c 1.4 1.5", "", "a 1.2; c 1.4"},
		"cycle avoided":           {"a ^1; a 1: b ^1; b 1.1: a ^1; b 1", "", "a 1; b 1"},
		"incomplete delivery":     {"a ^1; a 1.1: b ^1; a 1", "", "a 1"},
		"invalid candidates":      {"a ^1; a 1.1: b banana; a 1 latest; a 1.2: a *", "", "a 1"},
		"two aliases":             {"c ^1, c <1.3.0; c 1.2 1.4", "", "c 1.2"},
		"alternatives":            {"c 1.x || >=3.0.0; c 1.5 2 3.1", "", "c 3.1"},
		"caret below 1":           {"c ^0.2.3; c 0.2.9 0.3.0", "", "c 0.2.9"},
		"entry dropped":           {"a ^1; a 1: c ^1; a 1.1; c 1", "a 1; c 1", "a 1.1"},
		"three ranges":            {"a *, b *, d *; a 1: c >=1.0.0; b 1: c <2.0.0; d 1: c !=1.4.0; c 1.3 1.4 2.1", "", "a 1; b 1; c 1.3; d 1"},
		"indirect advance":        {"a ^1; a 1: b ^1; b 1: c ^1; b 1.1: c ^1.1.0; c 1 1.1", "a 1; b 1; c 1", "a 1; b 1.1; c 1.1"},
		"namespaces not merged":   {"c ^9; c 1; public/c 9", "", "NoMatchingVersion"},
		"ungranted is skipped":    {"c *; closed/c 2; public/c 1", "", "c 1"},
		"own overrides public":    {"a *; public/a 1: c *; public/c 9; c 1", "", "a 1; c 1"},
		"other tenant invisible":  {"c *; other/c 1", "", "MissingDependency"},
	} {
		t.Run(name, func(t *testing.T) { wantEqual(t, outcome(run(app(tc.catalog, tc.locked))), tc.want) })
	}
}

func TestFailures(t *testing.T) {
	const approve = ", or approve with solar.opendefense.cloud/allow-downgrade="
	for _, tc := range []struct {
		catalog, locked string
		direct          bool // Whether the direct dependencies resolve.
		reason          Reason
		message         string
	}{
		{"c ^1", "", false, MissingDependency, "c is not in the catalog; required by app 1 (^1)"},
		{"a ^1; a 1: b ^1", "", true, MissingDependency, "b is not in the catalog; required by a 1 (^1)"},
		// The search meets the missing x first, but delivering it would not help.
		{"a *, b *; a 2: x *; a 1; b 1: y *", "", true, MissingDependency, "y is not in the catalog; required by b 1 (*)"},
		{"c *; closed/c 1", "", false, NotGranted, "c is in namespace closed, which has no ReferenceGrant for ComponentVersions of namespace own; required by app 1 (*)"},
		{"c ^9; c 1 2 3 4 5", "", false, NoMatchingVersion, "no version of c satisfies ^9 (required by app 1); available: 5, 4, 3, 2, 1"},
		{"c ^9; c 1 2 3 4 5 6", "", false, NoMatchingVersion, "no version of c satisfies ^9 (required by app 1); available: 6, 5, 4, 3, 2 and 1 more"},
		{"c ^1.15.0; c 1.15.0-rc.1", "", false, NoMatchingVersion, "no version of c satisfies ^1.15.0 (required by app 1); available: 1.15.0-rc.1; 1.15.0-rc.1 would match with a prerelease range"},
		{"a *; a 1: b @1; b 1: a @1", "", false, NoMatchingVersion, "no version of a satisfies * (required by app 1); available: none; 1 is unusable (cycle: a 1 -> b 1 -> a 1)"},
		{"c latest; c 1", "", false, InvalidConstraint, `dependency "c": cannot parse "latest": use a version or a range, such as 1.2.3, ^1.2.0 or >=1.2 <2`},
		{"b ^1, c 1; b 1: c 1.1; c 1 1.1", "", true, DependencyConflict, "no version of c satisfies 1 (required by app 1) and 1.1 (required by b 1); available: 1.1, 1"},
		{"c 1, c 2; c 1 2", "", false, DependencyConflict, "no version of c satisfies 1 (required by app 1) and 2 (required by app 1); available: 2, 1"},
		{
			"a *, b *, d *; a 1: c >=1.1.0; b 1: c <1.3.0; d 1: c 1.0.0 || 1.3.0; c 1 1.1 1.3", "", true, DependencyConflict,
			"no version of c satisfies >=1.1.0 (required by a 1) and <1.3.0 (required by b 1) and 1.0.0 || 1.3.0 (required by d 1); available: 1.3, 1.1, 1",
		},
		{
			"a *, b *, d *; a 1 2; b 1: a 1; d 1: a 2", "", true, DependencyConflict,
			"no version of a satisfies * (required by app 1) and 1 (required by b 1) and 2 (required by d 1); available: 2, 1",
		},
		{"app ^1", "", false, CyclicDependency, "cycle: app 1 -> app 1"},
		{"a ^1; a 1: b ^1; b 1: a ^1", "", true, CyclicDependency, "cycle: a 1 -> b 1 -> a 1"},
		{"a ^1; a 1: app ^2; app 2", "", true, CyclicDependency, "cycle: a 1 -> app 1 -> a 1"},
		{"b @1; b 1: a @1; a 1: app @1", "", false, CyclicDependency, "cycle: a 1 -> app 1 -> b 1 -> a 1"},
		{
			"c ^1.15.0; c 1.15.0", "c 1.15.1", false, LockedVersionRemoved,
			"locked c 1.15.1 is no longer available; the best remaining is 1.15.0, which would be a downgrade. Deliver 1.15.1 or newer" + approve + "c@1.15.0",
		},
		{"c ^1", "c 1", false, LockedVersionRemoved, "locked c 1 is no longer available. Deliver it or a newer match: c is not in the catalog; required by app 1 (^1)"},
		{
			"a ^1; a 1: c ^1; c 2", "a 1; c 1", true, LockedVersionRemoved,
			"locked c 1 is no longer available. Deliver it or a newer match: no version of c satisfies ^1 (required by a 1); available: 2",
		},
		// The removed version would not satisfy the new requirement.
		{"c ^2", "c 1", false, MissingDependency, "c is not in the catalog; required by app 1 (^2)"},
		{"c ~1.4; c 1.4.2 1.5.0", "c 1.5.0", false, DowngradeRequired, "requirements now need c 1.4.2, locked is 1.5.0; change the requirements" + approve + "c@1.4.2"},
	} {
		t.Run(tc.catalog, func(t *testing.T) {
			versions := app(tc.catalog, tc.locked)
			got := run(versions)
			wantEqual(t, got.Closure, Verdict{tc.reason, tc.message})
			wantEqual(t, got.Lock, versions[0].Lock)
			wantEqual(t, got.Direct.OK(), tc.direct)
			wantEqual(t, got.Dependencies[0].Ref != catalog.Ref{}, tc.direct)
			wantEqual(t, got.DeclaredCycle, strings.Contains(tc.catalog, "app @1"))
			if !tc.direct {
				wantEqual(t, got.Direct, got.Closure)
			}
		})
	}
}

func TestInvalidRootVersion(t *testing.T) {
	for text, want := range map[string]Reason{
		"a latest": NoDependencies, "a latest: b *; b 1": InvalidVersion, "a latest; b 1: a *": InvalidVersion,
	} {
		got := run(catalogtest.Parse(text))
		wantEqual(t, []Reason{got.Closure.Reason, got.Direct.Reason}, []Reason{want, want})
	}
}

func TestHeldBack(t *testing.T) {
	for _, tc := range []struct{ catalog, locked, want string }{
		{"a *; a 1 1+b", "", "locked 1 component (revision 1)"},
		{"a *, c 1; a 1; a 2: c ^2; c 1 2", "", "locked 2 components (revision 1); held back: a 2 (needs c ^2, locked 1)"},
		{"a *, c 1; a 1; a 2: b *; b 1: c ^2; c 1 2", "", "locked 2 components (revision 1); held back: a 2 (b 1 needs c ^2, locked 1)"},
		{"a *, b *; a 1 2; b 1: a ^1", "", "locked 2 components (revision 1); held back: a 2 (b 1 requires ^1)"},
		{"a *; a 1; a 2: b *", "", "locked 1 component (revision 1); held back: a 2 (b is not in the catalog; required by a 2 (*))"},
		{"a *; a 2; a 3: c 1; c 1 2", "a 1; c 2", "locked 1 component (revision 1); held back: a 3 (needs c 1, last locked 2)"},
	} {
		wantEqual(t, run(app(tc.catalog, tc.locked)).Closure.Message, tc.want)
	}
}

func TestHold(t *testing.T) {
	versions := app("c *; c 1 2", "c 1")
	versions[0].Hold = true
	got := run(versions)
	wantEqual(t, outcome(got), "c 1")
	wantEqual(t, got.Dependencies[0].HeldBack, &HeldBack{"2", "updatePolicy is Hold"})
	versions[0].Dependencies[0].Requirement = "^2"
	wantEqual(t, outcome(run(versions)), "c 2")
}

func TestDowngradeApproval(t *testing.T) {
	// x 2 and y 2 are gone. Ignoring all floors would also downgrade c, for a 2.
	versions := app("a *, c *, x *, y *; a 1; a 2: c 1; c 1 2; x 1; y 1", "a 1; c 2; x 2; y 2")
	for annotation, want := range map[string]string{
		"": "LockedVersionRemoved", "x@1": "LockedVersionRemoved", "x@1,y@0": "LockedVersionRemoved", "c@1,x@1,y@1": "LockedVersionRemoved",
		"y@1, x@1": "a 1; c 2; x 1; y 1",
	} {
		versions[0].AllowDowngrade = annotation
		got := run(versions)
		wantEqual(t, outcome(got), want)
		wantEqual(t, got.Downgrades, "x@1,y@1")
	}
}

func TestDroppedComponentKeepsItsFloor(t *testing.T) {
	// a 2 drops c. Without c's floor, the second run would choose a 3 and c 1.
	versions := app("a *; a 1: c *, d *; a 2; a 3: c 1; c 1 2; d 1", "a 1; c 2; d 1")
	for range 2 {
		got := run(versions)
		wantEqual(t, outcome(got), "a 2")
		wantEqual(t, got.Lock.Floors, map[string]string{"c": "2"})
		versions[0].Lock = got.Lock
	}
}

func TestDirectDependenciesWithoutClosure(t *testing.T) {
	versions := app("a *, b *, c *, missing *; a 1 2; b 1; c 1 2", "a 1")
	versions[0].Dependencies[1].LockedVersion = "2"
	got := run(versions)
	wantEqual(t, got.Direct.Reason, LockedVersionRemoved)
	wantEqual(t, got.Dependencies, []Dependency{
		{Name: "a", Ref: versions[1].Ref, LockedVersion: "1"},
		{Name: "b", LockedVersion: "2"},
		{Name: "c", Ref: versions[5].Ref, LockedVersion: "2"},
		{Name: "missing"},
	})
}

func TestLockLifecycle(t *testing.T) {
	versions := app("a *, c *; a 1: c *, c ^1; c 1", "")
	root, a, c := &versions[0], &versions[1], &versions[2]
	a.Dependencies[1].ClusterWide, c.Layer, c.ManifestDigest = true, "infrastructure", "sha256:1"
	root.Lock = run(versions).Lock
	wantEqual(t, root.Lock.Entries, []lock.Entry{
		{Component: "a", Version: "1", Ref: a.Ref, Requires: []string{"c"}},
		{Component: "c", Version: "1", Ref: c.Ref, ManifestDigest: "sha256:1", Layer: "infrastructure", ClusterWide: true},
	})

	// A crash, or a restore from backup, leaves the lock without a status.
	got := run(versions)
	wantEqual(t, got.Lock, root.Lock)
	wantEqual(t, got.Confirm, []catalog.Ref{a.Ref, c.Ref})

	root.CommittedDigest = root.Lock.Digest
	wantEqual(t, run(versions).Confirm, nil)

	c.ManifestDigest = "sha256:2"
	wantEqual(t, run(versions).Lock.Revision, 2)

	// Another object with the same version sorts first, but does not replace c.
	twin, newer := *c, catalogtest.Version("a", "2")
	twin.Ref.Name = "a-copy-of-c"
	wantEqual(t, run(append(versions, twin, newer)).Confirm, []catalog.Ref{newer.Ref})
}
