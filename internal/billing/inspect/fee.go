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

// closing returns the fee for the period in which a Subscription ends, which is charged
// in full. currency applies unless the Offering sets one.
func (f fees) closing(in gate.Input, end time.Time, currency string) (sums bill.Sums, err error) {
	spec := billedSpec(in)
	if !in.Self.Active() || spec == "" {
		return sums, nil
	}
	terms, cached := f[spec]
	if !cached {
		if terms, err = objects.RecordedTerms(postgres.RecordedOffering{Spec: []byte(spec)}); err != nil {
			return nil, err
		}
		f[spec] = terms
	}
	if terms.Fee == nil {
		return sums, nil
	}
	fee := terms.Fee.Apply(tick.ActivePeriod{ActivatedAt: *in.Self.ActivatedAt, DeactivatedAt: end})
	// Snap returns the end of the last period. A fee is due at the end of its period, so
	// the amount for the final second is that period's fee.
	last, _ := fee.Snap()
	amount, err := fee.Amount(last.Add(-time.Second), last)
	if err == nil {
		err = sums.Add(cmp.Or(terms.FeeCurrency, currency), bill.Micros(amount))
	}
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
