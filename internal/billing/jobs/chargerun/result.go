package chargerun

import (
	"context"
	"fmt"
	"time"

	"github.com/go-logr/logr"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// maxReported limits how many Subscriptions are reported individually for one
// outcome. A database outage fails all of them with the same error.
const maxReported = 100

// A result describes what a run did.
type result struct {
	pinned          charge.Run // The hour of the run.
	subs            []*subscriptionState
	rows            rowCounts
	statusesWritten int64
	released        int64 // Finalizers removed.
}

// report logs the result. It returns an error if ctx is done or any Subscription failed.
// A charge that is withheld as implausible (parked) or deferred to the next run is no
// failure.
func (r result) report(ctx context.Context, log logr.Logger) error {
	var failed, parked, deferred int
	var first error
	for _, s := range r.subs {
		switch {
		case s.failure != nil:
			failed++
			if failed <= maxReported {
				log.Error(s.failure, "cannot process a Subscription", "subscription", s.key)
			}
			if first == nil {
				first = fmt.Errorf("%s: %w", s.key, s.failure)
			}
		case s.parked != nil:
			parked++
			if parked <= maxReported {
				log.Info("parked an implausible charge", "subscription", s.key, "reason", s.parked.Error())
			}
		case s.changedDuringLoad:
			deferred++
		}
	}
	log.Info("collected charges", "hour", r.pinned.Hour.Format(time.RFC3339),
		"settledBefore", r.pinned.FinalBefore.Format(time.RFC3339), "subscriptions", len(r.subs),
		"rowsWritten", r.rows.written, "rowsDeleted", r.rows.deleted, "statusesWritten", r.statusesWritten, "released", r.released,
		"failed", failed, "parked", parked, "deferred", deferred)

	if ctx.Err() != nil {
		return fmt.Errorf("cannot finish the run: %w", context.Cause(ctx))
	}
	if failed > 0 {
		return fmt.Errorf("cannot process %d of %d Subscriptions; first error: %w", failed, len(r.subs), first)
	}
	return nil
}
