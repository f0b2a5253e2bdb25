package chargerun

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// unmatchedAfterHours is how long an entry of spec.usageSources may select no workload
// before a warning. It is a full day, so that a daily CronJob causes none.
const unmatchedAfterHours = 24

// Bounds of the search of earlier allocations. The period covers a monthly CronJob.
const (
	earlierMatchPeriod  = 35 * 24 * time.Hour
	earlierMatchTimeout = 30 * time.Second
)

// checkSources finds usage sources that have never matched a workload. It must be
// the last use of readConn. A failure leaves the conditions as they are and
// does not block billing.
func (w *batchWriter) checkSources(ctx context.Context, log logr.Logger) {
	if len(w.metered) == 0 {
		return
	}
	end := w.plan.pinned.Hour.Add(hour.Length)
	found, err := postgres.CheckSources(ctx, w.readConn, w.db.allocationScope(), end, unmatchedAfterHours, w.plan.measured...)
	if err != nil {
		log.Error(err, "cannot check for unmatched usage sources")
		return
	}
	if confirmed, err := w.dropEarlierMatches(ctx, found, end); err != nil {
		// Warn anyway, or every run would repeat a search that times out.
		log.Error(err, "cannot search earlier allocations for unmatched usage sources")
	} else {
		found = confirmed
	}
	for _, s := range w.metered {
		s.sourcesChecked = !s.period.Ended() // Hours after deactivation are not searched.
	}
	for i, u := range found {
		w.metered[u.SubscriptionIndex].unmatched = &found[i]
	}
}

// dropEarlierMatches searches older allocations and removes the sources that match
// there. Such a match can be unrecorded, for example because it predates an upgrade. It
// runs no statement unless a new warning is due.
func (w *batchWriter) dropEarlierMatches(ctx context.Context, found []postgres.UnmatchedSources, end time.Time) ([]postgres.UnmatchedSources, error) {
	var indexes []int
	var firstHours []time.Time
	for _, u := range found {
		s := w.metered[u.SubscriptionIndex]
		first := end.Add(-min(earlierMatchPeriod, end.Sub(s.period.ActivatedAt))).Truncate(hour.Length)
		if first.Before(u.Since) && !s.period.Ended() && !s.warnedUnmatched(unmatchedMessage(u)) {
			indexes = append(indexes, u.SubscriptionIndex)
			firstHours = append(firstHours, first)
		}
	}
	if len(indexes) == 0 {
		return found, nil
	}
	timeout := earlierMatchTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = min(timeout, deadline.Sub(clock.RealClock{}.Now())/2) // Leave time to finish the run.
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := postgres.ExtendSourceWindows(ctx, w.readConn, indexes, firstHours); err != nil {
		return nil, err
	}
	return postgres.CheckSources(ctx, w.readConn, w.db.allocationScope(), end, unmatchedAfterHours, w.plan.measured...)
}

func (s *subscriptionState) warnedUnmatched(message string) bool {
	return s.observed.unmatched != nil && s.observed.unmatched.Message == message
}

// unmatchedCondition returns the UsageUnmatched condition, or nil for none.
func (s *subscriptionState) unmatchedCondition(now time.Time) *metav1.Condition {
	switch {
	case !s.calculator.Metered():
		return nil
	case !s.sourcesChecked:
		return s.observed.unmatched
	case s.unmatched == nil:
		return nil
	}
	return transitionOf(s.observed.unmatched).withTime(s.withGeneration(metav1.Condition{
		Type: v1alpha1.TypeUsageUnmatched, Status: metav1.ConditionTrue,
		Reason: v1alpha1.ReasonUsageSourceUnmatched, Message: unmatchedMessage(*s.unmatched),
	}), now)
}

func unmatchedMessage(u postgres.UnmatchedSources) string {
	fields := make([]string, len(u.Indexes))
	for i, index := range u.Indexes {
		fields[i] = fmt.Sprintf("spec.usageSources[%d]", index)
	}
	list := strings.Join(fields, ", ")
	if more := u.Count - len(u.Indexes); more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Sprintf("%s matched no workload since %s and billed nothing; compare namespace, name and resourceType with the names OpenCost reports",
		list, u.Since.UTC().Format(time.RFC3339))
}

// warnUnmatched emits an event if the condition just written is new or its message changed.
func (p publisher) warnUnmatched(ctx context.Context, s *subscriptionState, c *metav1.Condition) {
	if c != nil && !s.warnedUnmatched(c.Message) {
		p.reporter.emit(ctx, s, execution.Warning(c.Reason, c.Message))
	}
}
