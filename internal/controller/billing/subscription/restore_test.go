package subscription_test

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/kube"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// These tests recreate Subscriptions with new uids, as a Velero restore does. Each
// must continue the record (the database rows) of its original. It stays in the
// state restoreIncomplete, for up to 24 hours, while an object that it depends on is
// missing.
var restoreIncomplete = state{Ready: "False/RestoreIncomplete", Active: billed.Active, Activated: true, Synced: synced}

func unsynced(l state) state { l.Synced = "False/ReconcileError"; return l }

func byVelero(s *v1alpha1.Subscription) {
	s.Labels = map[string]string{"velero.io/restore-name": "nightly"}
}

// lose removes the objects without a recorded deactivation, and returns their
// backups. Pass dependents first.
func (r *fixture) lose(all ...*v1alpha1.Subscription) map[string]*v1alpha1.Subscription {
	r.t.Helper()
	backup := map[string]*v1alpha1.Subscription{}
	for _, s := range all {
		r.awaitState(s, billed)
		apitest.Eventually(r.t, "the recorded activation of "+s.Name, func(ctx context.Context) error {
			return r.pool.QueryRow(ctx, "SELECT FROM subscriptions WHERE name = $1 AND activated_at IS NOT NULL", s.Name).Scan()
		})
		backup[s.Name] = s.DeepCopy()
	}
	for _, s := range all {
		// Once it is paused, no late reconcile can record the deletion.
		r.setPaused(s, "true")
		paused := billed
		paused.Synced = "False/ReconcilePaused"
		r.awaitState(s, paused)
		r.forceDelete(s)
	}
	r.clock.SetTime(r.clock.Now().Add(3 * time.Hour))
	return backup
}

func (r *fixture) setPaused(s *v1alpha1.Subscription, value string) {
	r.t.Helper()
	patch := `{"metadata":{"annotations":{"crossplane.io/paused":"` + value + `"}}}`
	if err := r.Patch(r.t.Context(), s, client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
		r.t.Fatal(err)
	}
}

func (r *fixture) forceDelete(o client.Object) {
	r.t.Helper()
	if err := r.Delete(r.t.Context(), o); err != nil {
		r.t.Fatal(err)
	}
	err := r.Patch(r.t.Context(), o, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`)))
	if client.IgnoreNotFound(err) != nil {
		r.t.Fatal(err)
	}
}

// restore creates an object from its backup, without the status.
func (r *fixture) restore(backup *v1alpha1.Subscription, with ...func(*v1alpha1.Subscription)) *v1alpha1.Subscription {
	r.t.Helper()
	return r.subscribe(backup.Name, "", "", append(with, func(s *v1alpha1.Subscription) {
		s.Spec, s.Finalizers = *backup.Spec.DeepCopy(), []string{v1alpha1.SubscriptionFinalizer}
	})...)
}

// restoreStatus replaces the status and retries on conflict, as Velero does.
func (r *fixture) restoreStatus(s, backup *v1alpha1.Subscription) {
	r.t.Helper()
	if err := kube.RetryOnConflict(func() error {
		if err := r.Get(r.t.Context(), client.ObjectKeyFromObject(s), s); err != nil {
			return err
		}
		s.Status = *backup.Status.DeepCopy()
		return r.Status().Update(r.t.Context(), s)
	}); err != nil {
		r.t.Fatal(err)
	}
}

func (r *fixture) wantRestoreEvent(s, original *v1alpha1.Subscription, reason string) {
	r.t.Helper()
	var text string
	apitest.Eventually(r.t, reason+" on "+s.Name, func(ctx context.Context) (err error) {
		text, err = r.eventOf(ctx, s, reason)
		return err
	})
	if !strings.Contains(text, string(original.UID)) {
		r.t.Errorf("event %q does not name the original uid %s", text, original.UID)
	}
	for _, version := range r.rows(r.t.Context(), s) {
		if version.Active {
			r.t.Errorf("%s is recorded as activated under its new uid", s.Name)
		}
	}
}

// wantContinued checks that s is billed as the original, without a new activation.
func (r *fixture) wantContinued(s, original *v1alpha1.Subscription) {
	r.t.Helper()
	r.awaitState(s, billed)
	r.wantRestoreEvent(s, original, "Restored")
	if !s.Status.ActivatedAt.Equal(original.Status.ActivatedAt) || s.Status.CompatibilityRoot != original.Status.CompatibilityRoot {
		r.t.Errorf("%s has status %+v, want the activation and root of %+v", s.Name, s.Status, original.Status)
	}
	if n := r.events(s)["Activated"]; n != 0 {
		r.t.Errorf("%s has %d Activated events, want none", s.Name, n)
	}
}

// lostFamily returns the backup of a root and its children vm and disk. The disk
// requires the vm.
func (r *fixture) lostFamily() map[string]*v1alpha1.Subscription {
	r.t.Helper()
	r.createOffering("basic")
	r.createOffering("vm")
	r.createOffering("disk", r.requiring("vm"))
	return r.lose(r.subscribe("disk", "root", "disk"), r.subscribe("vm", "root", "vm"), r.subscribe("root", "", "basic"))
}

func TestRestoreInEveryOrder(t *testing.T) {
	for name, withStatus := range map[string]bool{"WithStatus": true, "WithoutStatus": false} {
		t.Run(name, func(t *testing.T) {
			r := start(t)
			backup := r.lostFamily()
			now := map[string]*v1alpha1.Subscription{}
			for i, order := range []string{"disk vm root", "disk root vm", "vm disk root", "vm root disk", "root disk vm", "root vm disk"} {
				if i > 0 {
					r.lose(now["disk"], now["vm"], now["root"])
				}
				for name := range strings.FieldsSeq(order) {
					now[name] = r.restore(backup[name])
					if withStatus {
						r.restoreStatus(now[name], backup[name])
					}
					r.wantRestoreEvent(now[name], backup[name], "Restored")
				}
				for name, s := range now {
					r.wantContinued(s, backup[name])
				}
			}

			r.awaitReconciles(30)
			statements := r.count.Count()
			r.writes.Take()
			r.awaitReconciles(30)
			if n, writes := r.count.Count()-statements, r.takeWrites(now["disk"]); n != 0 || len(writes) != 0 {
				t.Errorf("resyncs cost %d statements and the writes %v", n, writes)
			}

			// The restore is complete, so losing the required vm deactivates the disk at once.
			r.forceDelete(now["vm"])
			r.awaitState(now["disk"], deactivated("CompatibilityRequirementNotMet"))
			r.awaitRecordedEnd(backup["disk"])
		})
	}
}

func (r *fixture) awaitRecordedEnd(s *v1alpha1.Subscription) {
	r.t.Helper()
	apitest.Eventually(r.t, "the recorded deactivation of "+s.Name, func(ctx context.Context) error {
		return r.pool.QueryRow(ctx, "SELECT FROM subscriptions WHERE uid::text = $1 AND deactivated_at IS NOT NULL", string(s.UID)).Scan()
	})
}

func TestRestoreWaitsForTarget(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	create := func(name string) client.Object {
		o := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: r.ns, Name: name}}
		if err := r.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		return o
	}
	targets := []client.Object{create("late"), create("never")}
	backup := r.lose(
		r.subscribe("late", "", "basic", target("v1", "ConfigMap", r.ns, "late")),
		r.subscribe("never", "", "basic", target("v1", "ConfigMap", r.ns, "never")))
	for _, o := range targets {
		r.forceDelete(o)
	}
	late, never := r.restore(backup["late"]), r.restore(backup["never"])
	r.awaitState(late, restoreIncomplete)
	r.awaitState(never, restoreIncomplete)

	r.clock.SetTime(r.clock.Now().Add(24*time.Hour - time.Second))
	r.awaitReconciles(10)
	create("late")
	r.wantContinued(late, backup["late"])
	r.awaitState(never, restoreIncomplete)
	r.clock.SetTime(r.clock.Now().Add(time.Second))
	r.awaitState(never, deactivated("TargetNotFound"))
}

func TestRestoreEndsWithDeletedParent(t *testing.T) {
	r := start(t)
	backup := r.lostFamily()
	root, disk := r.restore(backup["root"]), r.restore(backup["disk"])
	r.awaitState(disk, restoreIncomplete)
	if err := r.Delete(t.Context(), root); err != nil {
		t.Fatal(err)
	}
	r.awaitState(disk, deactivated("ParentDeactivated"))
}

func TestRestoreKeepsRecordedTerms(t *testing.T) {
	r := start(t)
	originalOffering := r.createOffering("basic", fee)
	backup := r.lose(r.subscribe("web", "", "basic"))["web"]
	r.forceDelete(originalOffering)
	s := r.restore(backup)
	r.awaitState(s, restoreIncomplete)
	r.createOffering("basic")
	r.wantContinued(s, backup)
	r.awaitMessage(s, v1alpha1.TypeReady, "offering was replaced; recorded terms apply")
}

func TestRestoreAfterEnd(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	s := r.subscribe("web", "", "basic")
	r.awaitState(s, billed)
	backup := s.DeepCopy()
	end := noon.Add(time.Hour)
	r.clock.SetTime(end)
	if err := r.Delete(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	r.awaitRecordedEnd(s)
	if _, err := postgres.MarkSubscriptionsDeleted(t.Context(), r.pool, "default", end, string(s.UID)); err != nil {
		t.Fatal(err)
	}
	r.removeWithoutFinalizer(s)
	r.clock.SetTime(end.Add(time.Hour))

	s = r.restore(backup, byVelero)
	r.awaitReconciles(2) // The controller sees the object before its status.
	r.restoreStatus(s, backup)
	r.awaitState(s, deactivated("EndRecorded"))
	r.wantRestoreEvent(s, backup, "RestoredAfterEnd")
	if !s.Status.DeactivatedAt.Time.Equal(end) {
		t.Errorf("deactivated at %v, want %v", s.Status.DeactivatedAt, end)
	}

	r.forceDelete(s)
	s = r.subscribe("web", "", "basic")
	r.awaitState(s, billed)
	if !s.Status.ActivatedAt.Time.Equal(end.Add(time.Hour)) || s.Status.CompatibilityRoot != string(s.UID) {
		t.Errorf("a recreated Subscription is not new: %+v", s.Status)
	}
}

func TestRestoreDuringDatabaseOutage(t *testing.T) {
	t.Run("WithStatus", func(t *testing.T) {
		r := start(t)
		backup := r.lostFamily()
		for i := range backup["disk"].Status.Conditions { // A real backup is more than a second old.
			c := &backup["disk"].Status.Conditions[i]
			c.LastTransitionTime.Time = c.LastTransitionTime.Add(-time.Hour)
		}
		r.source.setError(errUnavailable)
		disk := r.restore(backup["disk"])
		r.restoreStatus(disk, backup["disk"])
		r.awaitState(disk, unsynced(restoreIncomplete))
		r.source.setError(nil)
		r.restore(backup["root"])
		r.restore(backup["vm"])
		r.wantContinued(disk, backup["disk"])
	})

	t.Run("WithoutStatusByVelero", func(t *testing.T) {
		r := start(t)
		backup := r.lostFamily()
		r.source.setError(errUnavailable)
		root := r.restore(backup["root"], byVelero)
		r.awaitState(root, unsynced(state{}))
		r.source.setError(nil)
		r.wantContinued(root, backup["root"])
	})

	// Nothing marks root and vm as restored, so they get a new root. The disk gets the
	// recorded one and must stay covered.
	t.Run("WithoutStatusOrLabel", func(t *testing.T) {
		r := start(t)
		backup := r.lostFamily()
		r.source.setError(errUnavailable)
		root, vm := r.restore(backup["root"]), r.restore(backup["vm"])
		r.awaitState(vm, unsynced(billed))
		r.source.setError(nil)
		disk := r.restore(backup["disk"])
		r.wantRestoreEvent(root, backup["root"], "Restored")
		r.wantRestoreEvent(vm, backup["vm"], "Restored")
		r.clock.SetTime(r.clock.Now().Add(48 * time.Hour))
		r.awaitReconciles(20)
		r.wantContinued(disk, backup["disk"])
		r.forceDelete(vm)
		r.awaitState(disk, deactivated("CompatibilityRequirementNotMet"))
	})
}

// The disk keeps its uid and is reconciled before the restored vm, which it
// requires, has a status.
func TestRestoreOfProviderAlone(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	r.createOffering("vm")
	r.createOffering("disk", r.requiring("vm"))
	r.subscribe("root", "", "basic")
	vm, disk := r.subscribe("vm", "root", "vm"), r.subscribe("disk", "root", "disk")
	r.awaitState(disk, billed)
	r.setPaused(disk, "true")
	backup := r.lose(vm)["vm"]
	vm = r.restore(backup, func(s *v1alpha1.Subscription) { s.Annotations = map[string]string{"crossplane.io/paused": "true"} })
	r.setPaused(disk, "false")
	r.awaitReconciles(10)
	r.awaitState(disk, billed)
	r.setPaused(vm, "false")
	r.wantContinued(vm, backup)
	r.awaitState(disk, billed)
}

// The object is linked to the open record while it has no status. It then receives
// the status of an earlier, deactivated Subscription of the same name.
func TestRestoreOfEarlierStatusKeepsRecordOpen(t *testing.T) {
	for name, activatedAt := range map[string]*metav1.Time{"Activated": {Time: noon.Add(-2 * time.Hour)}, "NeverActivated": nil} {
		t.Run(name, func(t *testing.T) {
			r := start(t)
			r.createOffering("basic")
			backup := r.lose(r.subscribe("web", "", "basic"))["web"]
			s := r.restore(backup, func(s *v1alpha1.Subscription) { s.Annotations = map[string]string{"crossplane.io/paused": "true"} })
			link, err := r.mirror.Adopt(t.Context(), postgres.RestoreCandidate{
				UID: string(s.UID), Namespace: r.ns, Name: "web", OfferingNamespace: r.ns, OfferingName: "basic", NamespaceUID: r.namespaceUID(),
			})
			if err != nil || link.OriginalUID != string(backup.UID) {
				t.Fatalf("Adopt() = %+v, %v, want a link to %s", link, err, backup.UID)
			}
			r.restoreStatus(s, &v1alpha1.Subscription{Status: v1alpha1.SubscriptionStatus{
				ActivatedAt: activatedAt, DeactivatedAt: &metav1.Time{Time: noon.Add(-time.Hour)},
			}})
			r.setPaused(s, "false")
			r.awaitReconciles(10)
			for _, version := range r.rows(t.Context(), backup) {
				if version.Ended {
					t.Fatal("the open record was deactivated before its activation")
				}
			}
			r.awaitState(s, state{Activated: activatedAt != nil, Deactivated: true, Synced: synced})
			r.wantRestoreEvent(s, backup, "RestoredAfterEnd")

			// The record can still be continued.
			r.forceDelete(s)
			r.wantContinued(r.restore(backup), backup)
		})
	}
}

func TestRestoreWithoutRecord(t *testing.T) {
	unlabelled := func(*v1alpha1.Subscription) {}
	cases := map[string]struct {
		label     func(*v1alpha1.Subscription)
		statusAge time.Duration
		want      state
	}{
		"VeleroLabel": {byVelero, 0, restoreIncomplete},
		"OldStatus":   {unlabelled, time.Hour, restoreIncomplete},
		"ClockSkew":   {unlabelled, 10 * time.Second, deactivated("ParentDeactivated")},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			r := start(t)
			r.createOffering("basic")
			child := r.subscribe("child", "root", "basic", tc.label)
			active := v1alpha1.Active(v1alpha1.ReasonActivationSucceeded, "")
			active.LastTransitionTime.Time = child.CreationTimestamp.Add(-tc.statusAge)
			r.restoreStatus(child, &v1alpha1.Subscription{Status: v1alpha1.SubscriptionStatus{
				ActivatedAt:       &metav1.Time{Time: noon.Add(-time.Hour)},
				CompatibilityRoot: "00000000-0000-4000-8000-000000000001",
				Conditions:        []metav1.Condition{active},
			}})
			r.awaitState(child, tc.want)
			if !tc.want.Deactivated {
				r.awaitReconciles(5) // The child now has a record under its own uid.
				r.subscribe("root", "", "basic")
				r.awaitState(child, billed)
			}
		})
	}
}

func TestRestoreOfOrphanWaitsForParent(t *testing.T) {
	r := start(t)
	r.createOffering("basic")
	plan := r.createOffering("plan")
	backup := r.lose(r.subscribe("child", "root", "basic", orphan), r.subscribe("root", "", "plan"))
	r.forceDelete(plan)

	child := r.restore(backup["child"])
	r.awaitState(child, state{Ready: "True/Orphaned", Active: "True/Orphaned", Activated: true, Synced: synced})
	r.restore(backup["root"])
	r.awaitState(child, state{Ready: restoreIncomplete.Ready, Active: "True/Orphaned", Activated: true, Synced: synced})
	r.createOffering("plan")
	r.wantContinued(child, backup["child"])
}
