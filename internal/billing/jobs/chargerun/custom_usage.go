package chargerun

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// connectCustom opens the connection that streams the usage of custom meters, if the run
// needs one. It is taken out of the pool, so that it does not count towards its size.
func (w *batchWriter) connectCustom(ctx context.Context) error {
	if len(w.plan.measured) == 0 && !slices.ContainsFunc(w.plan.subs, (*subscriptionState).hasCustomUsage) {
		return nil
	}
	conn, err := w.db.pool.Acquire(ctx)
	if err != nil {
		return fmt.Errorf("cannot connect to read the usage of custom meters: %w", err)
	}
	w.customConn = conn.Hijack()
	return postgres.PrepareInlineUsage(ctx, w.customConn)
}

func (s *subscriptionState) hasCustomUsage() bool {
	return s.calculator != nil && (s.declares || len(s.calculator.Custom()) > 0)
}

func (s *subscriptionState) customSubscription(hours postgres.Hours) postgres.CustomSubscription {
	return postgres.CustomSubscription{UID: s.uid, VersionID: s.versionID, Active: s.calculator.Active(), Hours: hours, Meters: s.calculator.Custom()}
}

// openCustomUsage opens the stream of a batch, and returns it with the Subscriptions in it.
func (w *batchWriter) openCustomUsage(ctx context.Context, b batch) (*objects.CustomUsageStream, streamOrder) {
	q := postgres.SelectionQuery{ClusterID: w.db.clusterID, Hours: b.hours}
	var order streamOrder
	for _, s := range w.plan.subs {
		if !s.chargeable() || !s.hasCustomUsage() {
			continue
		}
		if windows := b.windows(s); windows.Count() > 0 {
			order.subs = append(order.subs, s)
			q.Subscriptions = append(q.Subscriptions, s.customSubscription(postgres.Hours{First: windows.First, End: windows.End}))
		}
	}
	return objects.OpenCustomUsage(ctx, w.customConn, q), order
}

// A streamOrder lists the Subscriptions of a usage stream, in the order of the plan.
type streamOrder struct {
	subs []*subscriptionState
	next int
}

// indexOf returns the position of s, or -1. Call it for every Subscription of the plan in turn.
func (o *streamOrder) indexOf(s *subscriptionState) int {
	if o.next == len(o.subs) || o.subs[o.next] != s {
		return -1
	}
	o.next++
	return o.next - 1
}

// reportUnselected counts and reports the series of newly settled hours that no Subscription
// selects and no pool recovers. It must precede the release of deleted Subscriptions, which later
// runs do not see.
func (w *batchWriter) reportUnselected(ctx context.Context, r eventReporter) {
	if len(w.plan.measured) == 0 {
		return
	}
	q := postgres.SelectionQuery{ClusterID: w.db.clusterID, Hours: postgres.Hours{First: w.plan.measuredFrom, End: w.plan.pinned.Hour}}
	for _, s := range w.plan.subs {
		if s.hasCustomUsage() {
			q.Subscriptions = append(q.Subscriptions, s.customSubscription(postgres.Hours{First: hour.Of(s.period.ActivatedAt), End: q.Hours.End}))
		}
	}
	found, err := w.countUnselected(ctx, q)
	if err != nil { // Billing does not depend on it, and the next run counts these hours.
		r.log.Error(err, "cannot count the series that no Subscription selects")
		return
	}
	if list := describeUnselected(found, charge.NoNamespace); list != "" {
		r.reportOnCostJob(ctx, execution.Warning("SeriesWithoutNamespace",
			"series without a namespace label are not billed: "+list+"; keep the label in the CustomMeter's query"))
	}
	if list := describeUnselected(found, charge.NoSubscription); list != "" {
		r.reportOnCostJob(ctx, execution.Warning("SeriesNotSelected",
			"series that no Subscription selects are not billed: "+list+"; kubectl finops unbilled lists them"))
	}
}

func (w *batchWriter) countUnselected(ctx context.Context, q postgres.SelectionQuery) ([]postgres.CustomUnbilled, error) {
	pooled, err := w.pooledNamespaces(ctx, bill.Period{From: q.Hours.First, To: q.Hours.End})
	if err != nil {
		return nil, err
	}
	return postgres.CountUnselected(ctx, w.customConn, q, w.plan.measured, pooled, w.db.now)
}

// describeUnselected lists the quantity of each meter. found is ordered by meter.
func describeUnselected(found []postgres.CustomUnbilled, reason charge.LeakReason) string {
	found = slices.DeleteFunc(slices.Clone(found), func(u postgres.CustomUnbilled) bool { return u.Reason != reason })
	var parts []string
	sum := new(big.Rat)
	for i, u := range found {
		sum.Add(sum, u.Quantity)
		if i+1 < len(found) && found[i+1].Meter == u.Meter {
			continue
		}
		part := charge.FormatQuantity(sum) + " of " + string(u.Meter)
		if u.Namespace != "" {
			part += fmt.Sprintf(" (such as in namespace %.63q)", u.Namespace)
		}
		parts = append(parts, part)
		sum = new(big.Rat)
	}
	return abridge(parts)
}
