package statements

import (
	"cmp"
	"context"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// ReasonNeedsReview is a blocker: a total has changed by more than [CloseRequest.HoldAbove].
// Once it is approved, it is a warning.
const ReasonNeedsReview = "NeedsReview"

// A Hold lists the totals of a month that need approval.
type Hold struct {
	Changes  []statement.Change
	Approval string // The value that approves them.
	Approved bool   // The request has that value.
}

// checkChanges blocks on each total that exceeds HoldAbove. It runs in the transaction that
// issues the statements, so an approval covers exactly the totals that are stored.
func (d *draft) checkChanges(ctx context.Context, snap *store.Snapshot, lastClosed bill.Month) error {
	if d.HoldAbove == nil {
		return nil
	}
	last, err := query[statement.Subtotal](ctx, snap, "the last statements", sqlFile("last_subtotals"), nil)
	if err != nil {
		return err
	}
	changes := d.HoldAbove.Changes(d.statements, last, lastClosed)
	if len(changes) == 0 {
		return nil
	}
	approval := statement.Approval(d.Month, changes)
	d.hold = Hold{Changes: changes, Approval: approval, Approved: d.Approval == approval}
	for _, c := range changes {
		b := bill.Blocker{Reason: ReasonNeedsReview, Subject: cmp.Or(c.AccountName, c.Namespace), Message: c.Describe()}
		if !d.hold.Approved {
			d.blockers = append(d.blockers, b)
			continue
		}
		b.Message += " Approved with " + approval + "."
		d.warnings = append(d.warnings, b)
	}
	return nil
}
