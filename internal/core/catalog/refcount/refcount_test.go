package refcount

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

func ref(name string) catalog.Ref { return catalog.Ref{Namespace: "ns", Name: name} }

func object(kind catalog.Kind, name string, uses ...string) Object {
	o := Object{Consumer: Consumer{kind, ref(name)}}
	for _, used := range uses {
		o.Uses = append(o.Uses, ref(used))
	}
	return o
}

func deleting(kind catalog.Kind, name string, uses ...string) Object {
	o := object(kind, name, uses...)
	o.Deleting = true
	return o
}

// TestCount checks which objects block the deletion of version x. A version that is
// being deleted counts only while it is still in use itself.
func TestCount(t *testing.T) {
	const cv = catalog.ComponentVersion
	foreign := object(cv, "a", "x")
	foreign.Ref.Namespace = "other"
	for name, tc := range map[string]struct {
		objects []Object
		want    string // The consumers of x.
	}{
		"distinct and sorted": {
			[]Object{object(cv, "a", "x", "x"), deleting(catalog.Target, "t", "x", "x"), deleting(catalog.Release, "x", "x")},
			"[{Release ns/x} {Target ns/t} {ComponentVersion ns/a}]",
		},
		"other namespace": {[]Object{foreign}, "[{ComponentVersion other/a}]"},
		"other kind":      {[]Object{object("RenderTask", "a", "x")}, "[]"},
		"itself":          {[]Object{object(cv, "x", "x")}, "[]"},
		"deleted chain":   {[]Object{deleting(cv, "a", "b"), deleting(cv, "b", "x")}, "[]"},
		"blocked chain":   {[]Object{deleting(cv, "b", "x"), deleting(cv, "a", "b"), object(catalog.Release, "r", "a")}, "[{ComponentVersion ns/b}]"},
		"deleted cycle":   {[]Object{deleting(cv, "a", "x"), deleting(cv, "x", "a")}, "[]"},
		"blocked cycle":   {[]Object{deleting(cv, "a", "x"), deleting(cv, "x", "a"), object(catalog.Target, "t", "a")}, "[{ComponentVersion ns/a}]"},
	} {
		if got := fmt.Sprint(Count(tc.objects)[ref("x")]); got != tc.want {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}

// A status lists at most 20 consumers, and by default none of another namespace.
func TestSummarize(t *testing.T) {
	for _, tc := range []struct {
		count, listed int
		namespace     string
		allNames      bool
		want          string
	}{
		{0, 0, "ns", false, "not referenced"},
		{1, 1, "public", true, "referenced by Release ns/r"},
		{2, 0, "public", false, "referenced by 2 in other namespaces"},
		{20, 20, "ns", false, "referenced by Release ns/r and 19 more"},
		{21, 20, "ns", false, "referenced by Release ns/r and 20 more"},
	} {
		s := slices.Repeat(Consumers{{catalog.Release, ref("r")}}, tc.count).Summarize(tc.namespace, tc.allNames)
		if s.Count != tc.count || len(s.Listed) != tc.listed || s.String() != tc.want {
			t.Errorf("%+v: got %q with %d of %d listed", tc, s, len(s.Listed), s.Count)
		}
	}
}

// Each case changes a version that is just due for deletion: it has been unused and
// absent from its registry for the whole grace period.
func TestDecide(t *testing.T) {
	const grace = 24 * time.Hour
	now := time.Date(2026, 1, 2, 0, 0, 0, 0, time.UTC)
	due := now.Add(-grace)
	for name, tc := range map[string]struct {
		change func(*State)
		want   Action
		wait   time.Duration
	}{
		"grace is over":     {func(*State) {}, Delete, 0},
		"cached count":      {func(s *State) { s.Uncached = false }, Recount, 0},
		"removed recently":  {func(s *State) { s.SourceRemovedAt = due.Add(time.Second) }, Keep, time.Second},
		"used recently":     {func(s *State) { s.UnusedSince = due.Add(time.Second) }, Keep, time.Second},
		"last use unknown":  {func(s *State) { s.UnusedSince = time.Time{} }, Keep, 0},
		"in the registry":   {func(s *State) { s.SourceRemovedAt = time.Time{} }, Keep, 0},
		"created by a user": {func(s *State) { s.Discovered = false }, Keep, 0},
		"in use":            {func(s *State) { s.Consumers = 1 }, Keep, 0},
		"deleting, in use":  {func(s *State) { s.Deleting, s.Consumers = true, 1 }, Block, 0},
		"deleting, cached":  {func(s *State) { *s = State{Deleting: true} }, Recount, 0},
		"deleting, unused":  {func(s *State) { *s = State{Deleting: true, Uncached: true} }, RemoveFinalizer, 0},
	} {
		s := State{Discovered: true, Uncached: true, SourceRemovedAt: due, UnusedSince: due}
		tc.change(&s)
		if got, wait := Decide(s, now, grace); got != tc.want || wait != tc.wait {
			t.Errorf("%s: got %s after %s, want %s after %s", name, got, wait, tc.want, tc.wait)
		}
	}
}
