package charge

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/finops/hour"
	"github.com/provider-finops/provider-finops/internal/finops/tick"
)

// Lag is how far behind now the slowest Subscription is settled, of those that are
// still charged: who has ended counts until its last hour is final. The lives, and
// the latest final hours of those that have one, are by uid. Without anybody to be
// charged nobody lags behind.
func Lag(now time.Time, periods map[string]tick.Life, finalThrough map[string]time.Time) time.Duration {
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
