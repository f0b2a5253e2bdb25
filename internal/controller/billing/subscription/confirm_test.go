package subscription

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// These tests use fake clients, because a real informer cache cannot be made to lag
// on demand.

var (
	errDown = errors.New("the API server is unavailable")
	noon    = metav1.NewTime(time.Date(2026, time.March, 2, 12, 0, 0, 0, time.UTC))
	earlier = metav1.NewTime(noon.Add(-time.Hour))
)

// indexes registers the cache indexes with a fake client.
type indexes struct{ *fake.ClientBuilder }

func (i indexes) IndexField(_ context.Context, obj client.Object, field string, values client.IndexerFunc) error {
	i.WithIndex(obj, field, values)
	return nil
}

func newFakeClient(t *testing.T, broken interceptor.Funcs, objects ...client.Object) client.Client {
	t.Helper()
	b := fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(objects...).
		WithStatusSubresource(&v1alpha1.Subscription{}).WithInterceptorFuncs(broken)
	for _, add := range []func(context.Context, client.FieldIndexer) error{index.AddSubscriptions, index.AddOfferings} {
		if err := add(t.Context(), indexes{b}); err != nil {
			t.Fatal(err)
		}
	}
	return b.WithIndex(&v1alpha1.Subscription{}, index.SubscriptionsByOfferingName, offeringName).Build()
}

// offeringName implements a field selector that only the API server has.
func offeringName(o client.Object) []string {
	return []string{o.(*v1alpha1.Subscription).Spec.OfferingRef.Name}
}

// sub returns a Subscription in namespace "ns". An empty parent makes it a root.
func sub(name, parent, offering string, with ...func(*v1alpha1.Subscription)) *v1alpha1.Subscription {
	s := &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name, UID: types.UID("uid-" + name), Finalizers: []string{v1alpha1.SubscriptionFinalizer}},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: "ns", Name: offering}},
	}
	if parent != "" {
		s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: "ns", Name: parent}}
	}
	for _, f := range with {
		f(s)
	}
	return s
}

func isActive(s *v1alpha1.Subscription) {
	s.Status.ActivatedAt = &earlier
	s.Status.CompatibilityRoot = "uid-root"
	s.Report(v1alpha1.Ready("ActivationSucceeded", ""), v1alpha1.Active("ActivationSucceeded", ""))
}

func isDeactivated(s *v1alpha1.Subscription) { s.Status.DeactivatedAt = &earlier }

func offeringOf(name string, requires ...string) *v1alpha1.Offering {
	o := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name, UID: types.UID("uid-" + name)}}
	for _, r := range requires {
		if o.Spec.Compatibility == nil {
			o.Spec.Compatibility = &v1alpha1.Compatibility{}
		}
		o.Spec.Compatibility.RequiredOfferings = append(o.Spec.Compatibility.RequiredOfferings, v1alpha1.ObjectReference{Namespace: "ns", Name: r})
	}
	o.Status.Ready = metav1.ConditionTrue
	return o
}

// When the cache and the API server disagree, irreversible decisions follow the API
// server. They are postponed if it cannot be read.
//
// The disk Offering requires vm, so a disk Subscription needs a provider: an active
// vm Subscription under the same root.
func TestFinalDecisionUsesUncachedReads(t *testing.T) {
	type want struct {
		Ready       string
		Activated   bool
		Deactivated bool
		Err         error
	}

	root := sub("root", "", "basic", isActive)
	vm := sub("vm", "root", "vm", isActive)
	offerings := []client.Object{offeringOf("basic"), offeringOf("vm"), offeringOf("disk", "vm")}
	listsFail := interceptor.Funcs{List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
		return errDown
	}}
	readsFail := interceptor.Funcs{Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
		return errDown
	}}

	notServed := interceptor.Funcs{Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
		if key.Name != "root" {
			return c.Get(ctx, key, o, opts...)
		}
		subscriptions := schema.GroupResource{Group: "finops.stakater.com", Resource: "subscriptions"}
		return errors.Join(errDown, kerrors.NewGenericServerResponse(http.StatusNotFound, "get", subscriptions, key.Name, "404 page not found", 0, true))
	}}

	cases := map[string]struct {
		reason string
		self   *v1alpha1.Subscription
		cached []client.Object
		server []client.Object
		broken interceptor.Funcs // Injects API server errors.
		want   want
	}{
		"ParentNotInCacheYet": {
			reason: "A parent that is missing only from the cache causes no deactivation.",
			self:   sub("self", "root", "basic", isActive),
			server: []client.Object{root},
			want:   want{Ready: "ActivationSucceeded", Activated: true},
		},
		"ParentGone": {
			reason: "A parent that is missing from the API server causes a deactivation.",
			self:   sub("self", "root", "basic", isActive),
			want:   want{Ready: "ValidationSucceeded", Activated: true, Deactivated: true},
		},
		"ParentGoneUnconfirmed": {
			reason: "A failed read causes no deactivation.",
			self:   sub("self", "root", "basic", isActive),
			broken: readsFail,
			want:   want{Ready: "ValidationError", Activated: true, Err: errDown},
		},
		"ParentNotServed": {
			reason: "A 404 for an unknown path, for example from a proxy, does not prove that the parent is gone.",
			self:   sub("self", "root", "basic", isActive),
			broken: notServed,
			want:   want{Ready: "ValidationError", Activated: true, Err: errDown},
		},
		"ParentActiveOnlyInCache": {
			reason: "A parent that is active only in the cache allows no activation.",
			self:   sub("self", "root", "basic"),
			cached: []client.Object{root},
			server: []client.Object{sub("root", "", "basic", isActive, isDeactivated)},
			want:   want{Ready: "ParentSubscriptionDeactivated"},
		},
		"ProviderNotInCacheYet": {
			reason: "Lost coverage is confirmed by listing the family from the API server.",
			self:   sub("self", "root", "disk", isActive),
			cached: []client.Object{root},
			server: []client.Object{root, vm},
			want:   want{Ready: "ActivationSucceeded", Activated: true},
		},
		"ProviderGone": {
			reason: "Coverage is lost if the API server lists no provider.",
			self:   sub("self", "root", "disk", isActive),
			cached: []client.Object{root},
			server: []client.Object{root},
			want:   want{Ready: "ValidationSucceeded", Activated: true, Deactivated: true},
		},
		"ProviderGoneUnconfirmed": {
			reason: "A failed list causes no deactivation.",
			self:   sub("self", "root", "disk", isActive),
			cached: []client.Object{root},
			server: []client.Object{root},
			broken: listsFail,
			want:   want{Ready: "ValidationError", Activated: true, Err: errDown},
		},
		"ProviderActiveOnlyInCache": {
			reason: "A provider that is active only in the cache allows no activation.",
			self:   sub("self", "root", "disk"),
			cached: []client.Object{root, vm},
			server: []client.Object{root, sub("vm", "root", "vm", isActive, isDeactivated)},
			want:   want{Ready: "CompatibilityRequirementNotMet"},
		},
		"SecondProvider": {
			reason: "If the first provider has been removed, the next one is checked.",
			self:   sub("self", "root", "disk"),
			cached: []client.Object{root, vm, sub("vm-2", "root", "vm", isActive)},
			server: []client.Object{root, sub("vm-2", "root", "vm", isActive)},
			broken: listsFail, // An activation needs no list.
			want:   want{Ready: "ActivationSucceeded", Activated: true},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "ns"}}
			both := append([]client.Object{ns, tc.self}, offerings...)
			cached := newFakeClient(t, interceptor.Funcs{}, append(tc.cached, both...)...)
			server := newFakeClient(t, tc.broken, append(tc.server, both...)...)
			e := &external{connector: &connector{
				cached:      view{Reader: cached},
				live:        view{Reader: newCoalescingReader(server), live: true},
				tombstones:  &tombstones{load: (*mirror.Mirror)(nil).Tombstones},
				replaced:    newReplacedIndex(),
				familyLists: newFamilyListCache(server),
				targets:     targets{watches: &targetWatches{}},
				statuses:    reconciler.NewStatusWriter(cached),
				clock:       clocktesting.NewFakePassiveClock(noon.Time),
				record:      event.NewNopRecorder(),
				deduper:     newEventDeduper(),
			}}

			s := &v1alpha1.Subscription{}
			if err := cached.Get(t.Context(), client.ObjectKeyFromObject(tc.self), s); err != nil {
				t.Fatal(err)
			}
			_, err := e.Observe(t.Context(), s)

			stored := &v1alpha1.Subscription{}
			if err := cached.Get(t.Context(), client.ObjectKeyFromObject(tc.self), stored); err != nil {
				t.Fatal(err)
			}
			got := want{Activated: stored.Status.ActivatedAt != nil, Deactivated: stored.Status.DeactivatedAt != nil}
			for _, c := range stored.Status.Conditions {
				if c.Type == v1alpha1.TypeReady {
					got.Ready = c.Reason
				}
			}
			if errors.Is(err, errDown) {
				got.Err = errDown
			} else if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, got, cmp.Comparer(errors.Is)); diff != "" {
				t.Errorf("%s\nObserve(...): -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// A decision on a stale object stores nothing and emits no event. The next reconcile
// succeeds.
func TestConflict(t *testing.T) {
	self := sub("self", "", "basic")
	c := newFakeClient(t, interceptor.Funcs{}, self, offeringOf("basic"), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "ns"}})
	events := 0
	e := &external{connector: &connector{
		cached:     view{Reader: c},
		live:       view{Reader: c, live: true},
		tombstones: &tombstones{load: (*mirror.Mirror)(nil).Tombstones},
		replaced:   newReplacedIndex(),
		statuses:   reconciler.NewStatusWriter(c),
		targets:    targets{watches: &targetWatches{}},
		clock:      clocktesting.NewFakePassiveClock(noon.Time),
		record:     countingRecorder{&events},
		deduper:    newEventDeduper(),
	}}

	stale := &v1alpha1.Subscription{}
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(self), stale); err != nil {
		t.Fatal(err)
	}
	fresh := stale.DeepCopy()
	fresh.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: "ns"}}
	if err := c.Update(t.Context(), fresh); err != nil {
		t.Fatal(err)
	}

	if _, err := e.Observe(t.Context(), stale); !kerrors.IsConflict(err) {
		t.Errorf("Observe of a stale object: want a conflict, got %v", err)
	}
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(self), fresh); err != nil {
		t.Fatal(err)
	}
	if fresh.Status.ActivatedAt != nil || events > 0 {
		t.Errorf("stale object: activatedAt = %v with %d events, want neither", fresh.Status.ActivatedAt, events)
	}
	if _, err := e.Observe(t.Context(), fresh); err != nil || fresh.Status.ActivatedAt == nil {
		t.Errorf("second Observe() = %v with activatedAt %v, want an activation", err, fresh.Status.ActivatedAt)
	}
}

// The hour ends during a slow read. A charge run may have finalized it, so the
// deactivation must fall into the next hour.
func TestClockIsReadAfterSlowRequests(t *testing.T) {
	self := sub("self", "gone", "basic", isActive)
	objects := []client.Object{self, offeringOf("basic"), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "ns"}}}
	cached := newFakeClient(t, interceptor.Funcs{}, objects...)
	clk := clocktesting.NewFakePassiveClock(noon.Add(-time.Second))
	after := metav1.NewTime(noon.Add(3 * time.Second))
	slow := interceptor.Funcs{Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
		clk.SetTime(after.Time)
		return c.Get(ctx, key, o, opts...)
	}}
	e := &external{connector: &connector{
		cached:     view{Reader: cached},
		live:       view{Reader: newFakeClient(t, slow, objects...), live: true},
		tombstones: &tombstones{load: (*mirror.Mirror)(nil).Tombstones},
		replaced:   newReplacedIndex(),
		statuses:   reconciler.NewStatusWriter(cached),
		targets:    targets{watches: &targetWatches{}},
		clock:      clk,
		record:     event.NewNopRecorder(),
		deduper:    newEventDeduper(),
	}}

	s := &v1alpha1.Subscription{}
	if err := cached.Get(t.Context(), client.ObjectKeyFromObject(self), s); err != nil {
		t.Fatal(err)
	}
	if _, err := e.Observe(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	if at := s.Status.DeactivatedAt; at == nil || !at.Equal(&after) {
		t.Errorf("deactivatedAt = %v, want %v", at, after)
	}
}

// The hourly cost bucket bounds the deactivation time if the controller's clock is
// slow.
func TestChargedToUsesHourlyBucket(t *testing.T) {
	charged := metav1.NewTime(noon.Add(time.Hour))
	s := sub("self", "", "basic", isActive)
	s.Status.Costs = []v1alpha1.CostBucket{
		{Granularity: v1alpha1.CostGranularityDay, Start: earlier},
		{Granularity: v1alpha1.CostGranularityHour, Start: charged},
	}
	if got := objects.GateSubscription(s).ChargedTo; got == nil || !got.Equal(charged.Time) {
		t.Errorf("ChargedTo = %v, want %v", got, charged)
	}
}

// A countingRecorder counts events.
type countingRecorder struct{ n *int }

func (r countingRecorder) Event(runtime.Object, event.Event) { *r.n++ }

func (r countingRecorder) WithAnnotations(...string) event.Recorder { return r }
