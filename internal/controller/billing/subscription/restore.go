package subscription

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	kmeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

const (
	// statusRestoreWait is how long after creating an object a backup tool may take to
	// restore its status.
	statusRestoreWait = 10 * time.Second

	// clockSkewTolerance is how much older than its object a status may appear
	// without having been restored.
	clockSkewTolerance = time.Minute
)

// awaitRestoredStatus delays the first reconcile of an object that a backup tool may have
// just created, because such tools write the status in a second request. That request fails
// if the controller sets the write-once status.activatedAt first. A Subscription that has
// ended since the backup, or is in a recreated namespace, would then be billed as a new one.
func (c *connector) awaitRestoredStatus(next reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
		s := &v1alpha1.Subscription{}
		err := c.cached.Get(ctx, req.NamespacedName, s, client.UnsafeDisableDeepCopy)
		if err == nil && len(s.Status.Conditions) == 0 && objectAge(s).Abs() < statusRestoreWait && (objects.RestoredByVelero(s) || c.lacksEvidence(ctx, s)) {
			return reconcile.Result{RequeueAfter: time.Second}, nil
		}
		return next.Reconcile(ctx, req)
	})
}

// lacksEvidence reports whether s would continue a record of an earlier namespace if it
// had evidence of a restore. The reconcile reports errors.
func (c *connector) lacksEvidence(ctx context.Context, s *v1alpha1.Subscription) bool {
	candidate, err := c.restoreCandidate(ctx, s)
	if err != nil {
		return false
	}
	if candidate.NamespaceUID != "" {
		if _, err := c.mirror.Adopt(ctx, candidate); err != nil {
			return false
		}
	}
	return c.mirror.Doubt(candidate.UID).OtherAccount
}

// objectAge uses the wall clock, because --clock-offset does not shift creationTimestamp.
func objectAge(s *v1alpha1.Subscription) time.Duration {
	return clock.RealClock{}.Since(s.CreationTimestamp.Time)
}

// adopt finds out whether the object was restored from a backup. A restored object
// has a new uid, but continues the record (the database rows) of the original, so
// that no hour is billed twice or skipped.
//
// Without the database the reconcile goes on and stores no version. adopt fails only
// for an object that may be restored and would otherwise get a wrong activatedAt,
// which cannot be corrected.
func (e *external) adopt(ctx context.Context, s *v1alpha1.Subscription) error {
	c, err := e.restoreCandidate(ctx, s)
	if err != nil {
		return err
	}
	e.restore, e.adoptErr = e.mirror.Adopt(ctx, c)
	e.warnOfDoubt(s)
	if s.Status.ActivatedAt == nil && s.DeletionTimestamp == nil && (e.restored() || objects.RestoredByVelero(s) || c.RestoredFrom != "") {
		return errors.Wrap(e.adoptErr, "cannot look up the record of the restored Subscription")
	}
	return nil
}

// restoreCandidate rereads the namespace before a query, because the cache may still hold
// an earlier one of that name. A link is permanent.
func (c *connector) restoreCandidate(ctx context.Context, s *v1alpha1.Subscription) (postgres.RestoreCandidate, error) {
	candidate := objects.RestoreCandidate(s)
	if c.mirror == nil {
		return candidate, nil
	}
	cached := &metav1.PartialObjectMetadata{}
	cached.SetGroupVersionKind(namespaceKind)
	if err := c.cached.Get(ctx, client.ObjectKey{Name: s.Namespace}, cached); client.IgnoreNotFound(err) != nil {
		return candidate, errors.Wrap(err, "cannot read the namespace to check whether the Subscription was restored")
	}
	if assumed := objects.WithNamespaceEvidence(candidate, cached); !c.mirror.NeedsNamespace(ctx, assumed) {
		return assumed, nil
	}
	ns := &metav1.PartialObjectMetadata{}
	ns.SetGroupVersionKind(namespaceKind)
	if err := c.live.Get(ctx, client.ObjectKey{Name: s.Namespace}, ns); err != nil {
		return candidate, errors.Wrap(err, "cannot read the namespace to check whether the Subscription was restored")
	}
	candidate.NamespaceUID = string(ns.UID)
	candidate.NamespaceCreatedAt = ns.CreationTimestamp.Time
	if c.businessTime != nil {
		candidate.NamespaceCreatedAt = c.businessTime(ns.CreationTimestamp.Time)
	}
	return objects.WithNamespaceEvidence(candidate, ns), nil
}

// warnOfDoubt emits one warning for an object that may have been restored, but lacks the
// evidence. A new owner of the namespace reads it, so it tells nothing about the record.
func (e *external) warnOfDoubt(s *v1alpha1.Subscription) {
	const fix = "if the namespace was restored from a backup, set the annotation " + v1alpha1.AnnotationRestoredFrom +
		" on the subscription or the namespace to the uid that it had before"
	warn := func(detail int, message string) {
		if e.deduper.first(s.UID, reasonRestoreUnconfirmed, detail) {
			e.record.Event(s, event.Warning(reasonRestoreUnconfirmed, errors.New(message)))
		}
	}
	switch doubt := e.mirror.Doubt(string(s.UID)); {
	case doubt.UnknownOrigin:
		warn(0, "the annotation is ignored, because it names no earlier namespace of this name or subscription in it; "+fix)
	case doubt.OtherAccount && e.restored():
		warn(1, "it continues a subscription of an earlier namespace of this name without evidence of a restore, and is billed to that account; "+
			fix+"; otherwise delete it and create it again")
	case doubt.OtherAccount:
		warn(2, "an earlier namespace of this name had a subscription of this name; this one is billed as a new subscription of a new account; "+fix)
	}
}

func (e *external) restored() bool { return e.restore.OriginalUID != "" }

// statusPredatesRecord reports whether a restored object was deactivated before its
// record was activated. It then has the status of an earlier Subscription of the
// same name, written after adopt linked it, and must not change the record.
func (e *external) statusPredatesRecord(s *v1alpha1.Subscription, stored mirror.Recorded) bool {
	return e.restored() && hasEnded(s) && stored.ActivatedAt != nil && s.Status.DeactivatedAt.Time.Before(*stored.ActivatedAt)
}

// warnOfEarlierStatus emits one warning for an object whose status predates its record.
func (e *external) warnOfEarlierStatus(s *v1alpha1.Subscription) {
	if e.deduper.first(s.UID, reasonRestoredAfterEnd, 0) {
		e.record.Event(s, event.Warning(reasonRestoredAfterEnd, errors.Errorf(
			"the restored status belongs to an earlier subscription of this name, so the object does not continue subscription %s; "+
				"delete it and create it again without that status to resume billing", e.restore.OriginalUID)))
	}
}

// restoring reports whether the Subscription is in the grace period after a restore,
// in which a dependency that is still missing does not deactivate it. Without a
// matching record, as with an empty or unavailable database, the restore is inferred
// from the object's label or status, and the grace period does not end early.
func (e *external) restoring(s *v1alpha1.Subscription) bool {
	if e.restored() {
		return !e.restore.Completed && e.clock.Since(e.restore.At) < gate.RestoreGracePeriod
	}
	if objectAge(s) >= gate.RestoreGracePeriod {
		return false
	}
	ready := kmeta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeReady)
	return objects.RestoredByVelero(s) || e.statusPredatesObject(s) || ready != nil && ready.Reason == v1alpha1.ReasonRestoreIncomplete
}

// statusPredatesObject reports whether the Subscription became active before the object
// was created. It uses the Active condition, whose time --clock-offset does not shift.
func (e *external) statusPredatesObject(s *v1alpha1.Subscription) bool {
	since := objects.ActiveSince(s)
	created := s.CreationTimestamp.Time
	if since.IsZero() || s.Status.ActivatedAt == nil {
		return false
	}
	if e.adoptErr != nil {
		return since.Before(created)
	}
	// A slow controller clock backdates the condition, but never activatedAt.
	activatedHere := e.businessTime != nil && !s.Status.ActivatedAt.Time.Before(e.businessTime(created))
	return created.Sub(since) > clockSkewTolerance && !activatedHere
}

// resumeStatus fills in compatibilityRoot and the Active condition of an object that
// was restored without its status. Both would stay unset while a gate, a
// precondition for billing, fails.
func resumeStatus(s *v1alpha1.Subscription, stored mirror.Recorded) {
	s.Status.CompatibilityRoot = cmp.Or(s.Status.CompatibilityRoot, stored.Root)
	if stored.Open() && kmeta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeActive) == nil {
		s.Report(v1alpha1.Active(v1alpha1.ReasonActivationSucceeded, "billing continues after a restore"))
	}
}

// advanceRestore emits the events of a restore, and ends its grace period once every
// gate passes. Call it after the status is stored.
func (e *external) advanceRestore(ctx context.Context, before, s *v1alpha1.Subscription, in gate.Input, d gate.Decision) error {
	if !e.restored() || e.restore.Completed {
		return nil
	}
	if d.Kind == gate.AlreadyDeactivated && before.Status.DeactivatedAt == nil {
		e.record.Event(s, event.Warning(reasonRestoredAfterEnd, errors.Errorf(
			"restored from subscription %s, which ended at %s; it is not billed again: delete it and create a new subscription to resume billing",
			e.restore.OriginalUID, s.Status.DeactivatedAt.UTC().Format(time.RFC3339))))
	}
	if s.Status.DeactivatedAt == nil && e.deduper.first(s.UID, reasonRestored, 0) {
		e.record.Event(s, event.Normal(reasonRestored, fmt.Sprintf(
			"billing continues under the original uid %s, on the same ticks and terms", e.restore.OriginalUID)))
	}
	if dependenciesRestored(in, d) {
		return errors.Wrap(e.mirror.CompleteRestore(ctx, string(s.UID)), "cannot record that the restore is complete")
	}
	return nil
}

// dependenciesRestored reports whether every gate passed and no parent is missing.
// Under the Orphan policy the gates pass before the parent is restored.
func dependenciesRestored(in gate.Input, d gate.Decision) bool {
	parent, _ := in.Parent.Get()
	return d.Kind == gate.Billed && d.Retry == nil && (in.Self.Parent == nil || parent != nil)
}
