package objects

import (
	"cmp"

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
	return warning.NoSources(warningSources(s.Spec), UsageMeters(o))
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

// UsageMeters returns the names of an Offering's meters, without the fee.
func UsageMeters(o *v1alpha1.Offering) []string {
	var names []string
	for _, m := range o.Spec.Pricing.ResourcePricing {
		if meter.Name(m.Name) != meter.Subscription {
			names = append(names, string(m.Name))
		}
	}
	return names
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
