package chargerun

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/rates"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A loader is the first step of a run. It builds the plan from the API objects
// and the database, and stores the versions and partitions that the charges need.
type loader struct {
	db          database
	api         apiReader
	scope       scope
	limits      collection.Limits
	gracePeriod time.Duration // See Settings.VanishedGracePeriod.
	rates       rates.Resolver
	events      execution.EventWriter
	log         logr.Logger
}

// load returns the plan for an hour. On error, the plan holds what was loaded so far.
func (l loader) load(ctx context.Context, runHour time.Time) (plan, error) {
	snap, err := l.loadSnapshot(ctx)
	if err != nil {
		return plan{}, err
	}
	p := plan{pinned: charge.Run{Hour: runHour}, subs: snap.subs, feeCurrency: snap.feeCurrency, costJob: snap.costJob}

	if p.pinned.FinalBefore, err = l.allocationBoundary(ctx, runHour, snap); err != nil {
		return p, err
	}
	if p.uncounted, err = l.uncountedHours(ctx, p.pinned.FinalBefore); err != nil {
		return p, err
	}
	resolver := termsResolver{db: l.db, api: l.api, reporter: l.reporter(snap), log: l.log}
	if err := resolver.resolve(ctx, snap); err != nil {
		return p, err
	}
	if err := l.resolveDates(ctx, snap); err != nil {
		return p, err
	}
	l.checkIdleCollection(ctx, snap)
	if err := l.planWindows(ctx, p); err != nil {
		return p, err
	}
	if err := l.planCustomMeters(ctx, &p, snap); err != nil {
		return p, err
	}
	if err := l.planHolds(ctx, p, snap); err != nil {
		return p, err
	}
	for _, s := range p.subs {
		s.releasable = s.chargeable() && s.awaitingRelease && s.releaseBlocker(p.pinned) == charge.Blocker{}
	}
	// Read after the boundaries, so that the rates of every final hour are included.
	p.priceBooks, err = postgres.RecordedPriceBooks(ctx, l.db.pool, l.db.clusterID)
	return p, err
}

// checkIdleCollection warns if an active Subscription shares idle cost that no CostJob
// collects. By the end of the month, most of it could no longer be backfilled.
func (l loader) checkIdleCollection(ctx context.Context, snap snapshot) {
	i := slices.IndexFunc(snap.subs, func(s *subscriptionState) bool {
		return s.calculator != nil && s.calculator.SharesIdle() && !s.period.Ended()
	})
	if i >= 0 && !snap.hasIdleJob && l.scope.kind == scopeAll {
		l.reporter(snap).reportOnCostJob(ctx, idleNotCollected(snap.subs[i]))
	}
}

// loadSnapshot reads the objects, links those restored from a backup to their original
// uid, and adds the Subscriptions that still owe charges but have no object. The result
// is sorted by the uid under which they are billed.
func (l loader) loadSnapshot(ctx context.Context) (snapshot, error) {
	restored := adopter{db: l.db}
	if l.scope.kind != scopeOne {
		var err error
		if restored.unsettled, err = postgres.UnsettledRecords(ctx, l.db.pool, l.db.clusterID); err != nil {
			return snapshot{}, err
		}
	}
	snap, err := l.api.read(ctx, restored.consider)
	if err != nil {
		return snapshot{}, err
	}
	if l.scope.kind == scopeMissing && snap.hasChargeJob {
		return snapshot{}, errCollectorExists
	}
	if snap.subs, err = restored.adopt(ctx, snap.subs, l.reporter(snap)); err != nil {
		return snapshot{}, err
	}
	finder := missingFinder{db: l.db, grace: l.gracePeriod, reporter: l.reporter(snap)}
	missing, err := finder.find(ctx, restored.unsettled, snap.subs)
	if err != nil {
		return snapshot{}, err
	}

	snap.listed = slices.Clone(snap.subs)
	snap.subs = slices.DeleteFunc(snap.subs, func(s *subscriptionState) bool { return !s.activated() && !s.awaitingRelease })
	if l.scope.kind == scopeMissing {
		if err := finder.markSeen(ctx, snap.subs); err != nil {
			return snapshot{}, err
		}
		snap.subs = nil
	}
	snap.subs = append(snap.subs, missing...)
	slices.SortFunc(snap.subs, func(a, b *subscriptionState) int { return strings.Compare(a.uid, b.uid) })
	return snap, nil
}

// uncountedHours returns the hours whose unclaimed usage has not been summed yet. Usage
// is unclaimed if no Subscription selects it, so only a run over all Subscriptions can
// sum it. The hours end at boundary, the first hour whose usage may still change.
func (l loader) uncountedHours(ctx context.Context, boundary time.Time) (postgres.Hours, error) {
	last, err := postgres.CountedThrough(ctx, l.db.pool, l.db.allocationScope())
	if err != nil {
		return postgres.Hours{}, err
	}
	hours := postgres.Hours{End: boundary}
	if !last.IsZero() {
		hours.First = last.Add(hour.Length)
	}
	if l.scope.kind != scopeAll {
		// A narrower run counts no new hour, but still recounts the earlier hours that it charges.
		hours.End = hours.First
	}
	return hours, nil
}

func (l loader) reporter(snap snapshot) eventReporter {
	return eventReporter{events: l.events, log: l.log, costJob: snap.costJob}
}
