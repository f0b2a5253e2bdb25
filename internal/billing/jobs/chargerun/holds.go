package chargerun

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// planHolds keeps a Subscription provisional from the first hour in which it may pay for a held
// namespace. It must follow planCustomMeters; see [postgres.Holds].
func (l loader) planHolds(ctx context.Context, p plan, snap snapshot) error {
	if !p.inUse.Meters {
		return nil
	}
	// The meter run ends holds too, but it may have stopped.
	expired, err := postgres.ExpireHolds(ctx, l.db.pool, l.db.clusterID, l.limits.Oldest(p.pinned.Hour))
	if err != nil {
		return err
	}
	for _, doubts := range execution.GroupDoubts(expired, meterOf) {
		event := execution.HoldsExpired(doubts)
		event.Message = fmt.Sprintf("CustomMeter %s: %s", doubts[0].Meter, event.Message)
		l.reporter(snap).reportOnCostJob(ctx, event)
	}

	holds, err := postgres.Holds(ctx, l.db.pool, l.db.clusterID)
	if err != nil {
		return err
	}
	if len(holds) == 0 {
		return nil
	}
	index, err := l.indexNamespaces(ctx, p.subs)
	if err != nil {
		return err
	}
	for _, doubts := range execution.GroupDoubts(applyHolds(holds, index), meterOf) {
		l.reporter(snap).reportOnCostJob(ctx, waitingForHolds(doubts))
	}
	return nil
}

// indexNamespaces reads the usage sources of the Subscriptions to custom meters, from the versions
// that the run charges by.
func (l loader) indexNamespaces(ctx context.Context, subs []*subscriptionState) (charge.NamespaceIndex[*subscriptionState], error) {
	byVersion := map[int64]*subscriptionState{}
	for _, s := range subs {
		if s.calculator != nil && len(s.calculator.Custom()) > 0 {
			byVersion[s.versionID] = s
		}
	}
	index := charge.NamespaceIndex[*subscriptionState]{}
	return index, postgres.SubscriptionSources(ctx, l.db.pool, l.db.clusterID, slices.Collect(maps.Keys(byVersion)), func(id int64, text []byte) error {
		var sources []v1alpha1.UsageSource
		if err := json.Unmarshal(text, &sources); err != nil {
			byVersion[id].fail(fmt.Errorf("cannot read the recorded usage sources: %w", err))
		}
		index.Add(objects.Sources(sources), byVersion[id])
		return nil
	})
}

// applyHolds holds the Subscriptions, and returns the holds that affect any.
func applyHolds(holds []postgres.MeterDoubt, index charge.NamespaceIndex[*subscriptionState]) (applied []postgres.MeterDoubt) {
	for _, d := range holds {
		payers := slices.DeleteFunc(index.Owners(d.Namespace), func(s *subscriptionState) bool {
			first, end := charge.ActiveMinutes(s.calculator.Active(), d.Hour)
			return first == end || d.Hour.Before(s.windows.First) || !s.calculator.Custom().Cover(d.Meter)
		})
		for _, s := range payers {
			s.calculator = new(s.calculator.HeldFrom(d.Hour))
		}
		if len(payers) > 0 {
			applied = append(applied, d)
		}
	}
	return applied
}

// waitingForHolds returns the event for the holds of one meter. It is a warning unless all are routine.
func waitingForHolds(holds []postgres.MeterDoubt) execution.Event {
	event := execution.Normal
	if serious := slices.DeleteFunc(slices.Clone(holds), func(d postgres.MeterDoubt) bool { return d.Cause.Routine() }); len(serious) > 0 {
		event = execution.Warning
		holds = serious
	}
	return event("WaitingForMeter", fmt.Sprintf("charges for CustomMeter %s stay provisional for the Subscriptions that can select %s",
		holds[0].Meter, execution.DescribeDoubts(holds)))
}

func meterOf(d *postgres.MeterDoubt) meter.Name { return d.Meter }
