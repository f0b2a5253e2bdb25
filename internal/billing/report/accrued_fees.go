package report

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/accrual"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// A subscriptionFee is a fee with the id of its Subscription's newest version.
type subscriptionFee struct {
	accrual.Fee

	newest int64
}

// A feeSum is a row of fee_sums.sql.
type feeSum struct {
	store.MonthHours

	UID, Currency   string
	Final, HasTicks bool
}

// feeSums are the sums of one fee, ordered by their last hour.
type feeSums []feeSum

// currency returns the currency of the fee that is due at a time. If that fee is not charged yet,
// it returns the currency of the latest charge.
func (all feeSums) currency(due time.Time) string {
	if i := slices.IndexFunc(all, func(s feeSum) bool { return s.Has(due.Add(-time.Second)) }); i >= 0 {
		return all[i].Currency
	}
	if len(all) == 0 {
		return bill.UnknownCurrency
	}
	return all[len(all)-1].Currency
}

// readFees returns, by uid, the selected fees that can accrue in the query's period or in the
// months of its estimate. It reads them once. The tables are joined here, because a join can
// take a remote scan for each Subscription on a hub.
func (r *entryReader) readFees(ctx context.Context) (map[string]*subscriptionFee, error) {
	if r.fees != nil {
		return r.fees, nil
	}
	since := r.query.Period.From
	if open := r.estimate.Open; len(open) > 0 && open[0].Start().Before(since) {
		since = open[0].Start()
	}
	sums, err := r.readFeeSums(ctx, since)
	if err != nil {
		return nil, err
	}
	r.fees, err = r.readFeeTerms(ctx, sums)
	if err != nil {
		return nil, err
	}
	if len(r.fees) == 0 {
		return r.fees, nil
	}
	if err := r.readFeeProgress(ctx, sums); err != nil {
		return nil, err
	}
	return r.fees, nil
}

// readFeeSums returns the sums from a month on, by uid.
func (r *entryReader) readFeeSums(ctx context.Context, since time.Time) (map[string]feeSums, error) {
	closed := r.loader.Closes()
	sums := map[string]feeSums{}
	q := r.snapshot.Query("the sums of the fees", sqlFile("fee_sums"), pgx.NamedArgs{"uids": r.uids, "since": since})
	err := postgres.Each(ctx, r.snapshot.Tx, q, func(row *feeSum) error {
		s := *row
		s.Hours.Bytes = slices.Clone(s.Hours.Bytes)
		if s.Currency == "" || s.Currency == bill.UnknownCurrency {
			s.Currency = cmp.Or(closed.Covering(bill.MonthOf(s.Month)).AssumedCurrency, bill.UnknownCurrency)
		}
		sums[s.UID] = append(sums[s.UID], s)
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, own := range sums {
		slices.SortFunc(own, func(a, b feeSum) int { return a.LastHour().Compare(b.LastHour()) })
	}
	return sums, nil
}

// readFeeTerms returns the fees without their progress. It omits released Subscriptions without sums.
func (r *entryReader) readFeeTerms(ctx context.Context, sums map[string]feeSums) (map[string]*subscriptionFee, error) {
	type row struct {
		tick.ActivePeriod

		IDs                  []int64
		ValidFrom            []time.Time
		Released             bool
		Namespace, Name, UID string // Of the Offering.
	}
	offerings, err := month.OfferingFees(ctx, r.snapshot)
	if err != nil {
		return nil, err
	}
	fees := map[string]*subscriptionFee{}
	q := r.snapshot.Query("the fees of the Subscriptions", sqlFile("accrual_terms"), pgx.NamedArgs{"uids": r.uids})
	err = postgres.Each(ctx, r.snapshot.Tx, q, func(s *row) error {
		newest := s.IDs[len(s.IDs)-1]
		if r.versions[newest] == nil {
			return missingVersion(newest)
		}
		uid := r.versions[newest].UID
		offered := offerings[month.OfferingRef{Name: s.Namespace + "/" + s.Name, UID: s.UID}]
		if offered == nil || s.ActivatedAt.IsZero() || s.Released && sums[uid] == nil {
			return nil
		}
		fee := accrual.Fee{Terms: offered.Terms, Active: s.ActivePeriod, Released: s.Released, Currency: sums[uid].currency}
		if offered.Currency != "" {
			fee.Currency = func(time.Time) string { return offered.Currency }
		}
		for i, id := range s.IDs {
			fee.Versions = append(fee.Versions, accrual.Version{Version: r.versions[id], From: s.ValidFrom[i]})
		}
		fees[uid] = &subscriptionFee{Fee: fee, newest: newest}
		return nil
	})
	return fees, err
}

// A feeHour is an hour of a Subscription.
type feeHour struct {
	UID  string
	Hour time.Time
}

// readFeeProgress sets the ChargedEnd and FinalEnd of each fee.
func (r *entryReader) readFeeProgress(ctx context.Context, sums map[string]feeSums) error {
	q := r.snapshot.Query("the watermarks", sqlFile("fee_watermarks"), pgx.NamedArgs{"uids": r.uids})
	err := postgres.Each(ctx, r.snapshot.Tx, q, func(w *feeHour) error {
		if fee := r.fees[w.UID]; fee != nil {
			fee.FinalEnd = w.Hour.Add(hour.Length)
			fee.ChargedEnd = fee.FinalEnd
		}
		return nil
	})
	if err != nil {
		return err
	}
	mayTick := map[string]time.Time{}
	for uid, fee := range r.fees {
		if len(sums[uid]) == 0 {
			continue
		}
		latest := &sums[uid][len(sums[uid])-1]
		switch start := latest.LastHour(); {
		case start.Before(fee.FinalEnd):
		case latest.Final: // After the watermark, this is a closing fee.
			fee.FinalEnd = start.Add(hour.Length)
			fee.ChargedEnd = fee.FinalEnd
		default: // Unless it has ticks, this is the hour in progress.
			fee.ChargedEnd = start
			if latest.HasTicks {
				mayTick[uid] = start.UTC()
			}
		}
	}
	return r.readLastTicks(ctx, mayTick)
}

// readLastTicks counts each fee's last hour as charged if it has ticks. A sum does not say which
// of its hours have them.
func (r *entryReader) readLastTicks(ctx context.Context, last map[string]time.Time) error {
	if len(last) == 0 {
		return nil
	}
	q := r.snapshot.Query("the latest fees", sqlFile("ticked_hours"), pgx.NamedArgs{
		"uids": slices.Sorted(maps.Keys(last)), "hours": slices.Compact(slices.SortedFunc(maps.Values(last), time.Time.Compare)),
	})
	return postgres.Each(ctx, r.snapshot.Tx, q, func(h *feeHour) error {
		if h.Hour.Equal(last[h.UID]) {
			r.fees[h.UID].ChargedEnd = h.Hour.Add(hour.Length)
		}
		return nil
	})
}
