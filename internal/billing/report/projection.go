package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/forecast"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A chargeable is a Subscription that is activated, or that a date will activate, and has not been released.
type chargeable struct {
	forecast.Subscription

	budget     *bill.Budget
	sharesIdle bool
	err        error // Set if its fee is invalid.
}

// recordedBudget is a Subscription's budget as stored in its spec.
type recordedBudget struct {
	AmountMicros int64  `json:"amountMicros"`
	Currency     string `json:"currency"`
}

// project visits the expected entries of the hours that are not final.
func (c chargeable) project(month bill.Period, byDay bool, visit func(bill.Entry) error) error {
	entries, err := c.Project(month, byDay)
	if err = cmp.Or(c.err, err); err != nil {
		return fmt.Errorf("cannot forecast Subscription %s/%s: %w", c.Version.Namespace, c.Version.Name, err)
	}
	for _, e := range entries {
		err = errors.Join(err, visit(e))
	}
	return err
}

// accrue visits the part of the month's fee that has accrued and is not charged yet.
func (c chargeable) accrue(month bill.Period, visit func(bill.Entry) error) error {
	accrued, err := c.Accrued(month)
	if err != nil {
		return fmt.Errorf("cannot compute the fee of Subscription %s/%s: %w", c.Version.Namespace, c.Version.Name, err)
	}
	return visit(accrued)
}

// chargeables returns the selected Subscriptions that can still be charged, with their
// recent usage.
func (r *entryReader) chargeables(ctx context.Context) ([]chargeable, error) {
	type row struct {
		tick.ActivePeriod

		ID                   int64
		FinalEnd, ChargedEnd time.Time
		Fee                  *v1alpha1.SubscriptionFee
		FeeCurrency          string
		Budget               *recordedBudget
		SharesIdle           bool
	}
	dates, err := r.snapshot.schedule(ctx)
	if err != nil {
		return nil, err
	}
	var all []chargeable
	q := r.snapshot.Query("the terms of the Subscriptions", sqlFile("forecast_terms"), pgx.NamedArgs{"uids": r.uids, "starting": dates.starting()})
	err = postgres.Each(ctx, r.snapshot.Tx, q, func(s *row) error {
		c := chargeable{sharesIdle: s.SharesIdle}
		c.Version, c.Active, c.FinalEnd, c.FeeCurrency = r.versions[s.ID], s.ActivePeriod, s.FinalEnd, s.FeeCurrency
		c.Active = dates.apply(c.Version.UID, c.Active, c.FinalEnd)
		c.ChargedEnd, c.Idle = s.ChargedEnd, r.shares[c.Version.UID]
		if s.Budget != nil {
			c.budget = &bill.Budget{Amount: bill.Micros(s.Budget.AmountMicros), Currency: s.Budget.Currency}
		}
		if s.Fee != nil {
			var terms tick.Terms
			if terms, c.err = objects.FeeTerms(s.Fee); c.err == nil {
				c.Fee = &terms
			}
		}
		all = append(all, c)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return all, r.readSamples(ctx, all)
}

// readSamples sets the usage of each Subscription that has enough final hours.
func (r *entryReader) readSamples(ctx context.Context, all []chargeable) error {
	var (
		sampled  []*chargeable
		uids     []string
		from, to []time.Time
	)
	for i := range all {
		if sample, sufficient := all[i].Sample(); sufficient {
			all[i].Usage = map[forecast.Source]bill.Micros{}
			sampled, uids, from, to = append(sampled, &all[i]), append(uids, all[i].Version.UID), append(from, sample.From), append(to, sample.To)
		}
	}
	type row struct {
		forecast.Source

		Index  int
		Amount money.Micros
	}
	q := postgres.NewQuery("add up the recent usage", sqlFile("sample_sums"), pgx.NamedArgs{"cluster_id": r.snapshot.ClusterID, "uids": uids, "from": from, "to": to})
	return postgres.Each(ctx, r.snapshot.Tx, q, func(s *row) error {
		usage := sampled[s.Index].Usage
		sum, err := money.Sum(money.Micros(usage[s.Source]), s.Amount)
		usage[s.Source] = bill.Micros(sum)
		return err
	})
}
