package objects

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// Terms converts an Offering's pricing: its recurring fee and the meters that price
// usage. It returns an error if one is invalid.
func Terms(p v1alpha1.Pricing) (charge.Terms, error) {
	var fee *tick.Terms
	if f := p.SubscriptionFee; f != nil {
		terms, err := FeeTerms(f)
		if err != nil {
			return charge.Terms{}, err
		}
		fee = &terms
	}
	var meters []charge.Meter
	for _, m := range p.ResourcePricing {
		basis, err := pricing.ParseBasis(meter.Name(m.Name), string(m.Basis))
		if err != nil {
			return charge.Terms{}, err
		}
		meters = append(meters, charge.Meter{Name: meter.Name(m.Name), Basis: basis, Margin: margin(m.Margins)})
	}
	terms, err := charge.NewTerms(fee, meters)
	if err == nil && fee != nil {
		terms.FeeCurrency = p.SubscriptionFee.Currency
	}
	terms.ShareIdle = p.ShareIdle != nil && *p.ShareIdle
	for _, m := range p.CustomMeters {
		terms.Custom = append(terms.Custom, charge.Meter{Name: meter.Name(m.Name), Margin: margin(m.Margins)})
	}
	return terms, err
}

// FeeTerms converts a fee. It returns an error if it is invalid.
func FeeTerms(f *v1alpha1.SubscriptionFee) (tick.Terms, error) {
	var minPeriods int64
	if f.MinPeriods != nil {
		minPeriods = int64(*f.MinPeriods)
	}
	terms, err := tick.ParseTerms(tick.Alignment(f.TickAlignment), f.Period, money.Micros(f.PriceMicros), minPeriods)
	if err != nil {
		return terms, err
	}
	return terms.With(string(f.Proration), f.BillMinPeriods != nil && *f.BillMinPeriods)
}

func margin(m *v1alpha1.Margins) money.Margin {
	if m == nil {
		return money.Margin{}
	}
	return money.Margin{AbsoluteMicros: m.AbsoluteMicros, FactorMilli: m.FactorMilli}
}

// RecordedSpec decodes the spec of an Offering stored in the database.
func RecordedSpec(row postgres.RecordedOffering) (v1alpha1.OfferingSpec, error) {
	var spec v1alpha1.OfferingSpec
	if err := json.Unmarshal(row.Spec, &spec); err != nil {
		return spec, fmt.Errorf("cannot read the recorded terms: %w", err)
	}
	return spec, nil
}

// RecordedTerms returns the billing terms of an Offering stored in the database.
func RecordedTerms(row postgres.RecordedOffering) (charge.Terms, error) {
	spec, err := RecordedSpec(row)
	if err != nil {
		return charge.Terms{}, err
	}
	return Terms(spec.Pricing)
}

// CloudFactor returns an Offering's factor for cloud costs in thousandths, or zero if it bills none.
func CloudFactor(p v1alpha1.Pricing) int64 {
	if p.CloudCosts == nil {
		return 0
	}
	return *cmp.Or(p.CloudCosts.FactorMilli, new(int64(1000)))
}

// Sources converts usage sources, omitting those that billing ignores.
func Sources(specSources []v1alpha1.UsageSource) []charge.Source {
	var sources []charge.Source
	for _, u := range specSources {
		source := charge.Source{Kind: u.ResourceType, Name: u.Name, Namespace: u.Namespace}
		if !source.Ignored() {
			sources = append(sources, source)
		}
	}
	return sources
}
