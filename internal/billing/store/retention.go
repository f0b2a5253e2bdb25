package store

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

const chargeTable = "subscription_charges"

// RequireRetained returns a *bill.RefusalError if retention has dropped charges of
// the period, which would otherwise read as zero.
func (s *Snapshot) RequireRetained(ctx context.Context, p bill.Period) error {
	return s.requirePartitions(ctx, p, chargeTable, "charges")
}

// RequireBilled is RequireRetained for a month whose amounts are to be computed again. It
// also refuses if only some of the charges that statements have billed are left.
func (s *Snapshot) RequireBilled(ctx context.Context, month bill.Month) error {
	if err := s.RequireRetained(ctx, month.Period()); err != nil {
		return err
	}
	lost, err := postgres.One[bool](ctx, s.Tx, s.Query("the billed charges", sqlFile("billed_exceeds_stored"), pgx.NamedArgs{"from": month.Start(), "to": month.End()}))
	if err != nil {
		return err
	}
	if !lost {
		return nil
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

// Gaps returns the parts of p that retention has dropped from a table. A month that is known to
// have had no charges is no gap in them.
func (s *Snapshot) Gaps(ctx context.Context, p bill.Period, table string) ([]bill.Period, error) {
	gaps, err := postgres.All[bill.Period](ctx, s.Tx, s.Query("the partitions", sqlFile("dropped"), pgx.NamedArgs{"from": p.From, "to": p.To, "parent": table}))
	if err != nil {
		return nil, err
	}
	if table != chargeTable {
		return gaps, nil
	}
	var lost []bill.Period
	for _, gap := range gaps {
		parts, err := s.withoutUncharged(ctx, gap)
		if err != nil {
			return nil, err
		}
		lost = append(lost, parts...)
	}
	return lost, nil
}

// withoutUncharged returns the parts of a dropped period that may have had charges.
func (s *Snapshot) withoutUncharged(ctx context.Context, gap bill.Period) ([]bill.Period, error) {
	var starts []time.Time
	for month := gap.Month(); month <= gap.LastMonth(); month = month.Next() {
		starts = append(starts, month.Start())
	}
	uncharged, err := postgres.All[bill.Month](ctx, s.Tx, s.Query("the months without charges", sqlFile("uncharged_months"), pgx.NamedArgs{"months": starts}))
	if err != nil {
		return nil, err
	}
	var parts []bill.Period
	for _, month := range uncharged {
		parts = append(parts, bill.Period{From: gap.From, To: month.Start()})
		gap.From = month.End()
	}
	return slices.DeleteFunc(append(parts, gap), func(p bill.Period) bool { return !p.From.Before(p.To) }), nil
}

func (s *Snapshot) requirePartitions(ctx context.Context, p bill.Period, table, content string) error {
	gaps, err := s.Gaps(ctx, p, table)
	if err != nil {
		return err
	}
	return RefuseDropped(gaps, content)
}

// RefuseDropped returns a *bill.RefusalError for the gaps, or nil if there are none. content
// names what was dropped.
func RefuseDropped(gaps []bill.Period, content string) error {
	blockers := make([]bill.Blocker, len(gaps))
	for i, gap := range gaps {
		blockers[i] = DroppedBlocker(gap.String(), content)
	}
	return bill.Refuse(blockers...)
}

// DroppedBlocker reports that retention has dropped the content of a period.
func DroppedBlocker(period, content string) bill.Blocker {
	return bill.Blocker{
		Reason: bill.ReasonDataDropped, Subject: period,
		Message: fmt.Sprintf("retention has dropped the %s of this period; choose a later one, or read a closed month with the statements command", content),
	}
}
