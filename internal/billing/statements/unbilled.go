package statements

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// Warnings about usage that no Subscription pays for, that several do, or that was not checked.
const (
	ReasonUsageUnbilled    = "UsageUnbilled"
	ReasonUsageBilledTwice = "UsageBilledTwice"
	ReasonUsageNotChecked  = "UsageNotChecked"
)

// checkUnbilled warns, for each meter, about usage that no Subscription pays for, that has no
// rate, or that is billed twice. A warning must not prevent the close, so the check runs in a
// savepoint and its failure is a warning too.
func (d *draft) checkUnbilled(ctx context.Context, snap *store.Snapshot) {
	var summary unbilled.Summary
	err := pgx.BeginFunc(ctx, snap.Tx, func(savepoint pgx.Tx) (err error) {
		nested := *snap
		nested.Tx = savepoint
		summary, err = unbilled.Summarize(ctx, &nested, d.Month.Period(), d.Now)
		return err
	})
	if err != nil {
		d.warnNotChecked(fmt.Sprintf("No hour was checked for unbilled usage: %v", err))
		return
	}
	for _, f := range summary.Findings {
		if f.Free() {
			continue
		}
		reason := ReasonUsageUnbilled
		if f.Kind == unbilled.Doubled {
			reason = ReasonUsageBilledTwice
		}
		d.warnings = append(d.warnings, bill.Blocker{
			Reason: reason, Subject: string(f.Meter),
			Message: fmt.Sprintf("%s. List it with unbilled --period %s, and correct it with adjust.", f, d.Month),
		})
	}
	if summary.Unchecked > 0 {
		d.warnNotChecked(fmt.Sprintf("%d of %d hours were not checked for unbilled usage", summary.Unchecked, summary.Unchecked+summary.Hours))
	}
}

func (d *draft) warnNotChecked(text string) {
	d.warnings = append(d.warnings, bill.Blocker{
		Reason: ReasonUsageNotChecked, Subject: d.Month.String(),
		Message: fmt.Sprintf("%s. Run unbilled --period %s.", text, d.Month),
	})
}
