package statements

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// A lineID identifies an invoice line within a closed month. It omits the namespace uid,
// which may have been recorded after the month was closed.
type lineID struct {
	statement.LineKey

	addressee, accountUID, currency string
}

// checkLines reports each invoice line whose unrounded amount differs from the stored
// charges or adjustment behind it. A line may exceed them if retention deleted some.
func (c closeCheck) checkLines(ctx context.Context, snap *store.Snapshot) error {
	cutoffs, err := readSpans(ctx, snap,
		"SELECT subscription_uid::text AS uid, first_hour, last_hour FROM billing_cutoffs WHERE cluster_id = @cluster_id AND period = @period",
		pgx.NamedArgs{"period": c.Period.Start()})
	if err != nil {
		return err
	}
	charges, dropped, err := c.readCharges(ctx, snap, cutoffs)
	if err != nil {
		return err
	}
	adjustments, err := adjustmentsBilledIn(ctx, snap, bill.Period{From: c.earlier.Last().End(), To: c.Period.End()})
	if err != nil {
		return err
	}
	d, err := readDirectory(ctx, snap, month.Options{AsOf: c.Period})
	if err != nil {
		return err
	}

	billed := map[lineID]money.Micros{}
	excess := map[lineID]money.Micros{}
	for _, s := range c.stored {
		for _, l := range s.Lines {
			id := lineID{l.LineKey, s.Addressee(), s.AccountUID, s.Currency}
			billed[id] += money.Micros(l.Exact)
			excess[id] = billed[id]
		}
	}
	booked := adjustmentLines(adjustments)
	entries, err := d.entries(ctx, append(store.Lines(charges, c.AssumedCurrency), booked...), c.Period)
	if err != nil {
		return err
	}
	for _, e := range entries {
		excess[lineID{e.LineKey, e.Addressee(), e.AccountUID, e.Currency}] -= e.Amount
	}
	first := len(c.result.Differences)
	for id, difference := range excess {
		if difference == 0 || c.uid != "" && id.UID != c.uid || difference > 0 && dropped(id.LineKey) {
			continue
		}
		c.reportf("%s/%s (%s), %s %s of %s in %s: billed %d micros, recorded %d",
			cmp.Or(id.LineNamespace, id.addressee), id.Name, id.UID, id.Kind, cmp.Or(string(id.AdjustmentID), string(id.Source())), id.Period, id.currency, billed[id], billed[id]-difference)
	}
	if c.FormatVersion == statement.MonthlyIdleFormat {
		err = c.checkMonthlyIdle(ctx, snap, cutoffs, adjustments, dropped)
	} else {
		// Both checks report their differences even if the other fails.
		err = errors.Join(c.checkSettlements(ctx, snap, d, booked), c.checkDetails(ctx, snap, d, charges, dropped))
	}
	slices.Sort(c.result.Differences[first:])
	return err
}

// readCharges returns the charges that the month's invoices should contain: those after
// the last hour of the previous invoice, through the last hour of this one (the cutoff).
//
// dropped reports whether retention has deleted charges of a line: all of its month, or
// the oldest ones. It looks at rows, not partitions, because a late charge can recreate a
// dropped partition.
func (c closeCheck) readCharges(ctx context.Context, snap *store.Snapshot, billed spans) (charges []chargeSum, dropped func(statement.LineKey) bool, err error) {
	covered, err := readSpans(ctx, snap, sqlFile("covered_hours"), pgx.NamedArgs{"period": c.Period.Start(), "uid": c.uid})
	if err != nil {
		return nil, nil, err
	}
	if charges, err = (store.ChargeReader{Snapshot: snap, Priced: c.detailed()}).Hours(ctx, covered.list()); err != nil {
		return nil, nil, err
	}
	retained := spansOf(charges, isFinal)
	type monthOf struct {
		uid   string
		month bill.Month
	}
	hasRows := map[monthOf]bool{}
	for _, sum := range charges {
		hasRows[monthOf{sum.UID, bill.MonthOf(sum.First)}] = true
	}
	return charges, func(l statement.LineKey) bool {
		hours, hasCutoff := billed[l.UID]
		return l.Kind == bill.KindCharge && hasCutoff && (!hasRows[monthOf{l.UID, l.Period}] || retained[l.UID].first.After(hours.first))
	}, nil
}
