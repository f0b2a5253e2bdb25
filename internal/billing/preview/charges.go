package preview

import (
	"context"
	"fmt"
	"math/big"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A usageKey identifies the usage of one charge in an hour.
type usageKey struct {
	payer *payer
	class string
}

// A tally is usage in the unit of [series.Row.Total].
type tally struct {
	total    decimal.Decimal
	byOrigin map[bill.Origin]decimal.Decimal // Nil unless the keys need origins.
}

func (t *tally) add(w charge.Workload, used decimal.Decimal) {
	t.total = t.total.Add(used)
	if t.byOrigin != nil {
		kind, name := w.Owner()
		origin := bill.WorkloadOrigin(w.Namespace, kind, name)
		t.byOrigin[origin] = t.byOrigin[origin].Add(used)
	}
}

// chargeHour subscribes the namespaces that are new in an hour, and charges its usage.
func (r *run) chargeHour(h *measuredHour) error {
	var found []string
	for _, reading := range h.readings {
		for i := range reading.rows {
			if name := reading.rows[i].Namespace; len(r.Manifests.Sets) > 0 && r.payers.discover(name) {
				found = append(found, name)
			}
		}
	}
	if len(found) > 0 {
		if err := r.cover(found); err != nil {
			return err
		}
	}
	for i, reading := range h.readings {
		if err := r.chargeMeter(h.start, &r.catalog.measured[i], reading.rows); err != nil {
			return fmt.Errorf("meter %q: %w", r.catalog.measured[i].name, err)
		}
	}
	return nil
}

func (r *run) chargeMeter(h time.Time, m *measuredMeter, rows []row) error {
	tallies := map[usageKey]*tally{}
	for i := range rows {
		if err := r.attribute(h, m, &rows[i], tallies); err != nil {
			return err
		}
	}
	perUnit := m.SumPerUnit().Rat()
	for key, t := range tallies {
		usage := []charge.Usage{{Meter: m.name.WithClass(key.class), BookID: r.catalog.bookID(h), Quantity: new(big.Rat).Quo(t.total.Rat(), perUnit)}}
		charged, err := key.payer.Custom().CustomRows(h, usage, r.catalog.books)
		if err != nil {
			return err
		}
		r.noteUnrated(key.payer, usage)
		if err := r.ledger.add(key.payer, charged, t.byOrigin); err != nil {
			return err
		}
	}
	return nil
}

// attribute adds a row to the tallies of those who pay for it, and notes the minutes that have no
// payer or several.
func (r *run) attribute(h time.Time, m *measuredMeter, row *row, tallies map[usageKey]*tally) error {
	if row.Namespace == "" { // The survey reports it.
		return nil
	}
	w := charge.Workload{Namespace: row.Namespace, Controller: row.Controller, ControllerKind: row.ControllerKind, Pod: row.Pod, Matching: collection.MatchOpenCost}
	var paid [charge.MinutesPerHour]int
	for _, p := range r.payers.bySource.Owners(w) {
		first, end := charge.ActiveMinutes(p.Active(), h)
		if first == end || !p.Custom().Cover(m.name) {
			continue
		}
		used, err := row.sum(first, end)
		if err != nil {
			return err
		}
		key := usageKey{payer: p, class: row.Class}
		if tallies[key] == nil {
			tallies[key] = r.ledger.newTally()
		}
		tallies[key].add(w, used)
		for minute := first; minute < end; minute++ {
			paid[minute]++
		}
	}
	return r.notePayers(h, m, row, &paid)
}

// sum returns the usage of the minutes [first, end).
func (r *row) sum(first, end int) (decimal.Decimal, error) {
	if end-first == charge.MinutesPerHour {
		return r.total, nil
	}
	return r.minutes.Sum(first, end)
}

// chargeFixed charges the fees and declared quantities. It follows the usage, which can reveal
// further namespaces.
func (r *run) chargeFixed(ctx context.Context) error {
	pinned := charge.Run{Hour: r.Period.To}
	notDue := remarks{}
	for _, p := range r.payers.active {
		fee, schedule, hasFee := p.Fee()
		if !hasFee && p.declared == nil {
			continue
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		hours := p.Windows(pinned, time.Time{})
		for h := hours.First; h.Before(hours.End); h = h.Add(hour.Length) {
			if err := r.chargeFixedHour(p, pinned, h); err != nil {
				return fmt.Errorf("subscription %q: %w", p.version.UID, err)
			}
		}
		if !hasFee || !hours.Current || !r.shows(p.version.Namespace) {
			continue
		}
		reason := " is left out, because it is due at the end of its period of " + fee.Period.String() + ", after the preview"
		if ticks := schedule.Ticks(r.Period.To); ticks == 0 {
			notDue.add(p.version.UID, "the fee"+reason)
		} else if paid := schedule.Boundary(ticks); paid.Before(r.Period.To) {
			notDue.add(p.version.UID, "the fee from "+paid.UTC().Format(time.RFC3339)+reason)
		}
	}
	r.warnOf("Subscription", notDue)
	return nil
}

func (r *run) chargeFixedHour(p *payer, pinned charge.Run, h time.Time) error {
	var usage []charge.Usage
	for source, quantity := range charge.Declared(p.declared, p.Active(), h) {
		usage = append(usage, charge.Usage{Meter: source, BookID: r.catalog.bookID(h), Quantity: quantity})
	}
	rows, err := p.ClosedRows(pinned, h, usage, r.catalog.books, r.catalog.book.Currency)
	if err != nil {
		return err
	}
	r.noteUnrated(p, usage)
	return r.ledger.add(p, rows, nil)
}

// fixedOrigin returns the origin of a charge that has no series.
func fixedOrigin(source meter.Name) bill.Origin {
	if source == meter.Subscription {
		return bill.Fees
	}
	return bill.DeclaredQuantities
}
