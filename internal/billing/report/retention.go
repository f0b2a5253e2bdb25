package report

import (
	"context"
	_ "embed"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

//go:embed sql/dropped.sql
var droppedSQL string

// RequireRetained returns a *bill.RefusalError if retention has dropped charges of
// the period, which would otherwise read as zero.
func (s *Snapshot) RequireRetained(ctx context.Context, p bill.Period) error {
	return s.requirePartitions(ctx, p, "subscription_charges", "charges")
}

// RequireAllocations is RequireRetained for the usage that charges are computed from.
func (s *Snapshot) RequireAllocations(ctx context.Context, p bill.Period) error {
	return s.requirePartitions(ctx, p, "provider_allocations", "allocations")
}

func (s *Snapshot) requirePartitions(ctx context.Context, p bill.Period, table, content string) error {
	args := s.Args()
	args["from"], args["to"], args["parent"] = p.From, p.To, table
	gaps, err := collect(ctx, s, "the partitions", droppedSQL, args, pgx.RowToStructByPos[bill.Period])
	if err != nil {
		return err
	}
	blockers := make([]bill.Blocker, len(gaps))
	for i, gap := range gaps {
		blockers[i] = bill.Blocker{
			Reason: bill.ReasonDataDropped, Subject: gap.String(),
			Message: fmt.Sprintf("retention has dropped the %s of this period; choose a later one, or read a closed month with the statements command", content),
		}
	}
	return bill.Refuse(blockers...)
}
