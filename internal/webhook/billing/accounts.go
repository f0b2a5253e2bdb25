package billing

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/monthclose"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
)

// meterLookupTimeout is well below the webhook's timeout, after which the API server would admit
// the request unchecked.
const meterLookupTimeout = 500 * time.Millisecond

// checkAccountsAndSets rejects the BillingAccounts, SubscriptionSets and CostJobs that their
// controllers would not apply, and passes other kinds to next. A rejection depends only on the request.
// live is uncached, because the CRD of CustomMeters may not be installed.
func checkAccountsAndSets(live client.Reader, next admission.Handler) admission.Handler {
	return admission.HandlerFunc(func(ctx context.Context, req admission.Request) admission.Response {
		switch req.Resource.Resource {
		case "billingaccounts":
			return checkAccount(ctx, live, req)
		case "subscriptionsets":
			set := &v1alpha1.SubscriptionSet{}
			if err := cmp.Or(json.Unmarshal(req.Object.Raw, set), objects.ValidateSet(set)); err != nil {
				return deny(http.StatusForbidden, denial{v1alpha1.ReasonInvalidSpec, err.Error()})
			}
			return admission.Allowed("")
		case "costjobs":
			return checkCostJob(req)
		}
		return next.Handle(ctx, req)
	})
}

func checkCostJob(req admission.Request) admission.Response {
	j := &v1alpha1.CostJob{}
	if err := json.Unmarshal(req.Object.Raw, j); err != nil {
		return deny(http.StatusForbidden, denial{v1alpha1.ReasonInvalidSpec, err.Error()})
	}
	if j.Spec.Type != v1alpha1.CostJobTypeMonthClose {
		return admission.Allowed("")
	}
	if err := monthclose.Validate(j.Spec.MonthClose); err != nil {
		return deny(http.StatusForbidden, denial{v1alpha1.ReasonInvalidSpec, err.Error()})
	}
	return admission.Allowed("")
}

func checkAccount(ctx context.Context, live client.Reader, req admission.Request) admission.Response {
	a := &v1alpha1.BillingAccount{}
	if err := cmp.Or(json.Unmarshal(req.Object.Raw, a), objects.ValidateAccount(a)); err != nil {
		return deny(http.StatusForbidden, denial{v1alpha1.ReasonInvalidSpec, err.Error()})
	}

	ctx, cancel := context.WithTimeout(ctx, meterLookupTimeout)
	defer cancel()
	return allowWith(objects.AccountWarnings(a, meterExists(ctx, live)))
}

// meterExists returns a predicate that lists the CustomMeters on first use. If that fails, all exist.
func meterExists(ctx context.Context, live client.Reader) func(name string) bool {
	meters := &metav1.PartialObjectMetadataList{}
	meters.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("CustomMeterList"))
	list := sync.OnceValue(func() error { return live.List(ctx, meters) })
	return func(name string) bool {
		return list() != nil || slices.ContainsFunc(meters.Items, func(m metav1.PartialObjectMetadata) bool { return m.Name == name })
	}
}
