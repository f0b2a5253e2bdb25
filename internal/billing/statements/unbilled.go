package statements

import (
	"context"
	"fmt"

	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/unbilled"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// Warnings about usage that no Subscription pays for, or that several do.
const (
	ReasonUsageUnbilled    = "UsageUnbilled"
	ReasonUsageBilledTwice = "UsageBilledTwice"
)

// checkUnbilled adds a warning for each meter and way in which its usage leaks.
func (d *draft) checkUnbilled(ctx context.Context, snap *report.Snapshot) error {
	summary, err := unbilled.Summarize(ctx, snap, d.Month, d.Now)
	for _, f := range summary.Findings {
		reason := ReasonUsageUnbilled
		if f.Kind == unbilled.Doubled {
			reason = ReasonUsageBilledTwice
		}
		if !f.Free() {
			d.warnings = append(d.warnings, bill.Blocker{
				Reason: reason, Subject: string(f.Meter),
				Message: fmt.Sprintf("%s. List it with unbilled --period %s, and correct it with adjust.", f, d.Month),
			})
		}
	}
	return err
}
