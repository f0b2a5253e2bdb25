package billing

import (
	"context"
	"encoding/json"

	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// admitWithWarnings admits any request and attaches the warnings that the request
// alone shows. It reads nothing, so it also works before the caches have synced.
func admitWithWarnings(_ context.Context, req admission.Request) admission.Response {
	var found []warning.Warning
	switch req.Resource.Resource {
	case "offerings":
		found = inspect(req, func(_, o *v1alpha1.Offering) []warning.Warning { return objects.OfferingWarnings(o) })
	case "subscriptions":
		found = inspect(req, subscriptionWarnings)
	case "pricebooks":
		found = inspect(req, priceBookWarnings)
	}
	return allowWith(found)
}

func allowWith(found []warning.Warning) admission.Response {
	response := admission.Allowed("")
	for _, w := range warning.Limit(found) {
		response.Warnings = append(response.Warnings, w.String())
	}
	return response
}

// inspect decodes the objects of a request and checks them. On creation, before
// is the zero value. Deletions and undecodable objects have no warnings.
func inspect[T any](req admission.Request, check func(before, after *T) []warning.Warning) []warning.Warning {
	var before, after T
	if json.Unmarshal(req.Object.Raw, &after) != nil || len(req.OldObject.Raw) > 0 && json.Unmarshal(req.OldObject.Raw, &before) != nil {
		return nil
	}
	return check(&before, &after)
}

func subscriptionWarnings(before, after *v1alpha1.Subscription) []warning.Warning {
	found := append(objects.SubscriptionWarnings(after), objects.EditWarnings(before, after.Spec)...)
	if l := after.Spec.Lifecycle; l != nil {
		if v := gate.SelfTarget(member(after).Key, objects.GateTarget(l.TargetRef)); !v.Passes() {
			found = append(found, warning.Warning{Reason: warning.Reason(v.Reason), Message: v.Message})
		}
	}
	return found
}

func priceBookWarnings(before, after *v1alpha1.PriceBook) []warning.Warning {
	book := objects.PriceBook(after)
	found := warning.Rates(book)
	if before.Status.Active {
		return append(found, warning.PricesChanged(objects.PriceBook(before).Prices(), book.Prices())...)
	}
	return append(found, warning.ActiveMarker(v1alpha1.AnnotationActive, after.Annotations, after.Labels)...)
}
