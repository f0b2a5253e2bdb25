package objects

import (
	"context"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// OfferingView converts an Offering to the form that dependency checks use.
func OfferingView(o *v1alpha1.Offering) offer.Offering {
	view := offer.Offering{
		Key:      ref.Key{Namespace: o.Namespace, Name: o.Name},
		Ready:    o.Status.Ready == "True",
		Deleting: o.DeletionTimestamp != nil,
	}
	if o.Spec.Compatibility != nil {
		for _, r := range o.Spec.Compatibility.RequiredOfferings {
			view.Requires = append(view.Requires, ref.Key{Namespace: r.Namespace, Name: r.Name})
		}
	}
	return view
}

// OfferingLookup returns a function that reads an Offering. Its result is nil if the
// Offering does not exist.
func OfferingLookup(ctx context.Context, reader client.Reader) offer.Lookup {
	return func(k ref.Key) (*offer.Offering, error) {
		if k.Namespace == "" {
			// Objects from older releases may omit the namespace. Only package legacyref
			// defaults it.
			return nil, errors.Errorf("requiredOfferings entry %q has no namespace", k.Name)
		}
		o := &v1alpha1.Offering{}
		err := reader.Get(ctx, client.ObjectKey{Namespace: k.Namespace, Name: k.Name}, o)
		if kerrors.IsNotFound(err) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		view := OfferingView(o)
		return &view, nil
	}
}

// OfferingTerms converts the Offering's fee and meters.
func OfferingTerms(o *v1alpha1.Offering) pricing.Terms {
	t := pricing.Terms{Offering: ref.Key{Namespace: o.Namespace, Name: o.Name}, ShareIdle: ptr.Deref(o.Spec.Pricing.ShareIdle, false)}
	t.OptionalRates = o.Annotations[v1alpha1.AnnotationOptionalRates] == "true"
	if fee := o.Spec.Pricing.SubscriptionFee; fee != nil {
		t.Fee = &pricing.Fee{Alignment: string(fee.TickAlignment), Period: fee.Period, PriceMicros: money.Micros(fee.PriceMicros), Currency: fee.Currency}
	}
	for i, m := range o.Spec.Pricing.ResourcePricing {
		t.Items = append(t.Items, pricing.Item{Meter: meter.Name(m.Name), Margin: margin(m.Margins)})
		t.Monthly = appendTiered(t.Monthly, "resourcePricing", i, meter.Name(m.Name), m.Monthly)
	}
	for i, m := range o.Spec.Pricing.CustomMeters {
		t.Custom = append(t.Custom, pricing.Item{Meter: meter.Name(m.Name), Margin: margin(m.Margins)})
		t.Monthly = appendTiered(t.Monthly, "customMeters", i, meter.Name(m.Name), m.Monthly)
	}
	return t
}

func appendTiered(to []pricing.Tiered, list string, index int, name meter.Name, terms *v1alpha1.MonthlyTerms) []pricing.Tiered {
	if terms == nil {
		return to
	}
	tiered := pricing.Tiered{Path: fmt.Sprintf("%s[%d]", list, index), Meter: name, PerMonth: terms.Per == v1alpha1.TermsPerMonth}
	if terms.Tiers != nil {
		for _, step := range terms.Tiers.Steps {
			tiered.UpTo = append(tiered.UpTo, string(step.UpTo))
		}
	}
	return append(to, tiered)
}
