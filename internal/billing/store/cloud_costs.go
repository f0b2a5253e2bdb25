package store

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// CloudDeliveries returns the current delivery of each source for a month. It ignores the scope.
func (s *Snapshot) CloudDeliveries(ctx context.Context, month bill.Month) ([]cloudbill.Delivery, error) {
	type header struct {
		ID           int64
		Source       string
		CoveredUntil time.Time
		Rates        map[string]decimal.Decimal
	}
	const sql = "SELECT id, source, covered_until, exchange_rates AS rates FROM cloud_deliveries WHERE cluster_id = @cluster_id AND period = @period ORDER BY source"
	headers, err := postgres.All[header](ctx, s.Tx, s.Query("the cloud's deliveries", sql, pgx.NamedArgs{"period": month.Start()}))
	if err != nil {
		return nil, err
	}
	all := make([]cloudbill.Delivery, len(headers))
	for i, h := range headers {
		costs, err := postgres.All[cloudbill.Cost](ctx, s.Tx, s.Query("the cloud costs", sqlFile("cloud_costs"), pgx.NamedArgs{"delivery": h.ID}))
		if err != nil {
			return nil, err
		}
		all[i] = cloudbill.Delivery{Source: h.Source, CoveredUntil: h.CoveredUntil, Rates: h.Rates, Costs: costs}
	}
	return all, nil
}

// CloudSubscriptions returns the versions of the Subscriptions whose Offering bills cloud costs,
// oldest first. proposed replaces the factors of Offerings, by NAMESPACE/NAME; zero bills none.
// It ignores the scope.
func (s *Snapshot) CloudSubscriptions(ctx context.Context, proposed map[string]int64) ([]cloudbill.Version, error) {
	q := s.Query("the Subscriptions with cloud costs", sqlFile("cloud_subscriptions"), pgx.NamedArgs{"proposed": proposed})
	return postgres.All[cloudbill.Version](ctx, s.Tx, q)
}

// BillingCurrency returns the currency of the PriceBook at the end of a month, or
// bill.UnknownCurrency if the cluster has had none.
func (s *Snapshot) BillingCurrency(ctx context.Context, month bill.Month) (string, error) {
	return postgres.One[string](ctx, s.Tx, s.Query("the currency", sqlFile("billing_currency"), pgx.NamedArgs{"from": month.Start(), "to": month.End()}))
}
