package report

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/forecast"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// readEstimates visits the lines that closing the period's open months now would add. Like
// adjustments, they count in the first hour of the month that bills them.
func (r *entryReader) readEstimates(ctx context.Context, visit entryVisitor) error {
	p := r.query.Period
	if first := bill.MonthOf(p.From); first.From.Before(p.From) {
		p.From = first.To
	}
	if r.query.FinalOnly || !p.From.Before(p.To) {
		return nil
	}
	settler, err := r.snapshot.NewSettler(ctx, r.uids, r.versions)
	if settler == nil {
		return err
	}
	open, err := settler.openMonths(ctx, p)
	if err != nil {
		return err
	}
	r.shares = map[string]map[forecast.Source]bill.Micros{}
	for _, month := range open {
		lines, err := settler.estimate(ctx, month)
		if err != nil {
			return err
		}
		for _, l := range lines {
			e := bill.Entry{Version: r.versions[l.VersionID], Meter: string(l.Meter), Time: month.From, Currency: l.Currency, Amount: bill.Micros(l.Amount), Estimated: true}
			if err := visit(e, 0); err != nil {
				return err
			}
			if l.Period != month.String() {
				continue
			}
			if r.shares[l.UID] == nil {
				r.shares[l.UID] = map[forecast.Source]bill.Micros{}
			}
			r.shares[l.UID][forecast.Source{Meter: e.Meter, Currency: e.Currency}] = e.Amount
		}
	}
	return nil
}

// firstOpen returns the start of the month after the last close, or the zero time.
func (t *Settler) firstOpen() time.Time {
	if len(t.closes) == 0 {
		return time.Time{}
	}
	return bill.MonthOf(t.closes[len(t.closes)-1].Period).To
}

// openMonths returns the open months that start in p and may have anything to settle.
func (t *Settler) openMonths(ctx context.Context, p bill.Period) ([]bill.Period, error) {
	const sql = "SELECT DISTINCT date_trunc('month', hour) FROM idle_hours WHERE cluster_id = @cluster_id AND hour >= @from AND hour < @to"
	starts, err := postgres.All[time.Time](ctx, t.snapshot.Tx, t.snapshot.Query("the months with idle cost", sql,
		pgx.NamedArgs{"from": p.From, "to": bill.MonthOf(p.To.Add(-time.Second)).To}))
	first := t.firstOpen()
	if !first.Before(p.From) && first.Before(p.To) && !slices.ContainsFunc(starts, first.Equal) {
		starts = append(starts, first)
	}
	var open []bill.Period
	for _, start := range starts {
		if !start.Before(first) {
			open = append(open, bill.MonthOf(start))
		}
	}
	return open, err
}

// estimate returns the lines that closing an open month would add to its recorded entries.
func (t *Settler) estimate(ctx context.Context, month bill.Period) ([]settlement.Line, error) {
	m, err := t.Current(ctx, month)
	var earlier []settlement.Month
	if err == nil && month.From.Equal(t.firstOpen()) {
		earlier, _, err = t.Changed(ctx)
	}
	if err != nil {
		return nil, err
	}
	settled, err := settlement.Settle(nil, append(earlier, m)...)
	return settled.Lines, err
}
