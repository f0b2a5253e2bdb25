package chargerun

import (
	"context"
	"fmt"

	"github.com/go-logr/logr"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A writer is the second step of a run. It stores the charges of a plan.
type writer struct {
	db        database
	scope     scope
	maxAmount money.Micros // See Settings.MaxAmount.
	reporter  eventReporter
	log       logr.Logger
}

// rowCounts counts changed charge rows.
type rowCounts struct{ written, deleted int64 }

// write stores the hourly charges and the last charges of deleted Subscriptions, and
// returns those whose finalizer can now be removed. It returns an error only if it
// cannot start or ctx is done; other failures are recorded per Subscription.
func (w writer) write(ctx context.Context, p plan) ([]*subscriptionState, rowCounts, error) {
	totals, err := w.writeBatches(ctx, p)
	if err != nil {
		return nil, rowCounts{}, err
	}
	totals.tally.logTotals(w.log)
	totals.unbilled.report(ctx, w.reporter)
	closedOut := w.closeOut(ctx, p, &totals.counts)
	return closedOut, totals.counts, nil
}

// writeBatches charges the closed hours, oldest first, and then the current hour.
// A failed batch fails only the Subscriptions that have an hour in it.
func (w writer) writeBatches(ctx context.Context, p plan) (batchTotals, error) {
	bw, err := openBatchWriter(ctx, w.db, p, w.maxAmount)
	if err != nil {
		return batchTotals{}, err
	}
	defer bw.close(ctx)

	for _, b := range append(p.closedBatches(), p.currentBatch()) {
		if err := bw.write(ctx, b); err != nil {
			b.fail(p.subs, err)
		}
		if ctx.Err() != nil {
			return batchTotals{}, fmt.Errorf("cannot continue charging: %w", context.Cause(ctx))
		}
	}
	if w.scope.kind != scopeOne {
		bw.checkSources(ctx, w.log)
	}
	if w.scope.kind == scopeAll {
		bw.updatePools(ctx, w.reporter)
		bw.reportUnselected(ctx, w.reporter)
	}
	return bw.totals, nil
}
