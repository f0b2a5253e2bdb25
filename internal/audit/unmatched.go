package audit

import (
	"context"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/finops/charge"
	"github.com/provider-finops/provider-finops/internal/finops/hour"
	"github.com/provider-finops/provider-finops/internal/finops/pricing"
)

// unmatchedSources prints each usage source that matched no allocation in the
// active hours of the period. It prints nothing if those hours have no
// allocations at all, as after retention.
func (e explanation) unmatchedSources(ctx context.Context, sub postgres.NamedSubscription, q ExplainRequest) error {
	if sub.ActivatedAt == nil || q.Source == pricing.MeterSubscription {
		return nil
	}
	hours := postgres.Hours{First: latest(q.Period.Start, hour.Of(*sub.ActivatedAt)), End: q.Period.End}
	if sub.DeactivatedAt != nil {
		hours.End = earliest(hours.End, *sub.DeactivatedAt)
	}
	pending, err := e.sourcesDuring(ctx, sub.UID, hours)
	if err != nil {
		return err
	}

	collected := false
	scope := postgres.Scope{ClusterID: e.ClusterID, Aggregation: e.Aggregation}
	for first := hours.First; first.Before(hours.End) && len(pending) > 0; first = first.Add(batchHours * hour.Length) {
		batch := postgres.Hours{First: first, End: earliest(first.Add(batchHours*hour.Length), hours.End)}
		err := postgres.EachWorkload(ctx, e.pool, scope, batch, func(w postgres.Workload) {
			collected = true
			maps.DeleteFunc(pending, func(_ string, s charge.Source) bool { return s.Selects(charge.Workload(w)) })
		})
		if err != nil {
			return err
		}
	}
	if !collected || len(pending) == 0 {
		return nil
	}
	for _, source := range slices.Sorted(maps.Keys(pending)) {
		e.linef("Usage source %s matched no workload in this %s.", source, q.Period.Granularity)
	}
	e.linef("")
	return e.err
}

// sourcesDuring returns the sources a Subscription had in the hours, keyed by their text.
func (e explanation) sourcesDuring(ctx context.Context, uid string, hours postgres.Hours) (map[string]charge.Source, error) {
	versions, err := postgres.VersionsDuring(ctx, e.pool, e.ClusterID, uid, hours)
	if err != nil {
		return nil, err
	}
	all := map[string]charge.Source{}
	err = eachSources(ctx, e.pool, e.ClusterID, versions, func(_ int64, sources []charge.Source) {
		for _, s := range sources {
			all[s.String()] = s
		}
	})
	return all, err
}
