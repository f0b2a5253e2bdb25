package explain

import (
	"cmp"
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// MonthlyTerms show what an Offering's monthly terms make of one meter, class and currency.
type MonthlyTerms struct {
	Meter    string `json:"meter"`
	Class    string `json:"class,omitempty"`
	Currency string `json:"currency"`
	Offering string `json:"offering"`

	// Pool is nil if the terms apply to a whole BillingAccount that the caller may not read.
	Pool *Pool `json:"pool"`

	// Own is the part of the explained Subscription. It is nil without Pool, and for an account.
	Own *Share `json:"own,omitempty"`
}

// Source returns the meter with its class.
func (t MonthlyTerms) Source() string { return string(meter.Name(t.Meter).WithClass(t.Class)) }

// A Pool is the usage to which terms apply together. It costs Charged × Weighted ÷ Quantity.
type Pool struct {
	contract.Weighing
	Share

	Subscriptions int    `json:"subscriptions"`
	Subscription  string `json:"subscription,omitempty"` // NAMESPACE/NAME, if there is only one.

	RoundUpTo decimal.Decimal `json:"roundUpTo"` // Zero does not round.
	Included  decimal.Decimal `json:"included"`
	Tiers     contract.Tiers  `json:"tiers"`

	// MonthHours is set if the terms count unit-months. The quantities are still in unit-hours.
	MonthHours int64 `json:"monthHours,omitempty"`
}

// A Share holds charges, including re-ratings, and the line that the terms add to them.
type Share struct {
	Charged    bill.Micros `json:"chargedMicros"`
	Difference bill.Micros `json:"differenceMicros"`
}

func (r *Report) addTerms(ctx context.Context, s *store.Snapshot, selected meter.Name) error {
	if !r.IsMonth() {
		return nil
	}
	settled, err := month.OfSubscription(ctx, s, r.UID, r.Month())
	if err != nil {
		return err
	}
	settled.Pools = slices.DeleteFunc(settled.Pools, func(p settlement.Pool) bool { return selected != "" && !selected.Covers(p.Meter) })
	r.Terms, err = termsOf(settled, r.UID)
	if err != nil {
		return err
	}
	r.TermsEstimated = len(r.Terms) > 0 && !settled.Closed
	return nil
}

// termsOf describes the pools, with the share of a Subscription unless uid is empty.
func termsOf(settled month.Breakdown, uid string) ([]MonthlyTerms, error) {
	type source struct {
		uid, currency string
		meter         meter.Name
	}
	charged := map[source]money.Micros{}
	added := map[source]money.Micros{}
	versions := map[string]int64{}
	for _, l := range settled.Lines {
		key := source{l.UID, l.Currency, l.Meter}
		sums := charged
		if l.Kind == bill.KindTerms {
			sums = added
		} else if l.Kind != bill.KindCharge && l.Kind != bill.KindRerate {
			continue
		}
		sum, err := money.Sum(sums[key], l.Amount)
		if err != nil {
			return nil, err
		}
		sums[key] = sum
		versions[l.UID] = max(versions[l.UID], l.VersionID)
	}
	var all []MonthlyTerms
	for _, p := range settled.Pools {
		v := settled.Versions[versions[cmp.Or(uid, p.UIDs[0])]]
		t := MonthlyTerms{Meter: string(p.Meter.Meter()), Class: p.Meter.Class(), Currency: p.Currency, Offering: v.Offering}
		if p.AccountUID != "" && settled.Partial {
			all = append(all, t)
			continue
		}
		t.Pool = &Pool{Weighing: p.Weighing, Subscriptions: len(p.UIDs), RoundUpTo: p.Terms.RoundUpTo, Included: p.Terms.Included, Tiers: p.Terms.Tiers}
		t.Pool.MonthHours = p.MonthHours
		t.Pool.Charged = bill.Micros(p.Charged)
		if len(p.UIDs) == 1 {
			t.Pool.Subscription = v.Namespace + "/" + v.Name
		}
		for _, member := range p.UIDs {
			t.Pool.Difference += bill.Micros(added[source{member, p.Currency, p.Meter}]) // The settlement computed this sum.
		}
		if uid != "" {
			own := source{uid, p.Currency, p.Meter}
			t.Own = &Share{Charged: bill.Micros(charged[own]), Difference: bill.Micros(added[own])}
		}
		all = append(all, t)
	}
	slices.SortFunc(all, func(a, b MonthlyTerms) int {
		return cmp.Or(cmp.Compare(a.Source(), b.Source()), cmp.Compare(a.Currency, b.Currency), cmp.Compare(a.Offering, b.Offering),
			cmp.Compare(cmp.Or(a.Pool, &Pool{}).Subscription, cmp.Or(b.Pool, &Pool{}).Subscription))
	})
	return all, nil
}
