package subscription

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/legacyref"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// messagePasses is the default condition message of a billed Subscription. A gate is
// a precondition for billing, such as a ready Offering.
const messagePasses = "every gate passes"

// applyDecision sets the status fields and conditions of s. It does not store them.
func applyDecision(s *v1alpha1.Subscription, d gate.Decision) {
	if d.Root != "" {
		s.Status.CompatibilityRoot = d.Root
	}
	if d.ActivatedAt != nil {
		s.Status.ActivatedAt = &metav1.Time{Time: *d.ActivatedAt}
	}
	if d.DeactivatedAt != nil {
		s.Status.DeactivatedAt = &metav1.Time{Time: *d.DeactivatedAt}
	}

	r := reason(d.Reason)
	switch d.Kind {
	case gate.Blocked:
		s.Report(v1alpha1.NotReady(r, legacyref.AppendNote(d.Message, s))) // The Active condition is unchanged.
	case gate.Billed:
		message := d.Message
		if message == "" {
			message = messagePasses
		}
		s.Report(v1alpha1.Ready(r, legacyref.AppendNote(message, s)), v1alpha1.Active(r, message))
	case gate.Deactivated:
		s.Report(deactivatedCondition(r), v1alpha1.Inactive(r, d.Message))
	case gate.AlreadyDeactivated:
		// Keep the conditions that were set at deactivation.
	case gate.Terminating:
		s.Report(deactivatedCondition(r), v1alpha1.Inactive(r, d.Message), v1alpha1.DeletionHeld(v1alpha1.ReasonWaitingForCollectionJob, d.Waiting))
	}
}

// deactivatedCondition returns the Ready condition of a deactivated Subscription.
// The reason is fixed because clients match on it, so the message carries the cause.
func deactivatedCondition(cause string) metav1.Condition {
	return v1alpha1.NotReady(v1alpha1.ReasonValidationSucceeded, "deactivated: "+cause)
}

// reason maps a reason of package gate to the condition reason of the API.
func reason(r gate.Reason) string {
	switch r {
	case gate.OfferingNotFound:
		return v1alpha1.ReasonOfferingNotFound
	case gate.OfferingNotReady:
		return v1alpha1.ReasonOfferingNotReady
	case gate.ParentSubscriptionNotFound:
		return v1alpha1.ReasonParentSubscriptionNotFound
	case gate.ParentSubscriptionNotReady:
		return v1alpha1.ReasonParentSubscriptionNotReady
	case gate.ParentSubscriptionDeactivated:
		return v1alpha1.ReasonParentSubscriptionDeactivated
	case gate.CircularDependencyDetected:
		return v1alpha1.ReasonCircularDependencyDetected
	case gate.CompatibilityRequirementNotMet:
		return v1alpha1.ReasonCompatibilityRequirementNotMet
	case gate.TargetNotFound:
		return v1alpha1.ReasonTargetNotFound
	case gate.TargetIsSelfReference:
		return v1alpha1.ReasonTargetIsSelfReference
	case gate.NotStarted:
		return v1alpha1.ReasonNotStarted
	case gate.EndDateReached:
		return v1alpha1.ReasonEndDateReached
	case gate.ActivationSucceeded:
		return v1alpha1.ReasonActivationSucceeded
	case gate.Orphaned:
		return v1alpha1.ReasonOrphaned
	case gate.ParentDeactivated:
		return v1alpha1.ReasonParentDeactivated
	case gate.MarkedForDeletion:
		return v1alpha1.ReasonMarkedForDeletion
	case gate.RestoreIncomplete:
		return v1alpha1.ReasonRestoreIncomplete
	case gate.ValidationError:
		return v1alpha1.ReasonValidationError
	}
	return v1alpha1.ReasonValidationError
}

// mirrorVersion converts a Subscription to a row of the mirror, its history in the
// database. stored is the newest existing row.
func (e *external) mirrorVersion(ctx context.Context, s *v1alpha1.Subscription, d gate.Decision, stored mirror.Recorded) (postgres.Subscription, error) {
	v := postgres.Subscription{
		Object: postgres.Object{
			Namespace: s.Namespace, Name: s.Name, UID: string(s.UID), Generation: s.Generation,
			Labels: recordedLabels(s, stored), Annotations: s.Annotations,
		},
		OfferingNamespace: s.Spec.OfferingRef.Namespace,
		OfferingName:      s.Spec.OfferingRef.Name,
		OfferingUID:       cmp.Or(d.OfferingUID, stored.OfferingUID),
		CompatibilityRoot: s.Status.CompatibilityRoot,
	}
	if e.restored() {
		// The status may hold a new root, if it was written while the database was unavailable.
		v.UID = e.restore.OriginalUID
		v.CompatibilityRoot = cmp.Or(stored.Root, v.CompatibilityRoot)
	}
	if s.Spec.Parent != nil {
		v.ParentNamespace = s.Spec.Parent.SubscriptionRef.Namespace
		v.ParentName = s.Spec.Parent.SubscriptionRef.Name
		v.ParentUID = e.mirror.OriginalUID(e.parentUID(ctx, s, stored))
	}
	if at := s.Status.ActivatedAt; at != nil {
		v.ActivatedAt = at.Time
	}
	if at := s.Status.DeactivatedAt; at != nil {
		v.DeactivatedAt = at.Time
	}

	var err error
	if v.Spec, err = json.Marshal(s.Spec); err != nil {
		return v, errors.Wrap(err, "cannot encode the spec of the Subscription")
	}
	ns := &metav1.PartialObjectMetadata{}
	ns.SetGroupVersionKind(namespaceKind)
	if err := e.cached.Get(ctx, client.ObjectKey{Name: s.Namespace}, ns); err != nil {
		return v, errors.Wrap(err, "cannot read the labels of the namespace")
	}
	v.NamespaceLabels = ns.Labels
	v.ObjectUID = string(s.UID)
	if createdIn(ns, s) {
		v.NamespaceUID = string(ns.UID)
	}
	return v, nil
}

// createdIn reports whether s can have been created in ns. After a namespace is
// recreated, the cache may briefly pair objects of the old and the new one, and a
// recorded namespace uid is permanent.
func createdIn(ns *metav1.PartialObjectMetadata, s *v1alpha1.Subscription) bool {
	return !s.CreationTimestamp.Before(&ns.CreationTimestamp) && !ns.DeletionTimestamp.Before(&s.CreationTimestamp)
}

// parentUID returns the uid of the parent under which the Subscription joined its
// family. A later object with the parent's name does not replace it.
func (e *external) parentUID(ctx context.Context, s *v1alpha1.Subscription, stored mirror.Recorded) string {
	if stored.ParentUID != "" && (s.Status.CompatibilityRoot != "" || s.Status.ActivatedAt != nil) {
		return stored.ParentUID
	}
	p := &v1alpha1.Subscription{}
	if ok, err := get(ctx, e.cached, "parent", key(s.Spec.Parent.SubscriptionRef), p); err == nil && ok {
		return string(p.UID)
	}
	return stored.ParentUID
}
