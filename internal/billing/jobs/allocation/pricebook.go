package allocation

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/rates"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// resolvePriceBook selects the run's PriceBook and stores its rates. If none is usable,
// rows are stored unpriced, and a later run prices those that are still provisional.
func (j *Job) resolvePriceBook(ctx context.Context, db postgres.DB, costJob *v1alpha1.CostJob, found []v1alpha1.PriceBook, at time.Time) (rates.Book, error) {
	resolver := rates.Resolver{ClusterID: j.Settings.ClusterID, Namespace: costJob.Namespace, ActiveFirst: j.Settings.ActiveBookFirst, Log: j.Log}
	book, err := resolver.Resolve(ctx, db, found, at)
	switch {
	case err != nil:
	case book.At(at) == nil:
		j.Log.Info("No PriceBook can be used; allocations are stored without a price", "namespace", costJob.Namespace)
	case book.NotActive != "":
		j.Log.Info("Allocations are priced with a PriceBook that is not the active one", "priceBook", book.NotActive)
		j.warn(ctx, costJob, ReasonPriceBookNotActive, "allocations are priced with "+book.NotActive)
	}
	return book, err
}

// idlePrices returns the prices from which OpenCost computes costs, and the PriceBook that they
// come from. That is the active PriceBook, which can differ from the one that prices the run's
// allocations.
func idlePrices(found []v1alpha1.PriceBook, used *postgres.PriceBookRow) (idle.Prices, pricing.PriceBook) {
	for i := range found {
		if b := objects.PriceBook(&found[i]); b.Active && b.Mode == pricing.Currency {
			prices := idle.Prices{Currency: b.Currency, Own: meta.IsStatusConditionFalse(found[i].Status.Conditions, objects.TypePricingMounted)}
			// Use the rates in the status, because OpenCost applies those in the spec only after a
			// restart.
			if capacity := pricing.CapacityRates(found[i].Status.ActivePricing); capacity != nil && !prices.Own {
				prices.Rates = charge.RatesOf(capacity)
			}
			return prices, b
		}
	}
	if used == nil {
		return idle.Prices{}, pricing.PriceBook{}
	}
	return idle.Prices{Currency: used.Currency}, pricing.PriceBook{}
}
