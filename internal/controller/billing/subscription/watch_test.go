package subscription

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

func TestDeepestFirst(t *testing.T) {
	cases := map[string]struct {
		reason  string
		members []family.Member
		known   []family.Member // Ancestors that are not among the members.
		want    []string
	}{
		"Tree": {
			reason:  "Members are sorted by depth, then by name.",
			members: []family.Member{node("a", ""), node("b", "a"), node("c", "a"), node("d", "b")},
			want:    []string{"d", "b", "c", "a"},
		},
		"Gaps": {
			reason:  "Depth includes ancestors that are not among the members.",
			members: []family.Member{node("x", "a"), node("b", "m2")},
			known:   []family.Member{node("a", ""), node("m1", "a"), node("m2", "m1")},
			want:    []string{"b", "x"},
		},
		"Duplicates": {
			reason:  "Duplicates are removed.",
			members: []family.Member{node("b", "a"), node("a", ""), node("b", "a")},
			want:    []string{"b", "a"},
		},
		"Cycle": {
			reason:  "The sort terminates on a cycle.",
			members: []family.Member{node("a", "b"), node("b", "a"), node("c", "b")},
			want:    []string{"a", "c", "b"},
		},
		"Orphan": {
			reason:  "Depth is counted from the missing parent.",
			members: []family.Member{node("b", "gone"), node("c", "b")},
			want:    []string{"c", "b"},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			up := func(child family.Member) (*family.Member, error) {
				if i := slices.IndexFunc(tc.known, func(m family.Member) bool { return m.Key == child.Parent }); i >= 0 {
					return &tc.known[i], nil
				}
				return nil, errors.New("not found")
			}
			got := make([]string, 0, len(tc.want))
			for _, m := range deepestFirst(tc.members, up) {
				got = append(got, m.Key.Name)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\ndeepestFirst(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// One member of a random family (a tree of Subscriptions) is activated or
// deactivated. affected must return every member whose gates, the preconditions for
// billing, give another result in a full scan.
func TestAffectedAgreesWithFullScan(t *testing.T) {
	rng := rand.New(rand.NewPCG(40, 3))
	changed := 0
	for range 150 {
		offerings, subs := randomFamily(rng)
		flip := rng.IntN(len(subs))
		before, after := subs[flip].DeepCopy(), subs[flip]
		if before.Status.DeactivatedAt != nil {
			continue // Deactivation is permanent.
		}
		if before.Status.ActivatedAt == nil {
			after.Status.ActivatedAt = &noon
		} else {
			after.Status.DeactivatedAt = &noon
		}

		f := fanout{cache: familyStore(t, offerings, subs), replaced: newReplacedIndex(), targets: &targetWatches{}}
		affected := map[ref.Key]bool{}
		for _, m := range f.affected(t.Context(), after) {
			affected[m.Key] = true
		}

		was := gateResults(offerings, replace(subs, flip, before))
		is := gateResults(offerings, subs)
		for k, result := range is {
			if result == was[k] || k == member(after).Key {
				continue
			}
			changed++
			if !affected[k] {
				t.Fatalf("affected() omits %s, whose gate results change with %s", k, after.Name)
			}
		}
	}
	if changed < 50 {
		t.Errorf("only %d results changed, want at least 50 for a meaningful test", changed)
	}
}

func replace(subs []*v1alpha1.Subscription, at int, by *v1alpha1.Subscription) []*v1alpha1.Subscription {
	subs = slices.Clone(subs)
	subs[at] = by
	return subs
}

// gateResults returns, for each member, whether its parent is active and which
// requirement is not covered.
func gateResults(offerings []*v1alpha1.Offering, subs []*v1alpha1.Subscription) map[ref.Key]string {
	members := make([]family.Member, 0, len(subs))
	for _, s := range subs {
		members = append(members, member(s))
	}
	fam := family.New("uid-s-0", members, nil)
	got := map[ref.Key]string{}
	for _, m := range members {
		i := slices.IndexFunc(offerings, func(o *v1alpha1.Offering) bool { return o.Name == m.Offering.Name })
		uncovered, _ := fam.Uncovered(m, objects.GateTerms(offerings[i].Spec).Requires)
		parent := slices.ContainsFunc(members, func(p family.Member) bool { return p.Key == m.Parent && p.Active })
		got[m.Key] = fmt.Sprint(parent, uncovered)
	}
	return got
}

func randomFamily(rng *rand.Rand) ([]*v1alpha1.Offering, []*v1alpha1.Subscription) {
	offerings := make([]*v1alpha1.Offering, 0, 4)
	for i := range 4 {
		var requires []string
		for j := range 4 {
			if rng.IntN(4) == 0 {
				requires = append(requires, fmt.Sprintf("o-%d", j))
			}
		}
		offerings = append(offerings, offeringOf(fmt.Sprintf("o-%d", i), requires...))
	}
	n := 2 + rng.IntN(10)
	subs := make([]*v1alpha1.Subscription, 0, n)
	for i := range n {
		parent := ""
		if i > 0 {
			parent = fmt.Sprintf("s-%d", rng.IntN(i))
		}
		subs = append(subs, sub(fmt.Sprintf("s-%d", i), parent, fmt.Sprintf("o-%d", rng.IntN(4)), func(s *v1alpha1.Subscription) {
			s.Status.CompatibilityRoot = "uid-s-0"
			if rng.IntN(3) > 0 {
				s.Status.ActivatedAt = &earlier
			}
			if s.Status.ActivatedAt != nil && rng.IntN(4) == 0 {
				s.Status.DeactivatedAt = &earlier
			}
		}))
	}
	return offerings, subs
}

func familyStore(t *testing.T, offerings []*v1alpha1.Offering, subs []*v1alpha1.Subscription) client.Client {
	t.Helper()
	all := make([]client.Object, 0, len(offerings)+len(subs))
	for _, o := range offerings {
		all = append(all, o.DeepCopy())
	}
	for _, s := range subs {
		all = append(all, s.DeepCopy())
	}
	return newFakeClient(t, interceptor.Funcs{}, all...)
}

// A pending Subscription is requeued when its root reaches the cache. Until then,
// the activation of a provider (a Subscription that it requires) did not enqueue it.
func TestRequeueWhenRootIsSet(t *testing.T) {
	waiting := sub("self", "root", "disk")
	waiting.Status.CompatibilityRoot = ""
	stamped := waiting.DeepCopy()
	stamped.Status.CompatibilityRoot = "uid-root"
	q := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	defer q.ShutDown()

	f := fanout{cache: familyStore(t, nil, []*v1alpha1.Subscription{stamped}), replaced: newReplacedIndex(), targets: &targetWatches{}}
	f.familyHandler().Update(t.Context(), event.UpdateEvent{ObjectOld: waiting, ObjectNew: stamped}, q)
	first := q.Len()
	f.familyHandler().Update(t.Context(), event.UpdateEvent{ObjectOld: stamped, ObjectNew: stamped}, q)
	if diff := cmp.Diff([]int{1, 1}, []int{first, q.Len()}); diff != "" {
		t.Errorf("queue length after setting the root and after a no-op update: -want +got:\n%s", diff)
	}
}

// A cached list is reused until a relevant member changes.
func TestFamilyListCacheInvalidation(t *testing.T) {
	vm, disk := k("vm"), k("disk")
	at := func(version, offering string, with ...func(*v1alpha1.Subscription)) *v1alpha1.Subscription {
		s := sub("m", "root", offering, append([]func(*v1alpha1.Subscription){isActive}, with...)...)
		s.ResourceVersion = version
		return s
	}

	cases := map[string]struct {
		reason   string
		then     func(e *familyListCache)
		required ref.Key
		want     int // How often the family is read.
	}{
		"NoChange":                  {reason: "Repeated calls share one list.", then: func(*familyListCache) {}, required: vm, want: 1},
		"ProviderLost":              {reason: "A provider deactivated after the list invalidates it.", then: func(e *familyListCache) { e.recordChange(at("2000", "vm", isDeactivated), true) }, required: vm, want: 2},
		"EarlierLoss":               {reason: "The list already includes an earlier deactivation.", then: func(e *familyListCache) { e.recordChange(at("1", "vm", isDeactivated), true) }, required: vm, want: 1},
		"UnrelatedProviderLost":     {reason: "Losing a provider of an Offering that is not required keeps the list.", then: func(e *familyListCache) { e.recordChange(at("2000", "disk", isDeactivated), true) }, required: vm, want: 1},
		"OtherRequiredProviderLost": {reason: "The same loss invalidates the list for a member that requires the Offering.", then: func(e *familyListCache) { e.recordChange(at("2000", "disk", isDeactivated), true) }, required: disk, want: 2},
		"MemberActivated":           {reason: "Any activation can add coverage.", then: func(e *familyListCache) { e.recordChange(at("2000", "disk"), false) }, required: vm, want: 2},
		"NoVersion":                 {reason: "A malformed resourceVersion invalidates the list.", then: func(e *familyListCache) { e.recordChange(at("x", "disk"), false) }, required: vm, want: 2},
	}

	// Reading a family with providers takes a second request, for all of its members.
	families := map[int][]client.Object{
		1: {sub("root", "", "basic", isActive)},
		2: {sub("root", "", "vm", isActive), sub("disk", "root", "disk", isActive)},
	}
	for name, tc := range cases {
		for requests, members := range families {
			t.Run(fmt.Sprintf("%s/%dRequests", name, requests), func(t *testing.T) {
				lists := 0
				e := newFamilyListCache(newFakeClient(t, versioned(&lists, requests), members...))
				for range 3 {
					if _, err := e.get(t.Context(), "uid-root", []ref.Key{vm}, nil); err != nil {
						t.Fatal(err)
					}
				}
				tc.then(e)
				for range 3 {
					if _, err := e.get(t.Context(), "uid-root", []ref.Key{tc.required}, nil); err != nil {
						t.Fatal(err)
					}
				}
				if diff := cmp.Diff(tc.want*requests, lists); diff != "" {
					t.Errorf("%s\nlists: -want +got:\n%s", tc.reason, diff)
				}
			})
		}
	}
}

// The watch misses the deletion of a provider. The delete event then carries a
// resourceVersion older than the cached list, which must be dropped anyway.
func TestFamilyListCacheAfterMissedDeletion(t *testing.T) {
	provider := sub("provider", "root", "vm", isActive)
	provider.Finalizers = nil
	api := newFakeClient(t, versioned(new(int), 2), sub("root", "", "base", isActive), provider)
	e := newFamilyListCache(api)
	needs := sub("needs", "root", "disk", isActive)
	covered := func() bool {
		t.Helper()
		fam, err := e.get(t.Context(), "uid-root", []ref.Key{k("vm")}, nil)
		if err != nil {
			t.Fatal(err)
		}
		_, lacks := fam.Uncovered(member(needs), []ref.Key{k("vm")})
		return !lacks
	}
	before := covered()

	if err := api.Delete(t.Context(), provider); err != nil {
		t.Fatal(err)
	}
	q := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	defer q.ShutDown()
	f := fanout{cache: familyStore(t, nil, nil), familyLists: e, replaced: newReplacedIndex(), targets: &targetWatches{}}
	f.tombstones = &tombstones{hasChildren: f.hasChildren, forget: func(string) {}}
	last := provider.DeepCopy()
	last.ResourceVersion = "900"
	f.familyHandler().Delete(t.Context(), event.DeleteEvent{Object: last, DeleteStateUnknown: true}, q)

	if diff := cmp.Diff([]bool{true, false}, []bool{before, covered()}); diff != "" {
		t.Errorf("covered before and after: -want +got:\n%s", diff)
	}
}

// versioned counts list requests and sets their resourceVersion, which the fake
// client omits: 1000 for the initial ones and 3000 afterwards.
func versioned(lists *int, initial int) interceptor.Funcs {
	return interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, o ...client.ListOption) error {
		*lists++
		err := c.List(ctx, l, o...)
		l.SetResourceVersion("1000")
		if *lists > initial {
			l.SetResourceVersion("3000")
		}
		return err
	}}
}
