package chargerun

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// planCustomMeters determines the final hours of each custom meter. It fixes the rates of
// declared meters, and gives up the hours that are too old to be collected. It runs one
// statement in a cluster without custom meters.
func (l loader) planCustomMeters(ctx context.Context, p *plan, snap snapshot) error {
	var recorded []postgres.RecordedMeter
	var err error
	if p.inUse, err = postgres.ReadKindsInUse(ctx, l.db.pool, l.db.clusterID); p.inUse.Meters {
		recorded, err = postgres.RecordedMeters(ctx, l.db.pool, l.db.clusterID)
	}
	if err != nil {
		return err
	}
	runHour := p.pinned.Hour
	p.pinned.Custom = map[meter.Name]charge.MeterProgress{}
	p.measuredFrom = l.limits.Oldest(runHour)
	for _, m := range recorded {
		p.pinned.Custom[m.Meter] = charge.MeterProgress{FinalBefore: runHour, Declared: m.Declared}
		if !m.Declared {
			p.measured = append(p.measured, m.Meter)
		}
	}
	declared, measured := p.metersInUse(recorded)
	for _, m := range measured {
		p.measuredFrom = hour.Earlier(p.measuredFrom, m.First)
	}
	if err := l.priceDeclared(ctx, declared, runHour, snap); err != nil {
		return err
	}
	if err := l.giveUpOverdue(ctx, measured, runHour, snap); err != nil {
		return err
	}
	backlogs, err := postgres.MeterBacklogs(ctx, l.db.pool, l.db.clusterID, slices.Concat(declared, measured), runHour)
	for _, b := range backlogs {
		if slices.ContainsFunc(measured, func(m postgres.RecordedMeter) bool {
			return m.Meter == b.Meter && !b.First.Before(m.Collected(runHour))
		}) {
			continue
		}
		progress := p.pinned.Custom[b.Meter]
		progress.FinalBefore = b.First
		p.pinned.Custom[b.Meter] = progress
		if cause := l.delayCause(b, progress.Declared, runHour, snap); cause != "" {
			l.reporter(snap).reportOnCostJob(ctx, execution.Warning("WaitingForMeter", fmt.Sprintf(
				"the charges of Subscriptions that use CustomMeter %s stay provisional from %s on: %s", b.Meter, b.First.Format(time.RFC3339), cause)))
		}
	}
	return err
}

// metersInUse returns the meters for which a Subscription has hours left to charge, each
// from the first of those hours. It fails the Subscriptions whose meter is not recorded.
func (p plan) metersInUse(recorded []postgres.RecordedMeter) (declared, measured []postgres.RecordedMeter) {
	firsts := map[meter.Name]time.Time{}
	for _, s := range p.subs {
		if s.chargeable() {
			s.noteMeters(p.pinned, firsts)
		}
	}
	for _, m := range recorded {
		switch first, used := firsts[m.Meter]; {
		case !used:
		case m.Declared:
			m.First = first
			declared = append(declared, m)
		default: // A measured meter has no usage before its creation.
			m.First = hour.Later(m.First, first)
			measured = append(measured, m)
		}
	}
	return declared, measured
}

// noteMeters records in firsts, for each custom meter that the Subscription's charges depend on,
// the earliest hour that is left to charge. It fails the Subscription if a meter is not recorded.
func (s *subscriptionState) noteMeters(run charge.Run, firsts map[meter.Name]time.Time) {
	for _, m := range s.calculator.Custom() {
		progress, recorded := run.Custom[m.Name]
		if !recorded {
			s.fail(fmt.Errorf("cannot find CustomMeter %q of offering %q in the database; create it, and check that the controller runs", m.Name, s.offering))
			return
		}
		first, noted := firsts[m.Name]
		if s.calculator.Uses(progress) && (s.windows.Count() > 0 || s.windows.Current) && (!noted || s.windows.First.Before(first)) {
			firsts[m.Name] = s.windows.First
		}
	}
}

// priceDeclared fixes the rates of the hours of declared meters. Without a PriceBook the
// hours wait indefinitely, because declarations, unlike samples, do not expire.
func (l loader) priceDeclared(ctx context.Context, declared []postgres.RecordedMeter, runHour time.Time, snap snapshot) error {
	if len(declared) == 0 {
		return nil
	}
	book, err := l.rates.Resolve(ctx, l.db.pool, snap.priceBooks, l.db.now)
	if err != nil {
		return err
	}
	if book.NotActive != "" {
		l.reporter(snap).reportOnCostJob(ctx, execution.Warning("PriceBookNotActive", "declared quantities are priced with "+book.NotActive))
	}
	return postgres.PriceDeclaredHours(ctx, l.db.pool, l.db.clusterID, declared, book.PriceBookSchedule, runHour, l.db.now)
}

// giveUpOverdue settles the hours that are older than MAX_BACKFILL_HOURS.
func (l loader) giveUpOverdue(ctx context.Context, measured []postgres.RecordedMeter, runHour time.Time, snap snapshot) error {
	oldest := l.limits.Oldest(runHour)
	for _, m := range measured {
		if !m.First.Before(oldest) {
			continue
		}
		ledger := postgres.MeterLedger{ClusterID: l.db.clusterID, Meter: m.Meter, VersionID: m.VersionID}
		missed, err := ledger.GiveUp(ctx, l.db.pool, m.First, m.Collected(oldest), l.db.now)
		if err != nil {
			return err
		}
		if len(missed) > 0 {
			event := execution.HoursGivenUp(missed)
			event.Message = fmt.Sprintf("CustomMeter %s: %s", m.Meter, event.Message)
			l.reporter(snap).reportOnCostJob(ctx, event)
		}
	}
	return nil
}

// delayCause explains a backlog, or returns "" for the usual wait for the collector.
func (l loader) delayCause(b postgres.MeterBacklog, declared bool, runHour time.Time, snap snapshot) string {
	switch {
	case declared:
		return "no PriceBook can be used; create or repair one"
	case !snap.hasMeterJob:
		return "create a CostJob of type CustomMeterCollection"
	case b.State == collection.Failed:
		return "the collection failed: " + b.LastError
	case runHour.Sub(b.First) > 2*hour.Length+l.limits.SettleDelay+l.limits.ConfirmAfter:
		return "the hour is not collected; check the CustomMeterCollection CostJob"
	}
	return ""
}
