package snapshot_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogtest"
)

// In the notation of catalogtest.Parse, "b 1: a @1" is version 1 of b, which needs
// exactly version 1 of a. The expected cycles are in the order of the versions.
func TestDeclaredCycles(t *testing.T) {
	versions := catalogtest.Parse("b 1: a @1, c @1; a 1: b @1; c 1: b @1, s @1; s 1: s @1; a 2: b @1; other/a 1: b @1")
	c := snapshot.New(snapshot.Objects{Versions: versions})
	for i, want := range []string{"[a 1 b 1]", "[a 1 b 1]", "[b 1 c 1]", "[s 1]", "[]", "[]"} {
		item := c.Get(versions[i].Ref)
		if got := fmt.Sprint(item.DeclaredCycle()); got != want || (item.Problem() == "") != (want == "[]") {
			t.Errorf("%s: cycle %s and problem %q, want cycle %s", item.Ref, got, item.Problem(), want)
		}
	}
}

// A component in a namespace hides the public one of that name, even without versions.
func TestComponentWithoutVersionsEndsTheSearch(t *testing.T) {
	c := snapshot.New(snapshot.Objects{
		Versions: catalogtest.Parse("public/c 9"), Components: []snapshot.Component{{Namespace: "own", Key: "c"}}, Public: []string{"public"},
	})
	if own, other := c.List("own", "c"), c.List("other", "c"); own.NotGranted != "" || len(own.Candidates) > 0 || other.NotGranted != "public" {
		t.Errorf("own: %+v, other: %+v; want only the latter to search public", own, other)
	}
}

// A change to c affects the versions that have locked it or may depend on it, if they
// search its namespace. "own" is the default namespace.
func TestAffected(t *testing.T) {
	versions := catalogtest.Parse("old 1; app 1: a *; app 2; public/a 1: c *, a *; other/x 1: c *; y 1: z *")
	versions[0].Lock.Entries = []lock.Entry{{Component: "c"}}
	c := snapshot.New(snapshot.Objects{Versions: versions, Public: []string{"public"}})
	for namespace, want := range map[string]string{
		"own":    "[own/app-1 own/old-1]",
		"other":  "[other/x-1]",
		"public": "[other/x-1 own/app-1 own/old-1 public/a-1]",
	} {
		if got := fmt.Sprint(c.Affected(snapshot.Component{Namespace: namespace, Key: "c"})); got != want {
			t.Errorf("a change in %s affects %s, want %s", namespace, got, want)
		}
	}
}

func TestClassify(t *testing.T) {
	type cv = snapshot.ComponentVersion
	needs := func(d snapshot.Dependency) *cv { return &cv{Dependencies: []snapshot.Dependency{d}} }
	for name, tc := range map[string]struct {
		before, after *cv
		want          snapshot.Urgency
	}{
		"created":        {nil, &cv{}, snapshot.AfterSettling},
		"gone":           {&cv{}, nil, snapshot.Immediately},
		"deleting":       {&cv{}, &cv{Deleting: true}, snapshot.Immediately},
		"source removed": {&cv{}, &cv{SourceRemoved: true}, snapshot.Immediately},
		"source back":    {&cv{SourceRemoved: true}, &cv{}, snapshot.AfterSettling},
		"content":        {&cv{}, &cv{ManifestDigest: "sha256:1"}, snapshot.AfterSettling},
		"requirement":    {needs(snapshot.Dependency{}), needs(snapshot.Dependency{Requirement: "*"}), snapshot.AfterSettling},
		"status":         {needs(snapshot.Dependency{}), needs(snapshot.Dependency{LockedVersion: "1"}), snapshot.Never},
		"lock":           {&cv{}, &cv{Lock: lock.Lock{Revision: 1}}, snapshot.Never},
	} {
		if got := snapshot.Classify(tc.before, tc.after); got != tc.want {
			t.Errorf("%s: got %d, want %d", name, got, tc.want)
		}
	}
}

func TestWait(t *testing.T) {
	// Seconds since the first change. The quiet period is 5 and the limit 120.
	for _, tc := range []struct {
		last, now, want  int64
		scanning, urgent bool
	}{
		{last: 3, now: 4, want: 4},
		{last: 3, now: 8},
		{last: 119, now: 119, want: 1},
		{now: 20, scanning: true, want: 100},
		{now: 121, scanning: true},
		{scanning: true, urgent: true},
	} {
		d := snapshot.Delivery{FirstChange: time.Unix(0, 0), LastChange: time.Unix(tc.last, 0), Scanning: tc.scanning, Urgent: tc.urgent}
		if got := d.Wait(time.Unix(tc.now, 0), 5*time.Second, 2*time.Minute); got != time.Duration(tc.want)*time.Second {
			t.Errorf("%+v: got %s", tc, got)
		}
	}
}
