package report

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// requireSummed is like [store.Snapshot.RequireRetained] for the part p of a bill, but accepts
// dropped charges that the stored sums replace.
func requireSummed(ctx context.Context, s *store.Snapshot, q Query, p bill.Period) error {
	gaps, err := s.Gaps(ctx, p, "subscription_charges")
	if err != nil {
		return err
	}
	var lost []bill.Period
	for _, gap := range gaps {
		rest, err := unsummed(ctx, s, q, gap)
		if err != nil {
			return err
		}
		for _, p := range rest { // It may precede the first charge.
			dropped, err := s.Gaps(ctx, p, "subscription_charges")
			if err != nil {
				return err
			}
			lost = append(lost, dropped...)
		}
	}
	return store.RefuseDropped(lost, "charges")
}

// unsummed returns the parts of a dropped period that a bill cannot read from the sums.
func unsummed(ctx context.Context, s *store.Snapshot, q Query, gap bill.Period) (rest []bill.Period, err error) {
	if bill.ByOrigin(q.By) {
		return []bill.Period{gap}, nil
	}
	months, err := summedMonths(ctx, s, gap)
	if err != nil {
		return nil, err
	}
	uids, err := s.UIDs(ctx, q.Subscription)
	if err != nil {
		return nil, err
	}
	if months, err = withoutEstimates(ctx, s, q, uids, months); err != nil {
		return nil, err
	}
	starts := make([]time.Time, len(months))
	for i, month := range months {
		starts[i] = month.Start()
	}
	end := wholeDays(gap).To
	last := bill.MonthOf(end).Start()
	summed := s.Query("the sums", sqlFile("sums_replace_rows"), pgx.NamedArgs{"months": starts, "uids": uids, "last_month": last, "hours": int(end.Sub(last).Hours())})
	err = postgres.Each(ctx, s.Tx, summed, func(month *bill.Month) error {
		if days := wholeDays(gap.Within(month.Period())); days.From.Before(days.To) {
			rest = append(rest, bill.Period{From: gap.From, To: days.From})
			gap.From = days.To
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(append(rest, gap), func(p bill.Period) bool { return !p.From.Before(p.To) }), nil
}

// withoutEstimates removes the months that are open and may have idle shares or contract lines,
// which need the rows.
func withoutEstimates(ctx context.Context, s *store.Snapshot, q Query, uids []string, months []bill.Month) ([]bill.Month, error) {
	if q.FinalOnly || q.ChargesOnly {
		return months, nil
	}
	loader, err := month.NewLoader(ctx, s, month.Options{})
	if err != nil {
		return nil, err
	}
	isOpen := func(m bill.Month) bool { return !loader.Closes().Closed(m) }
	if !slices.ContainsFunc(months, isOpen) {
		return months, nil
	}
	versions, err := s.Versions(ctx, nil)
	if err != nil {
		return nil, err
	}
	computes, err := loader.Computes(ctx, month.Subscriptions{UIDs: uids, Versions: versions})
	if err != nil {
		return nil, err
	}
	if computes {
		return slices.DeleteFunc(months, isOpen), nil
	}
	return months, nil
}
