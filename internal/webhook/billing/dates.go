package billing

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
)

const reasonEndDateInPast = "EndDateInPast"

// endDates rejects requests that set spec.endsAt to the past.
type endDates struct {
	clock clock.PassiveClock
	live  client.Reader
}

// wrap checks the end date before it calls next.
func (v endDates) wrap(next admission.Handler) admission.Handler {
	return admission.HandlerFunc(func(ctx context.Context, req admission.Request) admission.Response {
		var before, after v1alpha1.Subscription
		if req.Resource.Resource != "subscriptions" || req.SubResource != "" || json.Unmarshal(req.Object.Raw, &after) != nil {
			return next.Handle(ctx, req)
		}
		created := json.Unmarshal(req.OldObject.Raw, &before) != nil || before.Name == ""
		end := objects.GateSubscription(&after).EndsAt
		now := v.clock.Now().UTC().Truncate(time.Second)
		if end.IsZero() || !end.Before(now) || end.Equal(objects.GateSubscription(&before).EndsAt) || created && v.restored(ctx, req.Namespace, &after) {
			return next.Handle(ctx, req)
		}
		message := fmt.Sprintf("spec.endsAt %s is in the past; use a time after %s, or delete the Subscription to end it now", end.Format(time.RFC3339), now.Format(time.RFC3339))
		if created {
			message = fmt.Sprintf("spec.endsAt %s is in the past; use a time after %s or, to restore a backup, set the annotation %s",
				end.Format(time.RFC3339), now.Format(time.RFC3339), v1alpha1.AnnotationRestoredFrom)
		}
		return deny(http.StatusForbidden, denial{reasonEndDateInPast, message})
	})
}

// restored reports whether a new object may come from a backup. In doubt it does, because a
// Subscription that is created after its end date is never activated.
func (v endDates) restored(ctx context.Context, namespace string, s *v1alpha1.Subscription) bool {
	if slices.Contains(s.Finalizers, v1alpha1.SubscriptionFinalizer) {
		return true
	}
	ns := &metav1.PartialObjectMetadata{}
	ns.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Namespace"))
	err := v.live.Get(ctx, client.ObjectKey{Name: namespace}, ns)
	c := objects.WithNamespaceEvidence(objects.RestoreCandidate(s), ns)
	return err != nil || c.Labelled || c.RestoredFrom != "" || c.NamespaceRestoredFrom != ""
}
