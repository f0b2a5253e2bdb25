package offering

import (
	"encoding/json"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/legacyref"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

const (
	messageReady   = "the Offering can be subscribed to"
	messageAllowed = "the Offering has no dependents"
)

// report applies a decision to the status. Ready and PricingResolved are set
// together and always agree.
func report(o *v1alpha1.Offering, d offer.Decision, catalog meter.Catalog, now time.Time) {
	if d.Publish != nil {
		o.Status.ResolvedPricing = resolved(o, *d.Publish, catalog, now)
	}
	if !d.Blocked.Passes() {
		r := reason(d.Blocked.Reason)
		o.Report(v1alpha1.NotReady(r, legacyref.AppendNote(d.Blocked.Message, o)), v1alpha1.PricingUnresolved(r, d.Pricing))
		return
	}
	o.Report(v1alpha1.Ready(v1alpha1.ReasonValidationSucceeded, legacyref.AppendNote(messageReady, o)), v1alpha1.PricingResolved(d.Pricing))
}

// reportDeletion sets the Deleting condition.
func reportDeletion(o *v1alpha1.Offering, verdict offer.Verdict) {
	if !verdict.Passes() {
		o.Report(v1alpha1.DeletionHeld(reason(verdict.Reason), verdict.Message))
		return
	}
	o.Report(v1alpha1.DeletionAllowed(messageAllowed))
}

// resolved converts a price to status.resolvedPricing.
func resolved(o *v1alpha1.Offering, p pricing.Price, catalog meter.Catalog, now time.Time) *v1alpha1.ResolvedPricing {
	r := &v1alpha1.ResolvedPricing{
		ResolvedAt: metav1.NewTime(now.UTC().Truncate(time.Second)),
		Meters:     make([]v1alpha1.ResolvedMeter, 0, len(p.Units)),
	}
	for _, u := range p.Units {
		r.Meters = append(r.Meters, v1alpha1.ResolvedMeter{Name: v1alpha1.MeterName(u.Meter), UnitPriceMicros: int64(u.Micros)})
	}
	for _, c := range p.Custom {
		m := catalog[c.Meter]
		rate := v1alpha1.ResolvedCustomRate{Meter: string(c.Meter), Class: c.Class, Unit: m.Unit, Type: string(m.Kind), Price: c.Price}
		if c.PerMonth {
			rate.Per = v1alpha1.RatePeriodMonth
		}
		r.CustomRates = append(r.CustomRates, rate)
	}
	if fee := o.Spec.Pricing.SubscriptionFee; fee != nil {
		r.SubscriptionFee = fee.DeepCopy()
		r.SubscriptionFee.Period = p.FeePeriod
	}
	return r
}

// reason maps a reason of package offer to the condition reason of the API.
func reason(r offer.Reason) string {
	switch r {
	case offer.CircularDependencyDetected:
		return v1alpha1.ReasonCircularDependencyDetected
	case offer.RequiredOfferingNotFound:
		return v1alpha1.ReasonRequiredOfferingNotFound
	case offer.RequiredOfferingNotReady:
		return v1alpha1.ReasonRequiredOfferingNotReady
	case offer.NoActivePricebook:
		return v1alpha1.ReasonNoActivePricebook
	case offer.PricebookParseFailed:
		return v1alpha1.ReasonPricebookParseFailed
	case offer.CustomMeterNotFound:
		return v1alpha1.ReasonCustomMeterNotFound
	case offer.CustomRateMissing:
		return v1alpha1.ReasonCustomRateMissing
	case offer.CustomRateInvalid:
		return v1alpha1.ReasonCustomRateInvalid
	case offer.InvalidMonthlyTerms:
		return v1alpha1.ReasonInvalidMonthlyTerms
	case offer.DependentSubscriptionsExist:
		return v1alpha1.ReasonDependentSubscriptionsExist
	case offer.DependentOfferingsExist:
		return v1alpha1.ReasonDependentOfferingsExist
	case offer.ValidationError:
		return v1alpha1.ReasonValidationError
	}
	return v1alpha1.ReasonValidationError
}

// version converts the Offering to a row of its history in the database.
func version(o *v1alpha1.Offering) (postgres.Offering, error) {
	v := postgres.Offering{Object: postgres.Object{
		Namespace: o.Namespace, Name: o.Name, UID: string(o.UID), Generation: o.Generation,
		Labels: o.Labels, Annotations: o.Annotations,
	}}
	var err error
	if v.Spec, err = json.Marshal(o.Spec); err != nil {
		return v, errors.Wrap(err, "cannot encode the spec of the Offering")
	}
	if o.Status.ResolvedPricing != nil {
		if v.ResolvedPricing, err = json.Marshal(o.Status.ResolvedPricing); err != nil {
			return v, errors.Wrap(err, "cannot encode the price of the Offering")
		}
	}
	return v, nil
}
