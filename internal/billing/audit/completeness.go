package audit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

const (
	// longestInterval is the longest schedule of a CostJob.
	longestInterval = 24 * time.Hour

	// defaultGrace is an hour more than the default EMPTY_CONFIRM_AFTER, the time for which
	// the collector retries an hour without usage data.
	defaultGrace = 4 * time.Hour
)

// A CompletenessQuery selects what Completeness checks.
type CompletenessQuery struct {
	ClusterID, Aggregation string
	Request                Request

	// Now is the time on the billing clock. The latest write of a collector (a CostJob's
	// pod) is used if it is later.
	Now time.Time

	// Grace is how long after its end an hour's data may still change without being
	// reported as overdue. Zero means four hours.
	Grace time.Duration

	// RequireFinal makes every hour before Request.To due, without any grace.
	RequireFinal bool

	// KnownFees holds, by uid, the hours with a final fee row of Subscriptions whose charges
	// the caller has read. Those are not read again, so StaleCharges is not reported for them.
	KnownFees map[string]postgres.Hours
}

// CheckCompleteness connects and runs Completeness on one snapshot. It also reports the
// hours that are charged again in s.OtherLedgers, the data that the same cluster stored
// under another spelling of its ID or schema.
func CheckCompleteness(ctx context.Context, s Settings, q Request, now time.Time) ([]Finding, error) {
	pool, err := open(ctx, s)
	if err != nil {
		return nil, err
	}
	defer pool.Close()

	var findings []Finding
	err = pgx.BeginTxFunc(ctx, pool, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}, func(tx pgx.Tx) error {
		findings, err = Completeness(ctx, tx, CompletenessQuery{ClusterID: s.ClusterID, Aggregation: s.Aggregation, Request: q, Now: now, Grace: s.Grace})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("cannot check completeness: %w", err)
	}
	duplicates, err := DuplicateLedgers(ctx, s, q)
	if err != nil {
		return nil, err
	}
	return append(duplicates, findings...), nil
}

// Completeness returns the hours that are unbilled, billed twice or overdue, grouped
// by kind. It only reads and creates no temporary table. Pass a repeatable-read
// transaction if collectors may be running.
func Completeness(ctx context.Context, db postgres.DB, q CompletenessQuery) ([]Finding, error) {
	c := &completeness{CompletenessQuery: q, hours: q.Request.hours()}
	c.Grace = cmp.Or(q.Grace, defaultGrace)

	scope := postgres.Scope{ClusterID: q.ClusterID, Aggregation: q.Aggregation}
	var err error
	if c.Request.UID, err = postgres.OriginalUID(ctx, db, q.ClusterID, strings.ToLower(q.Request.UID)); err != nil {
		return nil, err
	}
	if c.progress, err = postgres.ReadCollectorProgress(ctx, db, scope); err != nil {
		return nil, err
	}
	c.Now = latest(q.Now, latest(c.progress.CollectedAt, c.progress.ChargedAt))
	subscriptions, err := loadCoverage(ctx, db, q.ClusterID, c.Request.UID, c.hours, q.KnownFees)
	if err != nil {
		return nil, err
	}
	entries, err := postgres.CollectedHours(ctx, db, scope, c.hours)
	if err != nil {
		return nil, err
	}

	var metered []postgres.Hours
	payers := map[meter.Name][]*coverage{}
	for i, s := range subscriptions {
		c.checkOverlaps(s, subscriptions[i+1:])
		if !c.selects(s.UID) {
			continue
		}
		c.checkCharges(s)
		if s.calculator.Metered() {
			metered = append(metered, s.activeHours()...)
		}
		for _, m := range s.calculator.Custom() {
			payers[m.Name] = append(payers[m.Name], &subscriptions[i])
		}
	}
	c.checkCollection(entries, union(metered))
	if err := c.checkMeters(ctx, db, payers); err != nil {
		return nil, err
	}
	slices.SortStableFunc(c.findings, func(a, b Finding) int { return cmp.Compare(a.Kind, b.Kind) })
	return c.findings, nil
}

// completeness accumulates the findings of one query.
type completeness struct {
	CompletenessQuery

	hours    postgres.Hours
	progress postgres.CollectorProgress
	findings []Finding
}

func (c *completeness) selects(uid string) bool { return c.Request.UID == "" || c.Request.UID == uid }

// report adds f for each range of hours within the request.
func (c *completeness) report(f Finding, hours hourSet) {
	for _, f.Hours = range hours.intersect(between(c.hours.First, c.hours.End)) {
		c.findings = append(c.findings, f)
	}
}

// due returns the time before which all hours should be final: the collector's last run
// minus Grace and inputLag, the time by which its input may be behind. To detect a stopped
// collector, lastRun is raised to at least Now minus longestInterval.
func (c *completeness) due(lastRun time.Time, inputLag time.Duration) time.Time {
	if c.RequireFinal && !c.Request.To.IsZero() {
		return c.hours.End
	}
	return hour.Of(latest(lastRun, c.Now.Add(-longestInterval)).Add(-c.Grace - inputLag))
}

// checkCollection reports the hours whose usage is missing. metered holds the hours
// in which a selected Subscription pays for usage.
func (c *completeness) checkCollection(entries []postgres.CollectedHour, metered hourSet) {
	var ledger hourSet // From the first to the last hour that the collector recorded.
	if !c.progress.FirstHour.IsZero() {
		ledger = between(c.progress.FirstHour, c.progress.LastHour.Add(hour.Length))
	}
	due := c.due(c.progress.CollectedAt, 0)

	var known []postgres.Hours
	byKind := map[Kind][]postgres.Hours{}
	for _, e := range entries {
		h := between(e.Hour, e.Hour.Add(hour.Length))
		if e.OtherAggregation {
			// OPENCOST_AGGREGATE was changed. Hours collected under the former value are not missing.
			known = append(known, h.before(c.progress.FirstHour)...)
			continue
		}
		known = append(known, h...)
		if kind := classifyHour(e, due); kind != "" {
			byKind[kind] = append(byKind[kind], h...)
		}
	}
	expected := union(slices.Concat(ledger, metered.before(due)))
	byKind[HourNotCollected] = append(byKind[HourNotCollected], expected.minus(union(known))...)

	for kind, ranges := range byKind {
		hours := union(ranges)
		// A new installation looks back at empty hours from before OpenCost ran.
		if c.Request.UID != "" || kind == HourWithoutUsage {
			hours = hours.intersect(metered)
		}
		c.report(Finding{Kind: kind}, hours)
	}
}

// classifyHour returns what is wrong with the usage collected for an hour, or "". An Open
// hour will be fetched again, a GivenUp one is too old for that, and Doubt says why the
// data may have gaps.
func classifyHour(e postgres.CollectedHour, due time.Time) Kind {
	switch {
	case e.State == collection.Failed && e.GivenUp:
		return HourGivenUp
	case e.State == collection.Failed:
		return HourNotCollected
	case e.State == collection.Open && e.Hour.Before(due):
		return StaleAllocations
	case e.State == collection.Open:
		return ""
	case e.State == collection.Empty || e.NoUsage:
		return HourWithoutUsage
	case e.Doubt != "" || e.FetchedEarly:
		return HourPartial
	}
	return ""
}
