package objects

import (
	"cmp"
	"slices"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// OfferingWarnings returns the warnings that do not depend on a PriceBook.
func OfferingWarnings(o *v1alpha1.Offering) []warning.Warning {
	return warning.Offering(OfferingTerms(o), nil)
}

// SubscriptionWarnings returns the warnings that do not depend on other objects.
func SubscriptionWarnings(s *v1alpha1.Subscription) []warning.Warning {
	found := warning.Sources(warningSources(s.Spec))
	if b := s.Spec.Budget; b != nil {
		found = append(found, warning.Budget(money.Micros(b.AmountMicros))...)
	}
	return found
}

// MeterWarnings returns the warnings that depend on the Subscription's Offering.
func MeterWarnings(s *v1alpha1.Subscription, o *v1alpha1.Offering) []warning.Warning {
	found := append(warning.NoSources(warningSources(s.Spec), UsageMeters(o)), CloudCostWarnings(s, o)...)
	if o.Status.ResolvedPricing == nil {
		return found // The types of its custom meters are not known yet.
	}
	given := make([]string, len(s.Spec.Quantities))
	for i, q := range s.Spec.Quantities {
		given[i] = string(q.Meter)
	}
	return append(found, warning.Quantities(given, publishedMeters(o, true))...)
}

// CloudCostWarnings warns if the Subscription can get none of the cloud costs that its Offering bills.
func CloudCostWarnings(s *v1alpha1.Subscription, o *v1alpha1.Offering) []warning.Warning {
	if o.Spec.Pricing.CloudCosts == nil {
		return nil
	}
	return warning.NoWholeNamespace(warningSources(s.Spec))
}

// EndWarnings warns if the Subscription pays the Offering's fee beyond its end date.
func EndWarnings(s *v1alpha1.Subscription, o *v1alpha1.Offering) []warning.Warning {
	start := cmp.Or(s.Status.ActivatedAt, s.Spec.StartsAt)
	if start == nil || s.Spec.EndsAt == nil || o.Spec.Pricing.SubscriptionFee == nil {
		return nil
	}
	terms, err := FeeTerms(o.Spec.Pricing.SubscriptionFee)
	if err != nil {
		return nil
	}
	return warning.FeeBeyondEnd(terms, tick.ActivePeriod{ActivatedAt: date(start), DeactivatedAt: date(s.Spec.EndsAt)})
}

// UsageMeters returns the names of the meters of an Offering that usage sources select for:
// all except the fee and declared meters.
func UsageMeters(o *v1alpha1.Offering) []string {
	var names []string
	for _, m := range o.Spec.Pricing.ResourcePricing {
		if meter.Name(m.Name) != meter.Subscription {
			names = append(names, string(m.Name))
		}
	}
	return append(names, publishedMeters(o, false)...)
}

// publishedMeters returns an Offering's declared custom meters, or the others. The
// published price has their types, which are immutable.
func publishedMeters(o *v1alpha1.Offering, declared bool) []string {
	if o.Status.ResolvedPricing == nil {
		return nil
	}
	var names []string
	for _, r := range o.Status.ResolvedPricing.CustomRates {
		if (meter.Kind(r.Type) == meter.Declared) == declared {
			names = append(names, r.Meter)
		}
	}
	return slices.Compact(names)
}

func warningSources(spec v1alpha1.SubscriptionSpec) []warning.Source {
	sources := make([]warning.Source, len(spec.UsageSources))
	for i, u := range spec.UsageSources {
		sources[i] = warning.Source(u)
	}
	return sources
}

// EditWarnings returns the warnings about replacing a Subscription's spec. Edits
// before activation affect no charge. spec.usageSources still matters after
// deactivation, until the last hour has been charged.
func EditWarnings(before *v1alpha1.Subscription, after v1alpha1.SubscriptionSpec) []warning.Warning {
	if before.Status.ActivatedAt == nil {
		return nil
	}
	found := warning.SourcesChanged(warningSources(before.Spec), warningSources(after))
	if before.Status.DeactivatedAt == nil {
		found = append(found, warning.TargetChanged(specTarget(before.Spec), specTarget(after))...)
	}
	return found
}

func specTarget(spec v1alpha1.SubscriptionSpec) *gate.Target {
	if spec.Lifecycle == nil {
		return nil
	}
	return GateTarget(spec.Lifecycle.TargetRef)
}
