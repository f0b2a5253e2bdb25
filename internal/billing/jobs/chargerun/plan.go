package chargerun

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// maxCatchUpYears limits how far back a run charges. No controller can have set
// an earlier activation time.
const maxCatchUpYears = 50

// A plan is the output of the loader: what to charge, and at which rates.
type plan struct {
	pinned      charge.Run           // The hour of the run, and the hour before which usage is final.
	subs        []*subscriptionState // Sorted by uid, like the database keys.
	priceBooks  charge.PriceBooks
	feeCurrency string                  // Empty if no PriceBook is active.
	uncounted   postgres.Hours          // The hours for which to sum the usage that no Subscription selects.
	costJob     *corev1.ObjectReference // Nil for a manual run.

	inUse        postgres.KindsInUse
	measured     []meter.Name // The Prometheus meters, whether or not any Subscription uses them.
	measuredFrom time.Time    // The first hour in which to look for series that no Subscription selects.
}

// planWindows sets the hours left to charge on each Subscription, which are those after
// its watermark (latest final hour), and creates the monthly partitions for them.
func (l loader) planWindows(ctx context.Context, p plan) error {
	var uids []string
	for _, s := range p.subs {
		if s.chargeable() {
			uids = append(uids, s.uid)
		}
	}
	watermarks, err := postgres.Watermarks(ctx, l.db.pool, l.db.clusterID, uids)
	if err != nil {
		return err
	}

	oldest := p.pinned.Hour
	limit := oldest.AddDate(-maxCatchUpYears, 0, 0)
	for _, s := range p.subs {
		if !s.chargeable() {
			continue
		}
		s.expectEnd(watermarks[s.uid])
		s.windows = s.calculator.Windows(p.pinned, watermarks[s.uid])
		if s.superseded() {
			s.windows = s.windows.Before(*s.missing.SuccessorActivatedAt)
		}
		if s.windows.Count() > 0 && s.windows.First.Before(limit) {
			s.fail(fmt.Errorf("cannot charge from hour %s: it is more than %d years ago", s.windows.First.Format(time.RFC3339), maxCatchUpYears))
			continue
		}
		if s.windows.Count() > 0 && s.windows.First.Before(oldest) {
			oldest = s.windows.First
		}
	}
	_, err = postgres.EnsureMonths(ctx, l.db.pool, oldest, p.pinned.Hour.Add(hour.Length))
	return err
}
