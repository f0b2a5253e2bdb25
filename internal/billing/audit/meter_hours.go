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

// checkMeters reports the hours whose usage is incomplete, for each custom meter. It ignores
// hours in which no selected Subscription pays for the meter.
func (c *completeness) checkMeters(ctx context.Context, db postgres.DB) error {
	payers := c.meterPayers()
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
	hadSources, err := c.formerSources(ctx, db)
	if err != nil {
		return err
	}
	doubtful, err := c.doubtfulHours(ctx, db, payers)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(payers)) {
		var paid []postgres.Hours
		for _, s := range payers[name] {
			uses := hadSources[s.UID] || s.calculator.Uses(charge.MeterProgress{Declared: catalog[name].Kind == meter.Declared})
			if catalog.Known(name) && uses {
				paid = append(paid, s.activeHours()...)
			}
		}
		entries, err := postgres.MeterHours(ctx, db, postgres.CustomQuery{ClusterID: c.ClusterID, Meters: []meter.Name{name}, First: c.hours.First, End: c.hours.End})
		if err != nil {
			return err
		}
		c.checkMeter(catalog[name], entries, union(paid), doubtful[name], lifetimes[name].First)
	}
	return nil
}

// doubtfulHours returns, by meter, the hours that are final with a doubt about a namespace that
// one of the payers can select.
func (c *completeness) doubtfulHours(ctx context.Context, db postgres.DB, payers map[meter.Name][]*coverage) (map[meter.Name][]postgres.Hours, error) {
	doubts, err := postgres.PricedDoubts(ctx, db, c.ClusterID, c.hours)
	if err != nil {
		return nil, err
	}
	doubts = slices.DeleteFunc(doubts, func(d postgres.PricedDoubt) bool { return d.Held || d.AllNamespaces })
	hours := map[meter.Name][]postgres.Hours{}
	if len(doubts) == 0 {
		return hours, nil
	}
	byVersion := map[int64]*coverage{}
	for _, all := range payers {
		for _, s := range all {
			byVersion[s.VersionID] = s
		}
	}
	index := charge.NamespaceIndex[*coverage]{}
	err = eachSources(ctx, db, c.ClusterID, slices.Collect(maps.Keys(byVersion)), func(id int64, sources []charge.Source) { index.Add(sources, byVersion[id]) })
	if err != nil {
		return nil, err
	}
	for i := range doubts {
		d := &doubts[i]
		for _, s := range index.Owners(d.Namespace) {
			if s.calculator.Custom().Cover(d.Meter) {
				hours[d.Meter] = append(hours[d.Meter], s.activeHours().intersect(between(d.Hour, d.Hour.Add(hour.Length)))...)
			}
		}
	}
	return hours, nil
}

// formerSources returns the uids of the Subscriptions to custom meters that have usage sources only
// in an earlier version. They were charged while they had some, so the close checks their hours too.
func (c *completeness) formerSources(ctx context.Context, db postgres.DB) (map[string]bool, error) {
	var without []string
	for i := range c.subscriptions {
		if s := &c.subscriptions[i]; c.selects(s.UID) && len(s.calculator.Custom()) > 0 && !s.calculator.Uses(charge.MeterProgress{}) {
			without = append(without, s.UID)
		}
	}
	had := map[string]bool{}
	if len(without) == 0 {
		return had, nil
	}
	const sql = "SELECT DISTINCT uid::text FROM subscriptions WHERE cluster_id = $1 AND uid = ANY ($2::text[]::uuid[]) AND spec @? '$.usageSources[*]'"
	err := postgres.Each(ctx, db, postgres.NewQuery("read the earlier usage sources", sql, c.ClusterID, without), func(uid *string) error {
		had[*uid] = true
		return nil
	})
	return had, err
}

// meterPayers returns, for each custom meter, the selected Subscriptions whose Offering lists it.
func (c *completeness) meterPayers() map[meter.Name][]*coverage {
	payers := map[meter.Name][]*coverage{}
	for i := range c.subscriptions {
		s := &c.subscriptions[i]
		if !c.selects(s.UID) {
			continue
		}
		for _, m := range s.calculator.Custom() {
			payers[m.Name] = append(payers[m.Name], s)
		}
	}
	return payers
}

// checkMeter reports the incomplete hours of one meter within paid. An hour without a ledger
// entry is missing only from created, the hour in which the meter was first created.
func (c *completeness) checkMeter(m meter.Custom, entries []postgres.MeterHour, paid hourSet, doubtful []postgres.Hours, created time.Time) {
	var lastRun, lastHour time.Time
	for _, e := range entries {
		lastRun = hour.Later(lastRun, e.UpdatedAt)
		lastHour = e.Hour
	}
	due := c.due(lastRun, 0)

	known := make([]postgres.Hours, len(entries))
	byKind := map[Kind][]postgres.Hours{MeterDoubtful: doubtful}
	lastError := map[int64]string{} // By the Unix time at which the hour ends.
	for i, e := range entries {
		known[i] = postgres.Hours{First: e.Hour, End: e.Hour.Add(hour.Length)}
		facts := collection.HourFacts{CustomMeter: true, State: e.State, Doubt: e.Doubt, NotExpected: e.Hour.Before(created)}
		if kind := meterKind(facts.Verdict(), e.Hour.Before(due)); kind != "" {
			byKind[kind] = append(byKind[kind], known[i])
			lastError[known[i].End.Unix()] = e.LastError
		}
	}
	byKind[MeterNotCollected] = between(created, hour.Later(due, lastHour)).minus(union(known))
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

// meterKind returns the kind of finding for an hour of a custom meter, or "" for none.
// overdue means that the hour should be final by now.
func meterKind(v collection.Verdict, overdue bool) Kind {
	switch v {
	case collection.HourGivenUp:
		return MeterGivenUp
	case collection.HourFailed:
		return MeterFailed
	case collection.HourNotCollected:
		return MeterNotCollected
	case collection.HourPartial:
		return MeterDoubtful
	case collection.HourProvisional:
		if overdue {
			return MeterStale
		}
	case collection.HourComplete, collection.HourEmpty, collection.HourWithoutUsage, collection.HourDropped, collection.HourNotExpected:
	}
	return ""
}
