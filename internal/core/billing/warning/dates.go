package warning

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// FeeBeyondEnd warns if a Subscription pays for time after the end of its active period.
func FeeBeyondEnd(terms tick.Terms, active tick.ActivePeriod) []Warning {
	fee := terms.Apply(active)
	if !fee.PaidUntil().After(active.DeactivatedAt) {
		return nil
	}
	cause := "the last period is charged in full; end at that time, or use an Offering with proration Exact"
	if terms.BillMinPeriods && !fee.MinPeriodsPassed(active.DeactivatedAt) {
		cause = "the Offering has billMinPeriods"
	}
	return []Warning{newf(ReasonFeeBeyondEndDate, "the fee is charged until %s, after endsAt, because %s", fee.PaidUntil().Format(time.RFC3339), cause)}
}
