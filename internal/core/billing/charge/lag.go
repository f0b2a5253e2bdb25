package charge

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// Lag returns the longest time for which any Subscription has no final charges,
// or zero if there is nothing to charge. A deactivated Subscription counts until
// its last hour is final. Both maps are keyed by UID; finalThrough holds the
// start of the latest final hour.
func Lag(now time.Time, periods map[string]tick.ActivePeriod, finalThrough map[string]time.Time) time.Duration {
	var lag time.Duration
	for uid, active := range periods {
		if active.ActivatedAt.IsZero() {
			continue
		}
		finalEnd := active.ActivatedAt
		if through, ok := finalThrough[uid]; ok && through.Add(hour.Length).After(finalEnd) {
			finalEnd = through.Add(hour.Length)
		}
		if active.Ended() && !finalEnd.Before(active.DeactivatedAt) {
			continue
		}
		lag = max(lag, now.Sub(finalEnd))
	}
	return lag
}
