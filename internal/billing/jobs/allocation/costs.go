package allocation

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/cost"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
)

// storeCosts stores OpenCost's cost of an hour whose rows were just stored. It leaves the hour
// without a cost if that is unknown, has no currency, or is the zero of a monitoring outage.
func (r *run) storeCosts(ctx context.Context, tx pgx.Tx, f *fetchedHour) error {
	var tally cost.Tally
	for _, part := range f.parts {
		tally.Merge(&part.costs)
	}
	h := tally.Hour()
	if len(h.Amounts) == 0 || r.idlePrices.Currency == "" || f.batch.NoUsage {
		return nil
	}
	for namespace, amounts := range h.Amounts {
		h.Amounts[namespace], _ = r.reprice(f.batch.Hour, amounts)
	}
	h.Whole = h.Whole && collection.Closed(f.batch.Hour, r.pinned, r.now)
	h.OwnPrices = r.idlePrices.Own
	return postgres.StoreCosts(ctx, tx, r.scope, f.batch.Hour, r.idlePrices.Currency, h)
}

// reprice converts costs to the scheduled rates of their hour, because OpenCost applies its
// present rates to any hour. It also returns the prices that then apply.
func (r *run) reprice(h time.Time, costs idle.Costs) (idle.Costs, idle.Prices) {
	if due := r.activeBook.PricesAt(h).Rates; len(r.activeBook.Scheduled) > 0 && due != nil {
		return costs.Reprice(r.idlePrices, charge.RatesOf(due))
	}
	return costs, r.idlePrices
}
