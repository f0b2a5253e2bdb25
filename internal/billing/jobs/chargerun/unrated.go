package chargerun

import (
	"context"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// maxListedSources limits the meters and classes that an event names.
const maxListedSources = 10

// A usageCount counts the hours in which Subscriptions have some usage that is not billed.
type usageCount struct {
	hours         map[meter.Name]int // Subscription-hours by source.
	subscriptions map[*subscriptionState]bool
	example       string
}

func (u *usageCount) add(s *subscriptionState, source meter.Name, window time.Time) {
	if u.hours == nil {
		u.hours = map[meter.Name]int{}
		u.subscriptions = map[*subscriptionState]bool{}
		u.example = fmt.Sprintf("%s of %s in hour %s", source, s.key, window.Format(time.RFC3339))
	}
	u.hours[source]++
	u.subscriptions[s] = true
}

// report emits a warning unless nothing was counted.
func (u *usageCount) report(ctx context.Context, r eventReporter, reason, problem string) {
	if len(u.hours) == 0 {
		return
	}
	parts := make([]string, 0, len(u.hours))
	for _, m := range slices.SortedFunc(maps.Keys(u.hours), meter.Compare) {
		parts = append(parts, fmt.Sprintf("%s in %d hours", m, u.hours[m]))
	}
	r.reportOnCostJob(ctx, execution.Warning(reason, fmt.Sprintf("usage of %d Subscriptions %s: %s; for example %s",
		len(u.subscriptions), problem, abridge(parts), u.example)))
}

func abridge(parts []string) string {
	if more := len(parts) - maxListedSources; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(parts[:maxListedSources], ", "), more)
	}
	return strings.Join(parts, ", ")
}

// unbilledUsage is the usage of Subscriptions for which a run writes no charge.
type unbilledUsage struct {
	unrated    usageCount // Usage without a rate in finalized hours.
	unratedYet usageCount // Usage of custom meters without a rate in provisional hours.
	uncharged  usageCount // See objects.CustomUsage.

	// pending and batch hold the unbilled quantities of custom meters in finalized hours. Those of
	// the current Subscription stay in pending until its rows are accepted, and then move to
	// batch.
	pending []postgres.CustomUnbilled
	batch   map[postgres.UnbilledKey]*big.Rat
}

func (u *unbilledUsage) report(ctx context.Context, r eventReporter) {
	u.unrated.report(ctx, r, "UsageWithoutRate", "has no rate and is not billed")
	u.unratedYet.report(ctx, r, "RateMissing", "needs an entry in the PriceBook's customRates before it is final")
	u.uncharged.report(ctx, r, "QuantityNotCharged", "is not billed because their Offering has no declared meter for that entry of spec.quantities")
}

// countUnbilled notes what is not billed in one hour of a Subscription.
func (w *batchWriter) countUnbilled(s *subscriptionState, b batch, window time.Time, usage, uncharged []charge.Usage) {
	u := &w.totals.unbilled
	final := b.closed && s.calculator.Final(w.plan.pinned, window)
	keep := func(reason charge.LeakReason, of charge.Usage) {
		if final && of.Meter.Custom() {
			key := postgres.UnbilledKey{Meter: of.Meter.Meter(), Hour: window.UTC(), Reason: reason}
			u.pending = append(u.pending, postgres.CustomUnbilled{UnbilledKey: key, Quantity: of.Quantity})
		}
	}
	unrated := s.calculator.Unrated(usage, w.plan.priceBooks)
	for _, source := range unrated {
		if final {
			u.unrated.add(s, source, window)
		} else if source.Custom() { // A provisional hour may still get a rate.
			u.unratedYet.add(s, source, window)
		}
	}
	for _, of := range usage {
		if slices.Contains(unrated, of.Meter) {
			keep(charge.NoRate, of)
		}
	}
	for _, of := range uncharged {
		u.uncharged.add(s, of.Meter, window)
		keep(charge.NoMeter, of)
	}
}

// accept adds the current Subscription's quantities to the batch.
func (u *unbilledUsage) accept() {
	for _, p := range u.pending {
		if u.batch[p.UnbilledKey] == nil {
			u.batch[p.UnbilledKey] = new(big.Rat)
		}
		u.batch[p.UnbilledKey].Add(u.batch[p.UnbilledKey], p.Quantity)
	}
}

func (u *unbilledUsage) rows() []postgres.CustomUnbilled {
	rows := make([]postgres.CustomUnbilled, 0, len(u.batch))
	for key, quantity := range u.batch {
		rows = append(rows, postgres.CustomUnbilled{UnbilledKey: key, Quantity: quantity})
	}
	return rows
}
