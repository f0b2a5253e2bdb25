package profile

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
)

// fixture reconciles the Profile "fleet" step by step. It selects the Targets "first", in
// the wave "canary", and "second". The kuttl suite "releases" covers the watches.
type fixture struct {
	*Reconciler

	t       *testing.T
	now     *clocktesting.FakeClock
	profile *v1alpha1.Profile
	release *v1alpha1.Release
	root    *v1alpha1.ComponentVersion
	grant   *v1alpha1.ReferenceGrant
}

func newTarget(name string) *v1alpha1.Target {
	return &v1alpha1.Target{ObjectMeta: metav1.ObjectMeta{Namespace: "clusters", Name: name, Labels: map[string]string{"name": name}}}
}

func selecting(name string) metav1.LabelSelector {
	return metav1.LabelSelector{MatchLabels: map[string]string{"name": name}}
}

// newFixture returns a Profile whose Targets run v1, with a soak time of 10 minutes.
func newFixture(t *testing.T, mode v1alpha1.HealthGateMode) *fixture {
	t.Helper()
	f := &fixture{
		t: t, now: clocktesting.NewFakeClock(time.Unix(1e9, 0)),
		release: &v1alpha1.Release{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "app"}},
		profile: &v1alpha1.Profile{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "fleet", UID: "1"}, Spec: v1alpha1.ProfileSpec{
			ReleaseRef: v1alpha1.LocalObjectReference{Name: "app"},
			Waves:      []v1alpha1.Wave{{Name: "canary", TargetSelector: selecting("first")}},
			HealthGate: &v1alpha1.HealthGate{Mode: mode, Soak: &metav1.Duration{Duration: 10 * time.Minute}},
		}},
		grant: &v1alpha1.ReferenceGrant{ObjectMeta: metav1.ObjectMeta{Namespace: "clusters", Name: "profiles"}, Spec: v1alpha1.ReferenceGrantSpec{
			From: []v1alpha1.ReferenceGrantFrom{{Group: v1alpha1.Group, Kind: "Profile", Namespace: "ns"}},
			To:   []v1alpha1.ReferenceGrantTo{{Group: v1alpha1.Group, Kind: "Target"}},
		}},
	}
	ungranted := newTarget("ungranted")
	ungranted.Namespace = "other"
	c := fake.NewClientBuilder().WithScheme(catalogapitest.Scheme()).WithStatusSubresource(f.profile).
		WithIndex(&v1alpha1.ReleaseBinding{}, indexProfile, owningProfile).
		WithObjects(f.profile, f.release, f.grant, newTarget("first"), newTarget("second"), ungranted).Build()
	f.Reconciler = &Reconciler{client: c, clock: f.now, statuses: reconciler.NewStatusWriter(c), events: event.NewNopRecorder()}
	f.upgrade("v1")
	f.expectHeld("") // A first installation is not gated.
	f.publish("first")
	f.publish("second")
	f.expectHeld("")
	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// upgrade moves the Release to a new version. All versions have the same lock digest.
func (f *fixture) upgrade(version string) {
	f.root = &v1alpha1.ComponentVersion{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: version}}
	f.root.Spec.Lock = &v1alpha1.ComponentLock{Revision: 1, Digest: emptyLock}
	f.root.Status.LockDigest = emptyLock
	catalogapitest.Create(f.t, f.client, f.root)
	catalogapitest.Update(f.t, f.client, f.release, func() { f.release.Spec.ComponentVersionRef.Name = version })
}

// emptyLock is the SHA-256 digest of "[]".
const emptyLock = "sha256:4f53cda18c2baa0c0354bb5f9a3ecbe5ed12ab4d8e11ba873c2f11161202b945"

func (f *fixture) publish(name string) {
	target := newTarget(name)
	catalogapitest.Update(f.t, f.client, target, func() {
		target.Status.Index = &v1alpha1.TargetIndex{Digest: f.root.Name, Releases: []v1alpha1.PublishedRelease{{
			Ref: v1alpha1.ObjectReference{Namespace: "ns", Name: "app"}, ComponentVersionRef: v1alpha1.ObjectReference{Namespace: "ns", Name: f.root.Name},
			LockDigest: emptyLock, Since: metav1.NewTime(f.now.Now()),
		}}}
	})
}

func (f *fixture) edit(change func(*v1alpha1.Profile)) {
	catalogapitest.Update(f.t, f.client, f.profile, func() { change(f.profile) })
}

// step reconciles twice, checks that the second time changes nothing, and returns the
// requeue delay.
func (f *fixture) step() (after time.Duration) {
	f.t.Helper()
	key := client.ObjectKeyFromObject(f.profile)
	for i := range 2 {
		before := f.profile.ResourceVersion
		result, err := f.Reconcile(f.t.Context(), reconcile.Request{NamespacedName: key})
		f.must(errors.Join(err, f.client.Get(f.t.Context(), key, f.profile)))
		if after = result.RequeueAfter; i == 1 && f.profile.ResourceVersion != before {
			f.t.Error("an up-to-date Profile was written")
		}
	}
	return after
}

func (f *fixture) bindings() []v1alpha1.ReleaseBinding {
	var list v1alpha1.ReleaseBindingList
	f.must(f.client.List(f.t.Context(), &list))
	return list.Items
}

// held returns the names of the Targets that may not be updated.
func (f *fixture) held() string {
	var names []string
	for _, b := range f.bindings() {
		target := newTarget(b.Spec.TargetRef.Name)
		f.must(f.client.Get(f.t.Context(), client.ObjectKeyFromObject(target), target))
		held, _, err := rollout.Held(f.t.Context(), f.client, &b, target, f.release, f.root)
		if f.must(err); held {
			names = append(names, target.Name)
		}
	}
	return strings.Join(names, " ")
}

func (f *fixture) expectHeld(want string) {
	f.t.Helper()
	if f.step(); f.held() != want {
		f.t.Fatalf("held %q, want %q; status %+v", f.held(), want, f.profile.Status)
	}
}

func TestTimerAndPause(t *testing.T) {
	f := newFixture(t, v1alpha1.HealthGateTimer)
	f.now.Step(time.Hour)
	f.step()
	if f.upgrade("v2"); f.held() != "first second" {
		t.Error("the status of the previous rollout opens a wave")
	}
	f.expectHeld("second")
	f.publish("first")
	f.expectHeld("second")
	if after := f.step(); after != 10*time.Minute {
		t.Errorf("requeue after %s, want the soak time", after)
	}
	f.now.Step(10 * time.Minute)
	f.expectHeld("")
	f.edit(func(p *v1alpha1.Profile) { p.Spec.Paused = true })
	f.expectHeld("second")
	catalogapitest.WaitCondition(t, f.client, f.profile, "RolloutComplete", "False", "Paused")
	f.edit(func(p *v1alpha1.Profile) { p.Spec.Paused = false })
	f.expectHeld("")
	f.upgrade("v3")
	f.expectHeld("second")
}

func TestPromotionIsUsedOnce(t *testing.T) {
	f := newFixture(t, v1alpha1.HealthGateManual)
	for _, version := range []string{"v2", "v3"} {
		f.upgrade(version)
		f.expectHeld("second")
		f.publish("first")
		f.expectHeld("second")
		f.edit(func(p *v1alpha1.Profile) {
			p.Annotations = map[string]string{v1alpha1.AnnotationPromoteWave: "remaining@" + emptyLock}
		})
		f.expectHeld("")
		f.publish("second")
	}
}

func TestReportedHealthSoaks(t *testing.T) {
	f := newFixture(t, v1alpha1.HealthGateReported)
	f.upgrade("v2")
	f.publish("first")
	f.now.Step(time.Hour)
	catalogapitest.Create(t, f.client, &v1alpha1.TargetReport{ObjectMeta: newTarget("first").ObjectMeta, Spec: v1alpha1.TargetReportSpec{
		TargetRef: v1alpha1.LocalObjectReference{Name: "first"}, AppliedIndexDigest: "v2", Healthy: true, LastReportTime: metav1.NewTime(f.now.Now()),
	}})
	f.expectHeld("second")
	f.now.Step(10 * time.Minute)
	f.expectHeld("")
	f.now.Step(5 * time.Minute) // The report expires.
	f.expectHeld("second")
}

func TestBindings(t *testing.T) {
	const both = "first:canary second:remaining"
	for name, c := range map[string]struct {
		change             func(*fixture)
		want, reason, held string
	}{
		"unchanged":        {func(*fixture) {}, both, "Pending", "second"},
		"narrowed":         {func(f *fixture) { f.profile.Spec.TargetSelector = selecting("second") }, "second:remaining", "Pending", ""},
		"no match":         {func(f *fixture) { f.profile.Spec.TargetSelector = selecting("none") }, "", "NoMatch", ""},
		"renamed wave":     {func(f *fixture) { f.profile.Spec.Waves[0].Name = "remaining" }, "first:remaining second:remaining-2", "Pending", "second"},
		"invalid selector": {func(f *fixture) { f.profile.Spec.TargetSelector = selecting("a b") }, both, "InvalidSelector", "first second"},
		"invalid wave":     {func(f *fixture) { f.profile.Spec.Waves[0].TargetSelector = selecting("a b") }, both, "InvalidSelector", "first second"},
		"unknown Release":  {func(f *fixture) { f.profile.Spec.ReleaseRef.Name = "typo" }, both, "ReleaseNotFound", "first second"},
		"wrong layer":      {func(f *fixture) { f.profile.Spec.Layer = v1alpha1.ComponentLayerInfrastructure }, both, "LayerMismatch", "first second"},
		"grant withdrawn":  {func(f *fixture) { f.must(f.client.Delete(t.Context(), f.grant)) }, both, "NoMatch", "first second"},
		"orphaned binding": {func(f *fixture) {
			b := &f.bindings()[1]
			catalogapitest.Update(t, f.client, b, func() { b.OwnerReferences = nil })
		}, both, "Pending", "second"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t, v1alpha1.HealthGateNone)
			f.edit(func(*v1alpha1.Profile) { c.change(f) })
			f.upgrade("v2")
			f.expectHeld(c.held)
			var got []string
			for _, b := range f.bindings() {
				got = append(got, b.Spec.TargetRef.Name+":"+b.Labels[v1alpha1.LabelWave])
			}
			if ready := meta.FindStatusCondition(f.profile.Status.Conditions, "Ready"); strings.Join(got, " ") != c.want || ready.Reason != c.reason {
				t.Errorf("got bindings %v and %+v", got, ready)
			}
		})
	}
}
