package chargerun

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/finops/hour"
	"github.com/provider-finops/provider-finops/internal/jobs/execution"
)

// unmatchedAfterHours is a full day, so that a daily CronJob draws no warning.
const unmatchedAfterHours = 24

// checkSources finds usage sources that have never matched a workload. It must be
// the last use of readConn. A failure leaves the conditions as they are and
// does not block billing.
func (w *batchWriter) checkSources(ctx context.Context, log logr.Logger) {
	if len(w.metered) == 0 {
		return
	}
	found, err := postgres.CheckSources(ctx, w.readConn, w.db.allocationScope(), w.plan.pinned.Hour.Add(hour.Length), unmatchedAfterHours)
	if err != nil {
		log.Error(err, "cannot check for unmatched usage sources")
		return
	}
	for _, s := range w.metered {
		s.sourcesChecked = !s.period.Ended() // Hours after deactivation are not searched.
	}
	for i, u := range found {
		w.metered[u.Subject].unmatched = &found[i]
	}
}

// unmatchedCondition returns the UsageUnmatched condition, or nil for none.
func (s *subscriptionState) unmatchedCondition(now time.Time) *metav1.Condition {
	switch {
	case !s.bill.Metered():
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
	if before := s.observed.unmatched; c != nil && (before == nil || before.Message != c.Message) {
		p.reporter.emit(ctx, s, execution.Warning(c.Reason, c.Message))
	}
}
