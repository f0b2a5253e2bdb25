package audit

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// checkMeters reports the hours whose usage is missing, for each custom meter. Nothing is
// lost in hours in which none of its payers, the selected Subscriptions, is active.
func (c *completeness) checkMeters(ctx context.Context, db postgres.DB, payers map[meter.Name][]*coverage) error {
	if len(payers) == 0 {
		return nil
	}
	catalog, err := postgres.MeterCatalog(ctx, db, c.ClusterID)
	if err != nil {
		return err
	}
	lifetimes, err := postgres.MeterLifetimes(ctx, db, c.ClusterID)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(payers)) {
		var paid []postgres.Hours
		for _, s := range payers[name] {
			if catalog.Known(name) && s.calculator.Uses(charge.MeterProgress{Declared: catalog[name].Kind == meter.Declared}) {
				paid = append(paid, s.activeHours()...)
			}
		}
		entries, err := postgres.MeterHours(ctx, db, postgres.CustomQuery{ClusterID: c.ClusterID, Meters: []meter.Name{name}, First: c.hours.First, End: c.hours.End})
		if err != nil {
			return err
		}
		c.checkMeter(catalog[name], entries, union(paid), lifetimes[name].First)
	}
	return nil
}

func (c *completeness) checkMeter(m meter.Custom, entries []postgres.MeterHour, paid hourSet, created time.Time) {
	var lastRun, lastHour time.Time
	for _, e := range entries {
		lastRun = latest(lastRun, e.UpdatedAt)
		lastHour = e.Hour
	}
	due := c.due(lastRun, 0)

	known := make([]postgres.Hours, len(entries))
	byKind := map[Kind][]postgres.Hours{}
	lastError := map[int64]string{}
	for i, e := range entries {
		known[i] = postgres.Hours{First: e.Hour, End: e.Hour.Add(hour.Length)}
		if kind := classifyMeterHour(e, due); kind != "" {
			byKind[kind] = append(byKind[kind], known[i])
			lastError[known[i].End.Unix()] = e.LastError
		}
	}
	byKind[MeterNotCollected] = between(created, latest(due, lastHour)).minus(union(known))
	if m.Kind == meter.Declared { // The charge run writes its hours, so a delay shows as Unsettled.
		delete(byKind, MeterNotCollected)
		delete(byKind, MeterStale)
	}
	for kind, ranges := range byKind {
		for _, hours := range union(ranges).intersect(paid) {
			c.report(Finding{Kind: kind, Meter: m.Name, LastError: lastError[hours.End.Unix()]}, hourSet{hours})
		}
	}
}

// classifyMeterHour returns what is wrong with a meter's hour, or "". An empty hour is
// normal, unless the health query was empty too.
func classifyMeterHour(e postgres.MeterHour, due time.Time) Kind {
	switch {
	case e.Doubt == collection.Missed:
		return MeterGivenUp
	case e.State == collection.Failed:
		return MeterFailed
	case e.State == collection.Open && e.Hour.Before(due):
		return MeterStale
	case e.State != collection.Open && e.Doubt != "":
		return MeterDoubtful
	}
	return ""
}
