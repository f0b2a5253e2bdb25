package allocation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
)

// Idle requests are expensive and can hang. These limits keep them from delaying the next
// run, which continues with the remaining hours.
const (
	maxIdleFailures = 3
	maxIdleTime     = 20 * time.Minute
)

var (
	errNoIdleItem   = errors.New("the response has no __idle__ item; check that OpenCost has node metrics and that its CLUSTER_ID matches them")
	errNoCurrency   = errors.New("no PriceBook names the currency of OpenCost's prices")
	errIdleTimeLeft = fmt.Errorf("the run's %s for idle cost are over", maxIdleTime)
)

// collectIdle stores the idle cost of the final hours that lack it. It runs after the
// usage is committed and never fails the run: an event reports what is still missing.
func (r *run) collectIdle(ctx context.Context) {
	bounded, cancel := context.WithTimeoutCause(ctx, maxIdleTime, errIdleTimeLeft)
	defer cancel()

	due, err := postgres.DueIdleHours(bounded, r.pool, r.scope, r.Settings.Limits.Oldest(r.pinned), r.now)
	if err != nil {
		r.warnIdle(ctx, "any hour", err)
		return
	}
	var missing []time.Time
	var failures []error
	for _, h := range due {
		if len(failures) < maxIdleFailures && bounded.Err() == nil {
			err := r.collectIdleHour(bounded, h.UTC())
			if err == nil {
				continue
			}
			failures = append(failures, err)
		}
		missing = append(missing, h)
	}
	r.Log.Info("Collected idle cost", "hours", len(due)-len(missing), "missing", len(missing))
	if len(missing) > 0 {
		slices.SortFunc(missing, time.Time.Compare)
		r.warnIdle(ctx, collection.DescribeHours(missing), cmp.Or(append([]error{context.Cause(bounded)}, failures...)...))
	}
}

func (r *run) warnIdle(ctx context.Context, hours string, cause error) {
	message := fmt.Sprintf("Cannot collect the idle cost of %s; it counts as 0 unless a run within MAX_BACKFILL_HOURS succeeds: %.500v", hours, cause)
	r.Log.Info(message, "reason", ReasonIdleCostMissing)
	r.warn(ctx, r.costJob, ReasonIdleCostMissing, message)
}

func (r *run) collectIdleHour(ctx context.Context, h time.Time) error {
	costs, err := r.fetchIdle(ctx, h)
	if err != nil {
		return errors.Join(err, postgres.RecordIdleFailure(ctx, r.pool, r.scope.ClusterID, h, err, r.now))
	}
	costs, prices := r.reprice(h, costs)
	return postgres.StoreIdleHour(ctx, r.pool, r.scope.ClusterID, h, costs, prices, r.now)
}

// fetchIdle reads the whole response, because only its end shows that it is valid.
func (r *run) fetchIdle(ctx context.Context, h time.Time) (idle.Costs, error) {
	if r.idlePrices.Currency == "" {
		return nil, errNoCurrency
	}
	ctx, cancel := context.WithTimeout(ctx, r.Settings.Timeouts.OpenCostFetch)
	defer cancel()

	query := r.query(h)
	query.Aggregate = "namespace" // The idle item is the same for any aggregation.
	query.IncludeIdle = true
	var costs idle.Costs
	for a, err := range r.Source.Allocations(ctx, query) {
		if err != nil {
			return nil, err
		}
		if a.Idle == nil {
			continue
		}
		costs, err = idle.NewCosts(a.Idle)
		if err != nil {
			return nil, err
		}
	}
	if costs == nil {
		return nil, errNoIdleItem
	}
	return costs, nil
}
