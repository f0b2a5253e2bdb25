package audit

import (
	"context"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// unmatchedSources returns the entries of spec.usageSources that selected no workload
// while the Subscription was active in the period, which often indicates a typo. It
// returns none if no usage at all is stored for those hours, as after it has expired.
func (e explainer) unmatchedSources(ctx context.Context, sub postgres.NamedSubscription, q ExplainRequest) ([]string, error) {
	if sub.ActivatedAt == nil || q.Source == meter.Subscription {
		return nil, nil
	}
	hours := postgres.Hours{First: latest(q.Period.Start, hour.Of(*sub.ActivatedAt)), End: q.Period.End}
	if sub.DeactivatedAt != nil {
		hours.End = earliest(hours.End, *sub.DeactivatedAt)
	}
	pending, err := e.sourcesDuring(ctx, sub.UID, hours)
	if err != nil {
		return nil, err
	}

	collected := false
	for first := hours.First; first.Before(hours.End) && len(pending) > 0; first = first.Add(batchHours * hour.Length) {
		batch := postgres.Hours{First: first, End: earliest(first.Add(batchHours*hour.Length), hours.End)}
		for w, err := range postgres.Workloads(ctx, e.db, e.Scope, batch) {
			if err != nil {
				return nil, err
			}
			collected = true
			maps.DeleteFunc(pending, func(_ string, s charge.Source) bool { return s.Selects(w) })
		}
	}
	if !collected {
		return nil, nil
	}
	return slices.Sorted(maps.Keys(pending)), nil
}

// sourcesDuring returns the sources a Subscription had in the hours, keyed by their text.
func (e explainer) sourcesDuring(ctx context.Context, uid string, hours postgres.Hours) (map[string]charge.Source, error) {
	versions, err := postgres.VersionsDuring(ctx, e.db, e.ClusterID, uid, hours)
	if err != nil {
		return nil, err
	}
	all := map[string]charge.Source{}
	err = eachSources(ctx, e.db, e.ClusterID, versions, func(_ int64, sources []charge.Source) {
		for _, s := range sources {
			all[s.String()] = s
		}
	})
	return all, err
}
