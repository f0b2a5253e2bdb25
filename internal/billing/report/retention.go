package report

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// RequireRetained returns a *bill.RefusalError if retention has dropped charges of
// the period, which would otherwise read as zero.
func (s *Snapshot) RequireRetained(ctx context.Context, p bill.Period) error {
	return s.requirePartitions(ctx, p, "subscription_charges", "charges")
}

// RequireBilled is RequireRetained for a month whose amounts are to be computed again. It
// also refuses if only some of the charges that statements have billed are left.
func (s *Snapshot) RequireBilled(ctx context.Context, month bill.Period) error {
	if err := s.RequireRetained(ctx, month); err != nil {
		return err
	}
	lost, err := postgres.One[bool](ctx, s.Tx, s.Query("the billed charges", sqlFile("billed_exceeds_stored"), pgx.NamedArgs{"from": month.From, "to": month.To}))
	if err != nil || !lost {
		return err
	}
	return bill.Refuse(bill.Blocker{
		Reason: bill.ReasonDataDropped, Subject: month.String(),
		Message: "retention has dropped charges that statements billed for this month; book a correction with adjust instead",
	})
}

// RequireAllocations is RequireRetained for the usage that charges are computed from.
func (s *Snapshot) RequireAllocations(ctx context.Context, p bill.Period) error {
	return s.requirePartitions(ctx, p, "provider_allocations", "allocations")
}

// RequireSeries is RequireAllocations for custom meters.
func (s *Snapshot) RequireSeries(ctx context.Context, p bill.Period, meters []meter.Name) error {
	if len(meters) == 0 {
		return nil
	}
	dropped, err := postgres.ReadDroppedSeries(ctx, s.Tx, postgres.CustomQuery{ClusterID: s.ClusterID, Meters: meters, First: p.From, End: p.To})
	if err != nil {
		return err
	}
	blockers := make([]bill.Blocker, len(dropped))
	for i, d := range dropped {
		blockers[i] = bill.Blocker{
			Reason: bill.ReasonDataDropped, Subject: bill.Period{From: d.First, To: d.End}.String(),
			Message: fmt.Sprintf("retention has dropped the usage of meter %s in this period; choose a later one, or read a closed month with the statements command", d.Meter),
		}
	}
	return bill.Refuse(blockers...)
}

// requireSummed is RequireRetained for the part p of a bill, where the stored sums can stand for
// dropped charges.
func (s *Snapshot) requireSummed(ctx context.Context, q Query, p bill.Period) error {
	gaps, err := s.gaps(ctx, p, "subscription_charges")
	if err != nil {
		return err
	}
	var lost []bill.Period
	for _, gap := range gaps {
		rest, err := s.unsummed(ctx, q, gap)
		if err != nil {
			return err
		}
		for _, p := range rest { // It may precede the first charge.
			dropped, err := s.gaps(ctx, p, "subscription_charges")
			if err != nil {
				return err
			}
			lost = append(lost, dropped...)
		}
	}
	return refuseDropped(lost, "charges")
}

// unsummed returns the parts of a dropped period that a bill cannot read from the sums.
func (s *Snapshot) unsummed(ctx context.Context, q Query, gap bill.Period) (rest []bill.Period, err error) {
	if bill.ByOrigin(q.By) {
		return []bill.Period{gap}, nil
	}
	months, err := s.summedMonths(ctx, gap)
	if err != nil {
		return nil, err
	}
	uids, err := s.UIDs(ctx, q.Subscription)
	if err != nil {
		return nil, err
	}
	if months, err = s.withoutEstimates(ctx, q, uids, months); err != nil {
		return nil, err
	}
	starts := make([]time.Time, len(months))
	for i, month := range months {
		starts[i] = month.From
	}
	end := wholeDays(gap).To
	last := bill.MonthOf(end).From
	summed := s.Query("the sums", sqlFile("sums_replace_rows"), pgx.NamedArgs{"months": starts, "uids": uids, "last_month": last, "hours": int(end.Sub(last).Hours())})
	err = postgres.Each(ctx, s.Tx, summed, func(month *time.Time) error {
		if days := wholeDays(gap.Within(bill.MonthOf(*month))); days.From.Before(days.To) {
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
func (s *Snapshot) withoutEstimates(ctx context.Context, q Query, uids []string, months []bill.Period) ([]bill.Period, error) {
	all, err := s.closes(ctx)
	isOpen := func(month bill.Period) bool { return !month.From.Before(all.firstOpen()) }
	if err != nil || q.FinalOnly || q.ChargesOnly || !slices.ContainsFunc(months, isOpen) {
		return months, err
	}
	contracts, err := s.NewContracts(ctx, nil)
	if err != nil {
		return nil, err
	}
	versions, err := s.Versions(ctx, nil)
	if err != nil {
		return nil, err
	}
	settler, err := s.NewSettler(ctx, uids, versions)
	if settler != nil || contracts != nil {
		months = slices.DeleteFunc(months, isOpen)
	}
	return months, err
}

// gaps returns the parts of p that retention has dropped from a table.
func (s *Snapshot) gaps(ctx context.Context, p bill.Period, table string) ([]bill.Period, error) {
	return postgres.All[bill.Period](ctx, s.Tx, s.Query("the partitions", sqlFile("dropped"), pgx.NamedArgs{"from": p.From, "to": p.To, "parent": table}))
}

func (s *Snapshot) requirePartitions(ctx context.Context, p bill.Period, table, content string) error {
	gaps, err := s.gaps(ctx, p, table)
	if err != nil {
		return err
	}
	return refuseDropped(gaps, content)
}

func refuseDropped(gaps []bill.Period, content string) error {
	blockers := make([]bill.Blocker, len(gaps))
	for i, gap := range gaps {
		blockers[i] = droppedBlocker(gap.String(), content)
	}
	return bill.Refuse(blockers...)
}

func droppedBlocker(period, content string) bill.Blocker {
	return bill.Blocker{
		Reason: bill.ReasonDataDropped, Subject: period,
		Message: fmt.Sprintf("retention has dropped the %s of this period; choose a later one, or read a closed month with the statements command", content),
	}
}
