package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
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
func (c chargeable) project(month bill.Month, byDay bool, visit func(bill.Entry) error) error {
	if c.err != nil {
		return c.cannotForecast(c.err)
	}
	entries, err := c.Project(month, byDay)
	if err != nil {
		return c.cannotForecast(err)
	}
	// A budget uses an incomplete forecast, so a failed entry must not drop the others.
	for _, e := range entries {
		err = errors.Join(err, visit(e))
	}
	return err
}

func (c chargeable) cannotForecast(err error) error {
	return fmt.Errorf("cannot forecast Subscription %s/%s: %w", c.Version.Namespace, c.Version.Name, err)
}

// accrue visits the part of the month's fee that has accrued and is not charged yet.
func (c chargeable) accrue(month bill.Month, visit func(bill.Entry) error) error {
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
	dates, err := readSchedule(ctx, r.snapshot)
	if err != nil {
		return nil, err
	}
	var all []chargeable
	q := r.snapshot.Query("the terms of the Subscriptions", sqlFile("forecast_terms"), pgx.NamedArgs{"uids": r.uids, "starting": dates.starting()})
	err = postgres.Each(ctx, r.snapshot.Tx, q, func(s *row) error {
		version := r.versions[s.ID]
		c := chargeable{sharesIdle: s.SharesIdle, Subscription: forecast.Subscription{
			Version: version, Active: dates.apply(version.UID, s.ActivePeriod, s.FinalEnd),
			FinalEnd: s.FinalEnd, ChargedEnd: s.ChargedEnd, FeeCurrency: s.FeeCurrency, Idle: r.shares[version.UID],
		}}
		if s.Budget != nil {
			c.budget = &bill.Budget{Amount: bill.Micros(s.Budget.AmountMicros), Currency: s.Budget.Currency}
		}
		if s.Fee != nil {
			terms, err := objects.FeeTerms(s.Fee)
			if err != nil {
				c.err = err
			} else {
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
	samples := map[string]*sample{} // By uid.
	sampled := map[bill.Month]*sumQuery{}
	for i := range all {
		p, sufficient := all[i].Sample()
		if !sufficient {
			continue
		}
		all[i].Usage = map[forecast.Source]bill.Micros{}
		uid := all[i].Version.UID
		samples[uid] = &sample{hours: p, days: wholeDays(p), usage: all[i].Usage}
		for _, days := range wholeDays(p).Split(false) {
			month := days.Month()
			q := cmp.Or(sampled[month], &sumQuery{days: days, usageOnly: true})
			sampled[month] = q
			q.uids = append(q.uids, uid)
			q.days = q.days.Including(days)
		}
	}
	for _, q := range sampled {
		err := eachSum(ctx, r.snapshot, *q, func(s *storedSum) error {
			if v := r.versions[s.VersionID]; v != nil && samples[v.UID] != nil {
				return samples[v.UID].addDays(s)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return r.readSampleEdges(ctx, samples)
}

// A sample adds up the usage charges of one Subscription's recent hours.
type sample struct {
	hours bill.Period
	days  bill.Period // The part that is read from the stored sums.
	usage map[forecast.Source]bill.Micros
}

func (s *sample) add(source forecast.Source, amount money.Micros) error {
	sum, err := money.Sum(money.Micros(s.usage[source]), amount)
	if err != nil {
		return err
	}
	s.usage[source] = bill.Micros(sum)
	return nil
}

func (s *sample) addDays(sum *storedSum) error {
	if sum.needsRows() {
		s.days = bill.Period{From: s.hours.To, To: s.hours.To}
		clear(s.usage)
	}
	return sum.eachDay(s.days, func(_ int, amount money.Micros) error {
		return s.add(forecast.Source{Meter: sum.Meter, Currency: sum.Currency}, amount)
	})
}

// readSampleEdges adds the hours that are not in a sample's days.
func (r *entryReader) readSampleEdges(ctx context.Context, samples map[string]*sample) error {
	var (
		uids     []string
		from, to []time.Time
	)
	for _, uid := range slices.Sorted(maps.Keys(samples)) { // In the order of the index.
		s := samples[uid]
		for _, edge := range []bill.Period{{From: s.hours.From, To: s.days.From}, {From: s.days.To, To: s.hours.To}} {
			if edge.From.Before(edge.To) {
				uids = append(uids, uid)
				from = append(from, edge.From)
				to = append(to, edge.To)
			}
		}
	}
	type row struct {
		forecast.Source

		Index  int
		Amount money.Micros
	}
	q := postgres.NewQuery("add up the recent usage", sqlFile("sample_sums"), pgx.NamedArgs{"cluster_id": r.snapshot.ClusterID, "uids": uids, "from": from, "to": to})
	return postgres.Each(ctx, r.snapshot.Tx, q, func(s *row) error { return samples[uids[s.Index]].add(s.Source, s.Amount) })
}
