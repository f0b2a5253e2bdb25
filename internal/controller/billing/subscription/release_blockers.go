package subscription

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// Reasons why a deleted Subscription is not released yet, that is, keeps its
// finalizer. In order: minPeriods has not passed, its last charges can still
// change, charging fails, or no collector (a CostJob that computes charges) exists.
// They are the values of the "gate" label of finops_subscriptions_waiting_release.
const (
	blockerMinPeriods = string(charge.GateMinPeriods)
	blockerSettled    = string(charge.GateFinalized)
	blockerError      = string(charge.GateError)
	blockerCollector  = "collector"
)

// releaseBlockers estimates from cached objects why deleted Subscriptions are not
// released yet. It serves metrics only. The actual decision is made by a charge run,
// one Job of the collector.
type releaseBlockers struct {
	metricSources

	noCollector bool
	failedAt    time.Time // Start of the last charge run if it failed, otherwise zero.
}

func newReleaseBlockers(ctx context.Context, from *metricSources) releaseBlockers {
	b := releaseBlockers{metricSources: *from, noCollector: true}
	jobs := &v1alpha1.CostJobList{}
	if err := from.cache.List(ctx, jobs, client.UnsafeDisableDeepCopy); err != nil { // A synced cache does not fail.
		return b
	}
	var last v1alpha1.ExecutionRecord
	for i := range jobs.Items {
		j := &jobs.Items[i]
		if !objects.CollectsCharges(j) {
			continue
		}
		b.noCollector = false
		for _, r := range j.Status.ExecutionHistory {
			if r.ExecutionTime.After(last.ExecutionTime.Time) {
				last = r
			}
		}
	}
	if last.Status != "" && last.Status != v1alpha1.ExecutionStatusSuccess {
		b.failedAt = last.ExecutionTime.Time
	}
	return b
}

// of returns what blocks the release of a deleted Subscription.
func (b releaseBlockers) of(ctx context.Context, s *v1alpha1.Subscription) string {
	switch {
	case b.noCollector:
		return blockerCollector
	case isParked(s):
		return blockerError
	case !b.minPeriodsPassed(ctx, s):
		return blockerMinPeriods
	case s.Status.DeactivatedAt != nil && b.failedAt.After(s.Status.DeactivatedAt.Time):
		return blockerError
	}
	return blockerSettled
}

// minPeriodsPassed evaluates minPeriods at the start of the current hour, as a
// charge run does.
func (b releaseBlockers) minPeriodsPassed(ctx context.Context, s *v1alpha1.Subscription) bool {
	end, ok := minPeriodsEnd(ctx, b.cache, s)
	return !ok || !hour.Of(b.clock.Now()).Before(end)
}

// minPeriodsEnd returns the first hour at which minPeriods allows a release. It
// returns false if no minimum applies or the Offering cannot be read. In the latter
// case the charge run uses the database's copy of the Offering.
func minPeriodsEnd(ctx context.Context, from client.Reader, s *v1alpha1.Subscription) (time.Time, bool) {
	if s.Status.ActivatedAt == nil {
		return time.Time{}, false
	}
	o := &v1alpha1.Offering{}
	if ok, err := get(ctx, from, "offeringRef", key(s.Spec.OfferingRef), o); err != nil || !ok {
		return time.Time{}, false
	}
	fee := o.Spec.Pricing.SubscriptionFee
	if fee == nil || fee.MinPeriods == nil {
		return time.Time{}, false
	}
	terms, err := tick.ParseTerms(tick.Alignment(fee.TickAlignment), fee.Period, money.Micros(fee.PriceMicros), int64(*fee.MinPeriods))
	if err != nil || terms.MinPeriods < 1 {
		return time.Time{}, false
	}
	boundary := terms.Apply(tick.ActivePeriod{ActivatedAt: s.Status.ActivatedAt.Time}).Boundary(terms.MinPeriods)
	end := hour.Of(boundary)
	if end.Before(boundary) {
		end = end.Add(hour.Length)
	}
	return end, true
}
