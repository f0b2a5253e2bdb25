package subscription

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	xpevent "github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

var (
	orders    = flag.Int("orders", 10_000, "number of random simulations that TestAnyOrder runs")
	orderSeed = flag.Uint64("order-seed", 0, "if not 0, TestAnyOrder runs only the simulation with this seed")
)

// TestAnyOrder runs the controller's decision code and event handlers on random
// families (trees of Subscriptions). Creations, deletions, releases (finalizer
// removals) and reconciles interleave randomly, and the cache lags by any number of
// events. A naive reference implementation, the oracle, checks every write, and all
// Subscriptions whenever the queues are empty.
func TestAnyOrder(t *testing.T) {
	x, err := newIndexes()
	if err != nil {
		t.Fatal(err)
	}
	if *orderSeed != 0 {
		simulate(t, x, *orderSeed)
		return
	}
	base := rand.Uint64()
	for i := range uint64(*orders) {
		if simulate(t, x, base+i); t.Failed() {
			return
		}
	}
}

// A simulation holds one family in a fake API server and cache, with the pending
// events and reconciles.
type simulation struct {
	t    *testing.T
	seed uint64
	rng  *rand.Rand

	server, cache *snapshot
	oracle        oracle
	events        []change
	fanout        fanout
	controller    *connector
	queue         *randomQueue
	log           []string

	wrote     map[types.UID]int  // The resourceVersion of the controller's last write.
	uncovered map[types.UID]bool // Subscriptions that lacked coverage at some point while active.
	orphaned  map[types.UID]bool // Subscriptions that lost their parent at some point while active.
}

// A change is an event that the cache has not seen yet.
type change struct{ before, after *v1alpha1.Subscription }

// A randomQueue is a work queue from which the simulation takes items in random
// order.
type randomQueue struct {
	workqueue.TypedRateLimitingInterface[reconcile.Request]

	items []reconcile.Request
}

func (q *randomQueue) Add(r reconcile.Request) {
	if !slices.Contains(q.items, r) {
		q.items = append(q.items, r)
	}
}

// TestCascadeIsLinear counts the work after a deletion that ends a whole family.
func TestCascadeIsLinear(t *testing.T) {
	const members = 40
	x, err := newIndexes()
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range map[string]struct {
		deleted string
		parent  func(i int) string
	}{
		"Wide":        {"root", func(int) string { return "root" }},
		"Deep":        {"s-0", func(i int) string { return fmt.Sprint("s-", i-1) }},
		"Requirement": {"s-0", func(int) string { return "root" }},
	} {
		t.Run(name, func(t *testing.T) {
			sim := newSimulation(t, x, 1)
			sim.offer(offeringOf("suite"), offeringOf("node"), offeringOf("part", "node"))
			sim.create(memberOf("root", "", "suite"))
			sim.create(memberOf("s-0", "root", "node"))
			for i := 1; i <= members; i++ {
				sim.create(memberOf(fmt.Sprint("s-", i), tc.parent(i), "part"))
			}
			sim.drain()

			s := sim.server.subs[ref.Key{Namespace: "ns", Name: tc.deleted}]
			deleted := s.DeepCopy()
			deleted.DeletionTimestamp = &noon
			sim.write(s, deleted)
			before := sim.server.version
			reconciles := sim.drain()
			ended := 0
			for _, s := range sim.server.subs {
				if s.Status.DeactivatedAt != nil {
					ended++
				}
			}
			if writes := sim.server.version - before; ended <= members || writes != ended || reconciles > 3*ended {
				t.Errorf("%d Subscriptions ended with %d writes and %d reconciles, want more than %d with 1 and at most 3 each", ended, writes, reconciles, members)
			}
		})
	}
}

func memberOf(name, parent, offering string) *v1alpha1.Subscription {
	s := &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "ns", Name: name, UID: types.UID("uid-" + name), Finalizers: []string{v1alpha1.SubscriptionFinalizer},
			CreationTimestamp: metav1.Time{Time: noon.Add(-time.Hour)},
		},
		Spec: v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: "ns", Name: offering}},
	}
	if parent != "" {
		s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: "ns", Name: parent}}
	}
	return s
}

// drain reconciles in the order of the queue, with a current cache, and returns the number of reconciles.
func (sim *simulation) drain() (reconciles int) {
	for ; !sim.t.Failed(); reconciles++ {
		for len(sim.events) > 0 {
			sim.deliver()
		}
		if len(sim.queue.items) == 0 {
			break
		}
		r := sim.queue.items[0]
		sim.queue.items = sim.queue.items[1:]
		sim.reconcile(r)
	}
	sim.checkConverged()
	return reconciles
}

func simulate(t *testing.T, x *fieldIndexes, seed uint64) {
	t.Helper()
	sim := newSimulation(t, x, seed)
	offerings, plan := randomPlan(sim.rng)
	sim.offer(offerings...)
	sim.run(plan)
}

func newSimulation(t *testing.T, x *fieldIndexes, seed uint64) *simulation {
	server, cache := newSnapshot(x), newSnapshot(x)
	sim := &simulation{
		t: t, seed: seed, rng: rand.New(rand.NewPCG(seed, 40)), server: server, cache: cache,
		oracle: oracle{server: server, removed: map[ref.Key]ref.Key{}}, queue: &randomQueue{},
		wrote: map[types.UID]int{}, uncovered: map[types.UID]bool{}, orphaned: map[types.UID]bool{},
	}
	sim.fanout = fanout{cache: cache, familyLists: newFamilyListCache(server), replaced: newReplacedIndex(), targets: &targetWatches{}}
	sim.fanout.tombstones = &tombstones{load: (*mirror.Mirror)(nil).Tombstones, hasChildren: sim.fanout.hasChildren, forget: (*mirror.Mirror)(nil).ForgetSubscription}
	sim.controller = &connector{
		cached: view{Reader: cache}, live: view{Reader: newCoalescingReader(server), live: true}, targets: targets{watches: sim.fanout.targets},
		tombstones: sim.fanout.tombstones, replaced: sim.fanout.replaced, familyLists: sim.fanout.familyLists,
		clock: clocktesting.NewFakePassiveClock(noon.Time), record: xpevent.NewNopRecorder(), deduper: newEventDeduper(),
	}
	return sim
}

// offer adds ready Offerings.
func (sim *simulation) offer(offerings ...*v1alpha1.Offering) {
	for _, o := range offerings {
		o.Status.Ready = "True"
		sim.server.offerings[ref.Key{Namespace: o.Namespace, Name: o.Name}] = o
		sim.cache.offerings[ref.Key{Namespace: o.Namespace, Name: o.Name}] = o
	}
}

// run performs random steps until the plan is done and the family has converged.
func (sim *simulation) run(plan []*v1alpha1.Subscription) {
	left := 2 + sim.rng.IntN(6) // Deletions and removals.
	for step := 0; !sim.t.Failed(); step++ {
		if step > 5_000 {
			sim.failf("the simulation does not converge")
			return
		}
		if len(sim.events) == 0 && len(sim.queue.items) == 0 {
			sim.checkConverged()
			if len(plan) == 0 && (left == 0 || len(sim.server.subs) == 0) {
				return
			}
		}
		switch n := sim.rng.IntN(10); {
		case n < 2 && len(plan) > 0:
			sim.create(plan[0])
			plan = plan[1:]
		case n < 3 && left > 0 && len(sim.server.subs) > 0:
			left--
			sim.deleteOrRelease()
		case n < 7 && len(sim.events) > 0:
			sim.deliver()
		case len(sim.queue.items) > 0:
			i := sim.rng.IntN(len(sim.queue.items))
			r := sim.queue.items[i]
			sim.queue.items = slices.Delete(sim.queue.items, i, i+1)
			sim.reconcile(r)
		}
	}
}

func (sim *simulation) failf(format string, args ...any) {
	sim.t.Helper()
	from := max(0, len(sim.log)-60)
	sim.t.Errorf("-order-seed=%d: %s\n%s", sim.seed, fmt.Sprintf(format, args...), join(sim.log[from:]))
}

func join(lines []string) (text string) {
	for _, line := range lines {
		text += "  " + line + "\n"
	}
	return text
}

func (sim *simulation) logf(format string, args ...any) {
	sim.log = append(sim.log, fmt.Sprintf(format, args...))
}

// write applies a change to the API server and queues its watch event. A nil after
// removes the object.
func (sim *simulation) write(before, after *v1alpha1.Subscription) {
	sim.server.version++
	if after == nil {
		gone := before.DeepCopy()
		gone.ResourceVersion = strconv.Itoa(sim.server.version) // A delete event carries a new resourceVersion.
		before = gone
		delete(sim.server.subs, keyOf(before))
		delete(sim.oracle.removed, keyOf(before))
		if before.Spec.Parent != nil {
			sim.oracle.removed[keyOf(before)] = key(before.Spec.Parent.SubscriptionRef)
		}
	} else {
		after.ResourceVersion = strconv.Itoa(sim.server.version)
		sim.server.subs[keyOf(after)] = after
	}
	sim.events = append(sim.events, change{before, after})

	for _, s := range sim.server.subs {
		if s.Status.ActivatedAt == nil || s.Status.DeactivatedAt != nil {
			continue
		}
		if s.Status.CompatibilityRoot != "" && sim.oracle.firstUncovered(s, s.Status.CompatibilityRoot) != "" {
			sim.uncovered[s.UID] = true
		}
		if s.Spec.Parent != nil {
			if p := sim.server.subs[key(s.Spec.Parent.SubscriptionRef)]; p == nil || p.Status.DeactivatedAt != nil {
				sim.orphaned[s.UID] = true
			}
		}
	}
}

func (sim *simulation) create(s *v1alpha1.Subscription) {
	if _, exists := sim.server.subs[keyOf(s)]; exists {
		return // The name is still in use.
	}
	parent := ""
	if s.Spec.Parent != nil {
		parent = s.Spec.Parent.SubscriptionRef.Name
	}
	sim.logf("create %s under %q, bound to %s, which requires %v, %v", s.Name, parent, s.Spec.OfferingRef.Name, sim.oracle.required(s), s.Spec.Lifecycle)
	sim.write(nil, s.DeepCopy())
}

// deleteOrRelease deletes a random Subscription, or releases it if it is already
// deleted.
func (sim *simulation) deleteOrRelease() {
	all := slices.SortedFunc(keys(sim.server.subs), ref.Compare)
	s := sim.server.subs[all[sim.rng.IntN(len(all))]]
	if s.DeletionTimestamp == nil {
		sim.logf("delete %s", s.Name)
		deleted := s.DeepCopy()
		deleted.DeletionTimestamp = &noon
		sim.write(s, deleted)
		return
	}
	sim.logf("release %s", s.Name)
	sim.write(s, nil)
}

// deliver applies the oldest pending event to the cache and calls the handlers.
func (sim *simulation) deliver() {
	c := sim.events[0]
	sim.events = sim.events[1:]

	ctx, handler := sim.t.Context(), sim.fanout.familyHandler()
	switch {
	case c.before == nil:
		sim.cache.subs[keyOf(c.after)] = c.after
		handler.Create(ctx, event.CreateEvent{Object: c.after}, sim.queue)
		sim.queue.Add(request(keyOf(c.after)))
	case c.after == nil:
		delete(sim.cache.subs, keyOf(c.before))
		handler.Delete(ctx, event.DeleteEvent{Object: c.before}, sim.queue)
		sim.queue.Add(request(keyOf(c.before)))
	default:
		sim.cache.subs[keyOf(c.after)] = c.after
		handler.Update(ctx, event.UpdateEvent{ObjectOld: c.before, ObjectNew: c.after}, sim.queue)
		if (c.before.DeletionTimestamp == nil) != (c.after.DeletionTimestamp == nil) {
			sim.queue.Add(request(keyOf(c.after)))
		}
	}
}

// reconcile imitates Observe: it decides from the cache, confirms with the API
// server, and writes with optimistic locking.
func (sim *simulation) reconcile(r reconcile.Request) {
	cached, ok := sim.cache.subs[ref.Key{Namespace: r.Namespace, Name: r.Name}]
	if !ok {
		return
	}
	if wrote, err := strconv.Atoi(cached.ResourceVersion); err != nil || wrote < sim.wrote[cached.UID] {
		sim.queue.Add(r) // Like the real status writer, wait until the cache has the last write.
		return
	}
	s := cached.DeepCopy()
	e := &external{connector: sim.controller}
	d := gate.Decide(e.gather(sim.t.Context(), s, e.cached))
	if d.Irreversible() {
		d = gate.Decide(e.gather(sim.t.Context(), s, e.live))
	}
	applyDecision(s, d)
	if equality.Semantic.DeepEqual(cached.Status, s.Status) {
		return
	}
	current := sim.server.subs[keyOf(s)]
	if current == nil || current.UID != s.UID || current.ResourceVersion != s.ResourceVersion {
		sim.queue.Add(r) // A conflict.
		return
	}
	sim.logf("%s: %s -> %s", s.Name, reportedState(cached), reportedState(s))
	sim.checkWrite(current, s)
	sim.write(current, s)
	sim.wrote[s.UID] = sim.server.version
}

// checkWrite verifies irreversible status changes against the oracle.
func (sim *simulation) checkWrite(before, after *v1alpha1.Subscription) {
	switch {
	case before.Status.ActivatedAt == nil && after.Status.ActivatedAt != nil:
		if want := sim.oracle.wantState(before); want != reportedState(after) {
			sim.failf("%s was activated, want %s", after.Name, want)
		}
	case before.Status.DeactivatedAt == nil && after.Status.DeactivatedAt != nil && after.DeletionTimestamp == nil:
		allowed := reportedState(after) == "ended/"+v1alpha1.ReasonParentDeactivated && sim.orphaned[after.UID] ||
			reportedState(after) == "ended/"+v1alpha1.ReasonCompatibilityRequirementNotMet && sim.uncovered[after.UID]
		if !allowed {
			sim.failf("%s is %s without a cause", after.Name, reportedState(after))
		}
	case before.Status.DeactivatedAt != nil && after.Status.DeactivatedAt == nil,
		before.Status.ActivatedAt != nil && after.Status.ActivatedAt == nil:
		sim.failf("%s lost a write-once timestamp", after.Name)
	}
	if root := before.Status.CompatibilityRoot; root == "" && after.Status.CompatibilityRoot != "" && after.Status.CompatibilityRoot != sim.oracle.root(before) {
		sim.failf("%s has root %s, not %s", after.Name, after.Status.CompatibilityRoot, sim.oracle.root(before))
	}
}

// checkConverged compares every Subscription with the oracle.
func (sim *simulation) checkConverged() {
	for _, s := range sim.server.subs {
		switch {
		case s.DeletionTimestamp != nil:
			if s.Status.DeactivatedAt == nil {
				sim.failf("%s was deleted but not deactivated", s.Name)
			}
		case s.Status.DeactivatedAt == nil:
			if want := sim.oracle.wantState(s); want != reportedState(s) {
				sim.failf("%s converged to %s, want %s", s.Name, reportedState(s), want)
			}
		}
	}
}

// randomPlan returns Offerings and a shuffled family to create, which may have
// cycles and missing parents. Some members appear twice, to reuse their names.
func randomPlan(rng *rand.Rand) ([]*v1alpha1.Offering, []*v1alpha1.Subscription) {
	offerings := make([]*v1alpha1.Offering, 0, 3)
	for i := range 3 {
		var requires []string
		for j := range 3 {
			if rng.IntN(4) == 0 {
				requires = append(requires, fmt.Sprintf("o-%d", j))
			}
		}
		offerings = append(offerings, offeringOf(fmt.Sprintf("o-%d", i), requires...))
	}
	n := 2 + rng.IntN(6)
	plan := make([]*v1alpha1.Subscription, 0, 2*n)
	for i := range n {
		parent := ""
		switch {
		case i > 0 && rng.IntN(12) == 0:
			parent = fmt.Sprintf("s-%d", rng.IntN(n+1)) // May be a self-reference, a cycle or a missing parent.
		case i > 0:
			parent = fmt.Sprintf("s-%d", rng.IntN(i))
		}
		plan = append(plan, &v1alpha1.Subscription{
			ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: fmt.Sprintf("s-%d", i), Finalizers: []string{v1alpha1.SubscriptionFinalizer}},
			Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: "ns", Name: fmt.Sprintf("o-%d", rng.IntN(3))}},
		})
		s := plan[len(plan)-1]
		if parent != "" {
			s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: "ns", Name: parent}}
		}
		if rng.IntN(3) == 0 {
			s.Spec.Lifecycle = &v1alpha1.SubscriptionLifecycle{OnParentDeactivate: v1alpha1.ParentDeactivateActionOrphan}
		}
	}
	rng.Shuffle(len(plan), func(i, j int) { plan[i], plan[j] = plan[j], plan[i] })
	for _, s := range plan[:n] {
		if rng.IntN(4) == 0 {
			plan = append(plan, s.DeepCopy())
		}
	}
	for i, s := range plan {
		s.UID = types.UID("uid-" + s.Name + "-" + strconv.Itoa(i))
		s.CreationTimestamp = metav1.Time{Time: noon.Add(-time.Hour)}
	}
	return offerings, plan
}
