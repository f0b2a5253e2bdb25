package objects

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// veleroRestoreLabel is set by Velero on every object that it restores.
const veleroRestoreLabel = "velero.io/restore-name"

// RestoredByVelero reports whether Velero has created the object from a backup.
func RestoredByVelero(o metav1.Object) bool { return o.GetLabels()[veleroRestoreLabel] != "" }

// RestoreCandidate returns what identifies the original of a Subscription that may have
// been restored from a backup. It leaves out the namespace's uid and creation time.
func RestoreCandidate(s *v1alpha1.Subscription) postgres.RestoreCandidate {
	c := postgres.RestoreCandidate{
		UID: string(s.UID), Namespace: s.Namespace, Name: s.Name,
		OfferingNamespace: s.Spec.OfferingRef.Namespace, OfferingName: s.Spec.OfferingRef.Name,
		Labelled: RestoredByVelero(s), RestoredFrom: s.Annotations[v1alpha1.AnnotationRestoredFrom],
	}
	if p := s.Spec.Parent; p != nil {
		c.ParentNamespace = p.SubscriptionRef.Namespace
		c.ParentName = p.SubscriptionRef.Name
	}
	if at := s.Status.ActivatedAt; at != nil {
		c.ActivatedAt = at.UTC()
	}
	if at := s.Status.DeactivatedAt; at != nil {
		c.DeactivatedAt = at.UTC()
	}
	return c
}

// WithNamespaceEvidence adds the evidence of a restore that is on the candidate's Namespace.
func WithNamespaceEvidence(c postgres.RestoreCandidate, ns metav1.Object) postgres.RestoreCandidate {
	from := ns.GetAnnotations()[v1alpha1.AnnotationRestoredFrom]
	c.Labelled = c.Labelled || from == "true" || ns.GetLabels()[veleroRestoreLabel] != ""
	if from != "true" {
		c.NamespaceRestoredFrom = from
	}
	return c
}
