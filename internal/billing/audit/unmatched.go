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
	hours := postgres.Hours{First: hour.Later(q.Period.Start, hour.Of(*sub.ActivatedAt)), End: q.Period.End}
	if sub.DeactivatedAt != nil {
		hours.End = hour.Earlier(hours.End, *sub.DeactivatedAt)
	}
	pending, err := e.sourcesDuring(ctx, sub.UID, hours)
	if err != nil {
		return nil, err
	}

	collected := false
	for first := hours.First; first.Before(hours.End) && len(pending) > 0; first = first.Add(batchHours * hour.Length) {
		batch := postgres.Hours{First: first, End: hour.Earlier(first.Add(batchHours*hour.Length), hours.End)}
		for w, err := range postgres.Workloads(ctx, e.db, e.Scope, batch) {
			if err != nil {
				return nil, err
			}
			collected = true
			maps.DeleteFunc(pending, func(_ string, s charge.Source) bool { return s.Selects(w) })
		}
	}
	measured, err := e.matchSeries(ctx, hours, pending)
	if err != nil {
		return nil, err
	}
	if !collected && !measured {
		return nil, nil
	}
	return slices.Sorted(maps.Keys(pending)), nil
}

// matchSeries deletes the sources that select a series of a custom meter from pending. It
// reports whether the hours have any series.
func (e explainer) matchSeries(ctx context.Context, hours postgres.Hours, pending map[string]charge.Source) (bool, error) {
	if len(e.catalog) == 0 || len(pending) == 0 {
		return false, nil
	}
	q := postgres.CustomQuery{ClusterID: e.ClusterID, Meters: slices.Collect(maps.Keys(e.catalog)), First: hours.First, End: hours.End}
	entries, err := postgres.MeterHours(ctx, e.db, q)
	if err != nil {
		return false, err
	}
	if !slices.ContainsFunc(entries, func(h postgres.MeterHour) bool { return h.RowCount > 0 }) {
		return false, nil
	}
	dropped, err := postgres.ReadDroppedSeries(ctx, e.db, q)
	if err != nil {
		return false, err
	}
	if len(dropped) > 0 {
		clear(pending) // Any source may have selected a series that retention has dropped.
		return false, nil
	}
	for q.First.Before(hours.End) && len(pending) > 0 {
		q.End = hour.Earlier(q.First.Add(batchHours*hour.Length), hours.End)
		err := postgres.EachSeries(ctx, e.db, q, namespacesOf(slices.Collect(maps.Values(pending))), func(series *charge.Series) error {
			maps.DeleteFunc(pending, func(_ string, s charge.Source) bool { return series.SelectedBy([]charge.Source{s}) })
			return nil
		})
		if err != nil {
			return false, err
		}
		q.First = q.End
	}
	return true, nil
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
	if err != nil {
		return nil, err
	}
	return all, nil
}
