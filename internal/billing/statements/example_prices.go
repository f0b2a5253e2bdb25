package statements

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/statement"
)

// ReasonExamplePrices blocks a close that would bill usage at the rates of a PriceBook with
// spec.example. It cannot be waived.
const ReasonExamplePrices = "ExamplePrices"

// exampleUsage is the usage of one month that has example rates.
type exampleUsage struct {
	hours   bill.Period
	sources []meter.Name
	pool    string // The SharedCost that has the usage, or empty for charges.
}

// checkExamplePrices adds a blocker for each month with billed charges at example rates. That
// includes the late charges of closed months.
func (d *draft) checkExamplePrices(ctx context.Context, snap *store.Snapshot) error {
	period := d.Month.Period()
	for _, billed := range d.cutoffs {
		period.From = hour.Earlier(period.From, billed.first)
	}
	found, err := snap.ExampleCharges(ctx, period)
	if err != nil {
		return err
	}
	byMonth := d.billedExamples(found)
	for _, month := range slices.Sorted(maps.Keys(byMonth)) {
		if err := d.blockExamples(ctx, snap, month, byMonth[month]); err != nil {
			return err
		}
	}
	return nil
}

// markExamples marks the statements that have charges of the month, or a share of its pooled usage,
// at example rates.
func (d *draft) markExamples(ctx context.Context, snap *store.Snapshot) error {
	uids, err := d.chargedAtExamples(ctx, snap)
	if err != nil {
		return err
	}
	pools := map[string]bool{}
	for _, p := range d.billedPools() {
		pools[p.Name] = p.HasExamples
	}
	for i := range d.statements {
		s := &d.statements[i]
		s.ExamplePrices = slices.ContainsFunc(s.Lines, func(l statement.Line) bool {
			return uids[l.UID] || l.Kind == bill.KindShared && pools[l.TermID]
		})
	}
	return nil
}

// chargedAtExamples returns the uids of the Subscriptions that have charges of the month at example rates.
func (d *draft) chargedAtExamples(ctx context.Context, snap *store.Snapshot) (map[string]bool, error) {
	uids := map[string]bool{}
	shown, err := snap.ShowsExamplePrices(ctx, d.Month.Period()) // It avoids a scan of later months.
	if err != nil || !shown {
		return uids, err
	}
	found, err := snap.ExampleCharges(ctx, d.Month.Period())
	for _, c := range found {
		uids[c.UID] = true
	}
	return uids, err
}

func (d *draft) billedExamples(found []store.ExampleCharges) map[bill.Month]*exampleUsage {
	byMonth := map[bill.Month]*exampleUsage{}
	for _, c := range found {
		billed := d.cutoffs[c.UID]
		for _, h := range c.Hours {
			if h.Before(billed.first) || h.After(billed.last) {
				continue
			}
			u := byMonth[bill.MonthOf(h)]
			if u == nil {
				u = &exampleUsage{hours: bill.Period{From: h.UTC()}}
				byMonth[bill.MonthOf(h)] = u
			}
			u.hours.From = hour.Earlier(u.hours.From, h.UTC())
			u.hours.To = hour.Later(u.hours.To, h.UTC().Add(hour.Length))
			if !slices.Contains(u.sources, c.Source.Meter()) {
				u.sources = append(u.sources, c.Source.Meter())
			}
		}
	}
	return byMonth
}

// blockExamples uses the waivable reason DataDropped if the usage can no longer be re-rated,
// because the month would otherwise block all later ones.
func (d *draft) blockExamples(ctx context.Context, snap *store.Snapshot, month bill.Month, u *exampleUsage) error {
	meters := slices.SortedFunc(slices.Values(u.sources), meter.Compare)
	subject := u.hours.String()
	verb := "charged"
	if u.pool != "" {
		subject = "SharedCost " + u.pool
		verb = "pooled"
	}
	err := u.requireRetained(ctx, snap)
	if _, dropped := errors.AsType[*bill.RefusalError](err); dropped {
		d.blockf(bill.ReasonDataDropped, subject,
			"Usage of the meters %v was %s at example prices, and retention has dropped it, so it cannot be re-rated. Correct the amounts with adjust.", meters, verb)
		return nil
	}
	if err != nil {
		return err
	}
	const layout = "2006-01-02T15"
	d.blockf(ReasonExamplePrices, subject,
		`Usage of the meters %v was %s at example prices. Write a PriceBook with your rates for them, or with "0" to bill nothing, and run: `+
			`kubectl finops rerate --database --id prices-%s --reason "Replace example prices" --period %[3]s --from %s --to %s -f FILE`,
		meters, verb, month, u.hours.From.Format(layout), u.hours.To.Format(layout))
	return nil
}

func (u *exampleUsage) requireRetained(ctx context.Context, snap *store.Snapshot) error {
	custom := slices.DeleteFunc(slices.Clone(u.sources), func(m meter.Name) bool { return !m.Custom() })
	if len(custom) < len(u.sources) {
		if err := snap.RequireAllocations(ctx, u.hours); err != nil {
			return err
		}
	}
	return snap.RequireSeries(ctx, u.hours, custom)
}
