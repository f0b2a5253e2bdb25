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
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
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
	c, err := readCompleteness(ctx, db, q)
	if err != nil {
		return nil, err
	}
	c.checkSubscriptions()
	c.checkCollection(c.meteredHours())
	if err := c.checkMeters(ctx, db); err != nil {
		return nil, err
	}
	return c.sortedFindings(), nil
}

// CompletenessWithoutMeters is Completeness without the findings about custom meters. It
// also returns the allocation ledger that it read.
func CompletenessWithoutMeters(ctx context.Context, db postgres.DB, q CompletenessQuery) ([]Finding, AllocationLedger, error) {
	c, err := readCompleteness(ctx, db, q)
	if err != nil {
		return nil, AllocationLedger{}, err
	}
	c.checkSubscriptions()
	c.checkCollection(c.meteredHours())
	return c.sortedFindings(), newAllocationLedger(c.progress.FirstClusterHour, c.collected), nil
}

// completeness holds the records that one query reads, and accumulates its findings.
type completeness struct {
	CompletenessQuery

	hours         postgres.Hours
	progress      postgres.CollectorProgress
	subscriptions []coverage               // Ordered by name and activation.
	collected     []postgres.CollectedHour // The allocation ledger of all aggregations.
	findings      []Finding
}

func readCompleteness(ctx context.Context, db postgres.DB, q CompletenessQuery) (*completeness, error) {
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
	c.Now = hour.Later(q.Now, hour.Later(c.progress.CollectedAt, c.progress.ChargedAt))
	if c.subscriptions, err = loadCoverage(ctx, db, q.ClusterID, c.Request.UID, c.hours, q.KnownFees); err != nil {
		return nil, err
	}
	if c.collected, err = postgres.CollectedHours(ctx, db, scope, c.hours); err != nil {
		return nil, err
	}
	return c, nil
}

// checkSubscriptions reports overlapping Subscriptions, and charges that are missing or overdue.
func (c *completeness) checkSubscriptions() {
	for i, s := range c.subscriptions {
		c.checkOverlaps(s, c.subscriptions[i+1:])
		if c.selects(s.UID) {
			c.checkCharges(s)
		}
	}
}

// meteredHours returns the hours in which a selected Subscription pays for a built-in meter.
func (c *completeness) meteredHours() hourSet {
	var metered []postgres.Hours
	for _, s := range c.subscriptions {
		if c.selects(s.UID) && s.calculator.Metered() {
			metered = append(metered, s.activeHours()...)
		}
	}
	return union(metered)
}

func (c *completeness) sortedFindings() []Finding {
	slices.SortStableFunc(c.findings, func(a, b Finding) int { return cmp.Compare(a.Kind, b.Kind) })
	return c.findings
}

func (c *completeness) selects(uid string) bool { return c.Request.UID == "" || c.Request.UID == uid }

// report adds f for each range of hours within the request.
func (c *completeness) report(f Finding, hours hourSet) {
	for _, within := range hours.intersect(between(c.hours.First, c.hours.End)) {
		f.Hours = within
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
	return hour.Of(hour.Later(lastRun, c.Now.Add(-longestInterval)).Add(-c.Grace - inputLag))
}
