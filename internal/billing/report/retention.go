package report

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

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
	gaps, err := postgres.All[bill.Period](ctx, s.Tx, s.Query("the partitions", sqlFile("dropped"), pgx.NamedArgs{"from": p.From, "to": p.To, "parent": table}))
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
