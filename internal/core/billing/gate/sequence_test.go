package gate

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A fakeCluster holds Subscriptions and Offerings that tests can reconcile in any
// order.
type fakeCluster struct {
	now       time.Time
	subs      map[string]*fakeSubscription
	offerings map[string]Offering
	removed   map[ref.Key]ref.Key
}

type fakeSubscription struct {
	Subscription

	Ready  bool
	Reason Reason // From Ready, or from Active after the deactivation.
}

func key(name string) ref.Key { return ref.Key{Namespace: "ns", Name: name} }

func newFakeCluster(offerings map[string]Terms) *fakeCluster {
	c := &fakeCluster{now: activation, subs: map[string]*fakeSubscription{}, offerings: map[string]Offering{}, removed: map[ref.Key]ref.Key{}}
	for name, terms := range offerings {
		c.offerings[name] = Offering{UID: "uid-" + name, Ready: true, SpecJSON: name, Terms: terms}
	}
	return c
}

func (c *fakeCluster) apply(name, parent, offering string) {
	s := Subscription{UID: "uid-" + name, Key: key(name), Offering: key(offering)}
	if parent != "" {
		s.Parent = new(key(parent))
	}
	c.subs[name] = &fakeSubscription{Subscription: s}
}

func (c *fakeCluster) input(s *fakeSubscription) Input {
	in := Input{Now: c.now, Self: s.Subscription, Offering: Gone[Offering](), Parent: Gone[Parent](), Recorded: Gone[Recorded]()}
	if o, ok := c.offerings[s.Offering.Name]; ok {
		in.Offering = Found(o)
	}
	if s.Parent != nil {
		if p, ok := c.subs[s.Parent.Name]; ok {
			in.Parent = Found(Parent{Ready: p.Ready, Deactivated: p.DeactivatedAt != nil})
		}
	}

	root := s.Root
	if root == "" {
		var err error
		in.Root = Failed[string](errTimeout)
		if root, err = family.Root(s.Member(), c.parentOf); err == nil {
			in.Root = Found(root)
		}
	}
	members := make([]family.Member, 0, len(c.subs))
	for _, m := range c.subs {
		members = append(members, m.Member())
	}
	in.Family = Found(family.New(root, members, c.removed))
	return in
}

func (c *fakeCluster) parentOf(child family.Member) (*family.Member, error) {
	if p, ok := c.subs[child.Parent.Name]; ok {
		return new(p.Member()), nil
	}
	return nil, nil //nolint:nilnil // ParentOf returns nil for a missing parent.
}

// reconcile applies one decision and reports whether the Subscription changed.
func (c *fakeCluster) reconcile(name string) bool {
	s := c.subs[name]
	before := *s
	d := Decide(c.input(s))
	if d.ActivatedAt != nil {
		s.ActivatedAt = d.ActivatedAt
	}
	if d.DeactivatedAt != nil {
		s.DeactivatedAt = d.DeactivatedAt
	}
	if d.Root != "" {
		s.Root = d.Root
	}
	if d.Kind != AlreadyDeactivated {
		s.Ready, s.Reason = d.Kind == Billed, d.Reason
	}
	return before.Ready != s.Ready || before.Reason != s.Reason || before.Root != s.Root
}

// converge reconciles the Subscriptions in order until none changes.
func (c *fakeCluster) converge(t *testing.T, order []string) {
	t.Helper()
	for range 10 * (len(order) + 1) {
		changed := false
		for _, name := range order {
			if _, ok := c.subs[name]; ok && c.reconcile(name) {
				changed = true
			}
		}
		if !changed {
			return
		}
	}
	t.Fatal("Subscriptions did not converge")
}

func (c *fakeCluster) remove(name string) { c.subs[name].Deleting = true }

func (c *fakeCluster) reasons() map[string]Reason {
	got := map[string]Reason{}
	for name, s := range c.subs {
		got[name] = s.Reason
	}
	return got
}

func (c *fakeCluster) names() []string { return slices.Sorted(maps.Keys(c.subs)) }

func TestChildCreatedBeforeParent(t *testing.T) {
	c := newFakeCluster(map[string]Terms{"basic": {}})
	c.apply("child", "parent", "basic")
	c.reconcile("child")
	if diff := cmp.Diff(map[string]Reason{"child": ParentSubscriptionNotFound}, c.reasons()); diff != "" {
		t.Fatalf("reasons before the parent exists: -want +got:\n%s", diff)
	}
	if c.subs["child"].Root != "" {
		t.Fatalf("child root = %q before the parent exists, want none", c.subs["child"].Root)
	}

	c.apply("parent", "", "basic")
	c.reconcile("parent")
	c.now = c.now.Add(time.Second)
	c.reconcile("child")

	want := map[string]time.Time{"parent": activation, "child": activation.Add(time.Second)}
	got := map[string]time.Time{}
	for name, s := range c.subs {
		got[name] = *s.ActivatedAt
		if s.Root != "uid-parent" {
			t.Errorf("%s root = %q, want the parent's UID", name, s.Root)
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("activation times: -want +got:\n%s", diff)
	}
}

// suite returns a tree of active Subscriptions (a family). Three of them require
// the Offering node-std. node-1 and node-2 subscribe to it, so they are providers
// that cover the requirement, except for their own ancestors.
func suite(t *testing.T) *fakeCluster {
	t.Helper()
	c := newFakeCluster(map[string]Terms{
		"suite": {}, "node-std": {},
		"backup": {Requires: []ref.Key{key("node-std")}},
		"audit":  {Requires: []ref.Key{key("node-std"), key("suite")}},
		"seal":   {Requires: []ref.Key{key("node-std")}},
		"orphan": {OnParentDeactivate: new(Orphan)},
	})
	c.apply("suite-1", "", "suite")
	c.apply("node-1", "suite-1", "node-std")
	c.apply("backup-1", "suite-1", "backup")
	c.apply("audit-1", "suite-1", "audit")
	c.apply("seal-1", "audit-1", "seal")
	c.apply("node-2", "seal-1", "node-std")
	c.converge(t, c.names())
	for name, s := range c.subs {
		if !s.Active() {
			t.Fatalf("%s is not active: %s", name, s.Reason)
		}
	}
	return c
}

// TestCascadeIsOrderIndependent deletes a provider and reconciles in random
// orders. The order may affect the reasons, but not which Subscriptions are
// deactivated.
func TestCascadeIsOrderIndependent(t *testing.T) {
	rng := rand.New(rand.NewPCG(40, 12))
	for range 200 {
		c := suite(t)
		c.subs["node-2"].OnParentDeactivate = new(Orphan)
		c.remove("node-1")

		order := c.names()
		rng.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
		c.converge(t, order)

		want := map[string]Reason{
			"suite-1": ActivationSucceeded, "node-1": MarkedForDeletion, "backup-1": ActivationSucceeded,
			"audit-1": CompatibilityRequirementNotMet, "seal-1": CompatibilityRequirementNotMet, "node-2": Orphaned,
		}
		if c.subs["seal-1"].Reason == ParentDeactivated {
			want["seal-1"] = ParentDeactivated // Valid if its parent was reconciled first.
		}
		if diff := cmp.Diff(want, c.reasons()); diff != "" {
			t.Fatalf("Order %v.\n-want +got:\n%s", order, diff)
		}
	}
}

// TestProviderDeletion checks the cascade with and without a second provider.
func TestProviderDeletion(t *testing.T) {
	c := suite(t)
	c.remove("node-1")
	c.converge(t, c.names())
	if c.subs["node-2"].Reason != ParentDeactivated || c.subs["backup-1"].Reason != CompatibilityRequirementNotMet {
		t.Errorf("reasons = %v, want node-2 deactivated with its parent and backup-1 uncovered", c.reasons())
	}

	c = suite(t)
	c.apply("node-3", "suite-1", "node-std")
	c.converge(t, c.names())
	c.remove("node-1")
	c.converge(t, c.names())
	for name, s := range c.subs {
		if name != "node-1" && !s.Active() {
			t.Errorf("%s was deactivated although node-3 covers it: %s", name, s.Reason)
		}
	}
}

// TestCascadeThroughSpareProvider deletes a VM and reconciles in random orders.
// The spare VM is deactivated with its parent, so the disk loses its coverage
// too.
func TestCascadeThroughSpareProvider(t *testing.T) {
	rng := rand.New(rand.NewPCG(40, 6))
	requiresVM := Terms{Requires: []ref.Key{key("vm-standard")}}

	for range 200 {
		c := newFakeCluster(map[string]Terms{
			"platform-core": {}, "vm-standard": {}, "vm-disk": requiresVM, "monitoring": requiresVM, "alerting": requiresVM,
		})
		c.apply("acme-bundle", "", "platform-core")
		c.apply("acme-vm", "acme-bundle", "vm-standard")
		c.apply("acme-disk", "acme-bundle", "vm-disk")
		c.apply("acme-monitor", "acme-bundle", "monitoring")
		c.apply("acme-alert", "acme-monitor", "alerting")
		c.apply("acme-vm-spare", "acme-alert", "vm-standard")

		order := c.names()
		rng.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
		c.converge(t, order)
		c.remove("acme-vm")
		c.converge(t, order)

		want := map[string]Reason{
			"acme-bundle": ActivationSucceeded, "acme-vm": MarkedForDeletion, "acme-disk": CompatibilityRequirementNotMet,
			"acme-monitor": CompatibilityRequirementNotMet, "acme-alert": CompatibilityRequirementNotMet, "acme-vm-spare": ParentDeactivated,
		}
		if c.subs["acme-alert"].Reason == ParentDeactivated {
			want["acme-alert"] = ParentDeactivated // Valid if its parent was reconciled first.
		}
		if diff := cmp.Diff(want, c.reasons()); diff != "" {
			t.Fatalf("Order %v.\n-want +got:\n%s", order, diff)
		}
	}
}

// TestCascadeProperties deletes one member of a random family and reconciles in
// two random orders. Both must deactivate the same Subscriptions and leave all
// active ones covered.
func TestCascadeProperties(t *testing.T) {
	rng := rand.New(rand.NewPCG(2026, 3))

	for range 300 {
		seed := rng.Uint64()
		one, other := randomCluster(t, seed), randomCluster(t, seed)
		removed := one.names()[rng.IntN(len(one.subs))]

		var ended [2]map[string]bool
		for i, c := range []*fakeCluster{one, other} {
			order := c.names()
			rng.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
			c.remove(removed)
			c.converge(t, order)

			ended[i] = map[string]bool{}
			for name, s := range c.subs {
				ended[i][name] = s.DeactivatedAt != nil
				if !s.Active() {
					continue
				}
				if v, err := requirementsCovered(c.input(s)); err != nil || !v.Passes() {
					t.Fatalf("%s is active without coverage: %v %v", name, v, err)
				}
			}
		}
		if diff := cmp.Diff(ended[0], ended[1]); diff != "" {
			t.Fatalf("deactivations depend on reconcile order (seed %d, deleted %s): -one +other:\n%s", seed, removed, diff)
		}
	}
}

func randomCluster(t *testing.T, seed uint64) *fakeCluster {
	t.Helper()
	rng := rand.New(rand.NewPCG(seed, 1))

	terms := map[string]Terms{}
	for i := range 4 {
		var o Terms
		for j := range i { // Keep the requirement graph acyclic.
			if rng.IntN(3) == 0 {
				o.Requires = append(o.Requires, key(fmt.Sprintf("offering-%d", j)))
			}
		}
		if rng.IntN(2) == 0 {
			o.OnParentDeactivate = new([]Policy{Orphan, Deactivate}[rng.IntN(2)])
		}
		terms[fmt.Sprintf("offering-%d", i)] = o
	}

	c := newFakeCluster(terms)
	c.apply("sub-0", "", "offering-0")
	for i := range 1 + rng.IntN(10) {
		c.apply(fmt.Sprintf("sub-%d", i+1), fmt.Sprintf("sub-%d", rng.IntN(i+1)), fmt.Sprintf("offering-%d", rng.IntN(4)))
	}
	c.converge(t, c.names())
	return c
}
