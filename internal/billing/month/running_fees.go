package month

import (
	"context"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/forecast"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// An OfferingRef names an Offering as NAMESPACE/NAME. An empty UID stands for the newest of that name.
type OfferingRef struct{ Name, UID string }

// An OfferingFee is a valid fee. Its Currency is empty if the PriceBook decides.
type OfferingFee struct {
	Terms    tick.Terms
	Currency string
}

// OfferingFees returns the fee of each Offering's newest version, or nil if it has none.
func OfferingFees(ctx context.Context, s *store.Snapshot) (map[OfferingRef]*OfferingFee, error) {
	type row struct {
		Namespace, Name, UID, Currency string
		Fee                            *v1alpha1.SubscriptionFee
	}
	fees := map[OfferingRef]*OfferingFee{}
	err := postgres.Each(ctx, s.Tx, s.Query("the fees of the Offerings", sqlFile("offering_fees"), nil), func(o *row) error {
		var fee *OfferingFee
		if o.Fee != nil {
			// The charge run cannot charge an invalid fee either, and reports it.
			if terms, err := objects.FeeTerms(o.Fee); err == nil {
				fee = &OfferingFee{terms, o.Currency}
			}
		}
		name := o.Namespace + "/" + o.Name
		fees[OfferingRef{name, o.UID}] = fee
		fees[OfferingRef{name, ""}] = fee
		return nil
	})
	return fees, err
}

// runningFees returns what has accrued of the fees that a month will bill and has not charged yet,
// given the whole cluster's charges of that month. A fee counts as far as it is charged, like usage.
func (l *Loader) runningFees(ctx context.Context, month bill.Month, charges []store.ChargeSum) (lines []settlement.Line, _ error) {
	latest := map[string]*store.ChargeSum{}
	for i := range charges {
		if c := &charges[i]; c.Meter == meter.Subscription && (latest[c.UID] == nil || c.Last.After(latest[c.UID].Last)) {
			latest[c.UID] = c
		}
	}
	if len(latest) == 0 {
		return nil, nil
	}
	parties, err := l.clusterParties(ctx)
	if err != nil {
		return nil, err
	}
	fees, err := OfferingFees(ctx, l.snapshot)
	if err != nil {
		return nil, err
	}
	for uid, c := range latest {
		running, found := parties.Running(uid) // One that has ended gets a closing fee instead.
		fee := fees[OfferingRef{running.Offering, running.OfferingUID}]
		if !found || fee == nil {
			continue
		}
		s := forecast.Subscription{Fee: &fee.Terms, Active: tick.ActivePeriod{ActivatedAt: running.ActivatedAt}, ChargedEnd: chargedEnd(c)}
		accrued, err := s.Accrued(month)
		if err != nil {
			continue // The charge run reports a fee that overflows, which must not fail the bills of others.
		}
		line := c.Line("")
		lines = append(lines, settlement.Line{Kind: line.Kind, UID: uid, Period: month, Meter: line.Meter, Currency: line.Currency, Amount: money.Micros(accrued.Amount)})
	}
	return lines, nil
}

// chargedEnd returns until when the latest sum of a fee has charged it. The hour in progress has a
// provisional row of zero.
func chargedEnd(c *store.ChargeSum) time.Time {
	if c.Final || c.Amount != 0 {
		return c.Last.Add(hour.Length)
	}
	return c.Last
}
