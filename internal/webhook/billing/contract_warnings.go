package billing

import (
	"context"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// termLookupTimeout keeps the request within the webhook's timeout. doctor has no such limit.
const termLookupTimeout = 500 * time.Millisecond

// contractWarnings warns of selectors that tenants can influence, and of terms with a currency that
// is not billed or an unknown class or Offering. live is uncached, because the CRDs that it reads
// may not be installed.
type contractWarnings struct {
	live  client.Reader
	clock clock.PassiveClock
}

// wrap adds the warnings to the BillingAccounts and SubscriptionSets that next admits.
func (c contractWarnings) wrap(next admission.Handler) admission.Handler {
	return admission.HandlerFunc(func(ctx context.Context, req admission.Request) admission.Response {
		response := next.Handle(ctx, req)
		if !response.Allowed {
			return response
		}
		var found []warning.Warning
		switch req.Resource.Resource {
		case "billingaccounts":
			found = inspect(req, func(_, a *v1alpha1.BillingAccount) []warning.Warning {
				return append(objects.AccountSelectorWarnings(a), c.termWarnings(ctx, a)...)
			})
		case "subscriptionsets":
			found = inspect(req, func(_, s *v1alpha1.SubscriptionSet) []warning.Warning {
				return objects.SelectorWarnings(&s.Spec.NamespaceSelector)
			})
		}
		for _, w := range warning.Limit(found) {
			response.Warnings = append(response.Warnings, w.String())
		}
		return response
	})
}

func (c contractWarnings) termWarnings(ctx context.Context, a *v1alpha1.BillingAccount) []warning.Warning {
	ctx, cancel := context.WithTimeout(ctx, termLookupTimeout)
	defer cancel()
	return slices.Concat(c.offeringWarnings(ctx, a), c.classWarnings(ctx, a), c.currencyWarnings(ctx, a))
}

func (c contractWarnings) offeringWarnings(ctx context.Context, a *v1alpha1.BillingAccount) []warning.Warning {
	if !objects.NamesOfferings(a) {
		return nil
	}
	var offerings v1alpha1.OfferingList
	if err := c.live.List(ctx, &offerings); err != nil {
		ctrl.LoggerFrom(ctx).Info("cannot check the Offerings of a BillingAccount", "error", err.Error())
		return nil
	}
	return objects.TermOfferingWarnings(a, offerings.Items)
}

func (c contractWarnings) classWarnings(ctx context.Context, a *v1alpha1.BillingAccount) []warning.Warning {
	if !objects.NamesClasses(a) {
		return nil
	}
	var (
		meters v1alpha1.CustomMeterList
		books  v1alpha1.PriceBookList
	)
	for _, list := range []client.ObjectList{&meters, &books} {
		if err := c.live.List(ctx, list); err != nil {
			ctrl.LoggerFrom(ctx).Info("cannot check the classes of a BillingAccount", "error", err.Error())
			return nil
		}
	}
	return objects.TermClassWarnings(a, meters.Items, books.Items)
}

func (c contractWarnings) currencyWarnings(ctx context.Context, a *v1alpha1.BillingAccount) []warning.Warning {
	if a.Spec.Minimum == nil && len(a.Spec.Credits)+len(a.Spec.Surcharges) == 0 {
		return nil
	}
	billed, err := c.billedCurrencies(ctx, a)
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("cannot check the currencies of a BillingAccount", "error", err.Error())
		return nil
	}
	return objects.CurrencyWarnings(a, billed, c.clock.Now())
}

func (c contractWarnings) billedCurrencies(ctx context.Context, a *v1alpha1.BillingAccount) ([]string, error) {
	var (
		books     v1alpha1.PriceBookList
		offerings v1alpha1.OfferingList
	)
	for _, list := range []client.ObjectList{&books, &offerings} {
		if err := c.live.List(ctx, list); err != nil {
			return nil, errors.Wrap(err, "cannot list the prices")
		}
	}
	selector, err := metav1.LabelSelectorAsSelector(&a.Spec.NamespaceSelector)
	if err != nil {
		return nil, errors.Wrap(err, "cannot parse the selector")
	}
	var namespaces corev1.NamespaceList
	if err := c.live.List(ctx, &namespaces, client.MatchingLabelsSelector{Selector: selector}); err != nil {
		return nil, errors.Wrap(err, "cannot list the namespaces")
	}
	var members []v1alpha1.Subscription
	for i := range namespaces.Items {
		var list v1alpha1.SubscriptionList
		if err := c.live.List(ctx, &list, client.InNamespace(namespaces.Items[i].Name)); err != nil {
			return nil, errors.Wrap(err, "cannot list the Subscriptions")
		}
		members = append(members, list.Items...)
	}
	return objects.NewCurrencies(books.Items, offerings.Items).Billed(members), nil
}
