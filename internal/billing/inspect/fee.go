package inspect

import (
	"cmp"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// fees caches billing terms by the Offering's serialized spec.
type fees map[string]charge.Terms

// terms returns the terms that a Subscription is charged by. They are empty if unknown.
func (f fees) terms(in gate.Input) (charge.Terms, error) {
	spec := billedSpec(in)
	if terms, cached := f[spec]; cached || spec == "" {
		return terms, nil
	}
	terms, err := objects.RecordedTerms(postgres.RecordedOffering{Spec: []byte(spec)})
	if err != nil {
		return charge.Terms{}, err
	}
	f[spec] = terms
	return terms, nil
}

// closing returns the fee for the period in which a Subscription ends and for the rest of
// a billed minimum term. currency applies unless the Offering sets one.
func (f fees) closing(in gate.Input, end time.Time, currency string) (sums bill.Sums, err error) {
	if !in.Self.Active() {
		return sums, nil
	}
	terms, err := f.terms(in)
	if err != nil {
		return sums, err
	}
	if terms.Fee == nil {
		return sums, nil
	}
	// A fee is due at the end of its period, so a period that ends in the last second counts.
	fee := terms.Fee.Apply(tick.ActivePeriod{ActivatedAt: *in.Self.ActivatedAt, DeactivatedAt: end})
	last, _ := fee.Snap()
	amount, err := fee.Amount(end.Add(-time.Second), last)
	if err != nil {
		return sums, err
	}
	err = sums.Add(cmp.Or(terms.FeeCurrency, currency), bill.Micros(amount))
	return sums, err
}

// billedSpec returns the Offering spec that a Subscription is charged by, or "". The
// copy recorded in the database still applies after the Offering was deleted, or was
// replaced after the Subscription's activation.
func billedSpec(in gate.Input) string {
	current, _ := in.Offering.Get()
	recorded, _ := in.Recorded.Get()
	switch {
	case current != nil && (recorded == nil || gate.ReplacedBeforeActivation(recorded.Active, current.CreatedAt, in.Self.WallActivatedAt)):
		return current.SpecJSON
	case recorded != nil:
		return recorded.SpecJSON
	}
	return ""
}
