package cloudimport

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// published is the state of a month's delivery.
type published struct {
	Month      bill.Month
	Closed     bool
	Rates      map[string]decimal.Decimal
	Currencies []string
	Settings   *focusfile.Settings
}

// wantedRates returns the rates of the delivery's currencies. A closed month keeps those that it has.
func (p *published) wantedRates(configured Rates) map[string]decimal.Decimal {
	rates := configured.In(p.Month)
	maps.DeleteFunc(rates, func(currency string, _ decimal.Decimal) bool { return !slices.Contains(p.Currencies, currency) })
	if p.Closed {
		maps.Copy(rates, p.Rates)
	}
	return rates
}

// publishAll makes the deliveries of months the sums of the exports, and returns the months that have changed.
func (s *session) publishAll(ctx context.Context, months []bill.Month, c Config) (changed []bill.Month, _ error) {
	slices.Sort(months)
	for _, month := range slices.Compact(months) {
		replaced, err := s.publish(ctx, month, c)
		if err != nil {
			return nil, err
		}
		if replaced {
			changed = append(changed, month)
		}
	}
	return changed, nil
}

func (s *session) publish(ctx context.Context, month bill.Month, c Config) (replaced bool, _ error) {
	type row struct {
		published

		Differs bool
	}
	if err := s.markOverlaps(ctx, month); err != nil {
		return false, err
	}
	args := pgx.NamedArgs{"period": month.Start()}
	current, err := postgres.One[row](ctx, s.db, s.query("compare the delivery", sqlFile("compare_delivery"), args))
	if err != nil {
		return false, err
	}
	if current.Differs {
		if err := s.replaceDelivery(ctx, &current.published, c); err != nil {
			return false, err
		}
	}
	return current.Differs, s.exec(ctx, "update the delivery", sqlFile("update_delivery"), args)
}

// markOverlaps stores which late rows of a month another export has too.
func (s *session) markOverlaps(ctx context.Context, month bill.Month) error {
	type export struct {
		Export bill.Month
		Sample focusfile.Sample
	}
	args := pgx.NamedArgs{"period": month.Start()}
	const reset = "UPDATE cloud_export_costs SET overlap = DEFAULT WHERE cluster_id = @cluster_id AND source = @source AND period = @period AND overlap <> 'distinct'"
	if err := s.exec(ctx, "reset the overlaps", reset, args); err != nil {
		return err
	}
	exports, err := postgres.All[export](ctx, s.db, s.query("read the samples", sqlFile("month_samples"), args))
	if err != nil || len(exports) < 2 {
		return err
	}
	byExport := focusfile.Bill{}
	err = postgres.Each(ctx, s.db, s.query("read the month's costs", sqlFile("export_costs")+" AND period = @period", args), func(row *storedSum) error {
		row.addTo(byExport, row.Export)
		return nil
	})
	if err != nil {
		return err
	}
	parts := make([]*focusfile.Month, len(exports))
	for i, e := range exports {
		parts[i] = &focusfile.Month{Sums: byExport.Month(e.Export).Sums, Sample: e.Sample}
	}
	marks := []map[string]any{}
	for i, overlapping := range overlaps(parts) {
		for key, o := range overlapping {
			marks = append(marks, map[string]any{
				"export": exports[i].Export.Start(), "first_day": key.Period().From, "end_day": key.Period().To,
				"namespace": key.Namespace, "service": key.Service, "currency": key.Currency, "excluded": key.Excluded, "overlap": o,
			})
		}
	}
	args["marks"] = marks
	return s.exec(ctx, "store the overlaps", sqlFile("mark_overlaps"), args)
}

// replaceDelivery gives the month a new id, so that it is settled again if it is closed.
func (s *session) replaceDelivery(ctx context.Context, p *published, c Config) error {
	settings := c.Settings.WithDefaults()
	if p.Closed && p.Settings != nil {
		settings = *p.Settings
	}
	args := pgx.NamedArgs{"period": p.Month.Start(), "rates": p.wantedRates(c.Rates), "settings": settings}
	const sql = "DELETE FROM cloud_deliveries WHERE cluster_id = @cluster_id AND source = @source AND period = @period"
	if err := s.exec(ctx, "delete the delivery", sql, args); err != nil {
		return err
	}
	return s.exec(ctx, "store the delivery", sqlFile("add_delivery"), args)
}

// applyRates replaces the deliveries whose exchange rates have changed, and returns their months.
func (s *session) applyRates(ctx context.Context, rates Rates) (changed []bill.Month, _ error) {
	all, err := postgres.All[published](ctx, s.db, s.query("read the exchange rates", sqlFile("published"), nil))
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		if maps.EqualFunc(p.Rates, p.wantedRates(rates), decimal.Decimal.Equal) {
			continue
		}
		c := Config{Rates: rates}
		if p.Settings != nil {
			c.Settings = *p.Settings
		}
		if err := s.replaceDelivery(ctx, &p, c); err != nil {
			return nil, err
		}
		changed = append(changed, p.Month)
	}
	return changed, nil
}
