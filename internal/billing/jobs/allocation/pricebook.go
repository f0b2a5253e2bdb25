package allocation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// resolvePriceBook selects the run's PriceBook and stores its rates. It returns nil if
// none is usable. Rows are then stored unpriced, and a later run prices those that are
// still provisional.
func (j *Job) resolvePriceBook(ctx context.Context, db postgres.DB, costJob *v1alpha1.CostJob, found []v1alpha1.PriceBook, at time.Time) (*postgres.PriceBookRow, error) {
	books := make([]pricing.PriceBook, len(found))
	for i := range found {
		books[i] = objects.PriceBook(&found[i])
	}

	for _, candidate := range collection.CandidatePriceBooks(books, costJob.Namespace, j.Settings.ActiveBookFirst) {
		object := &found[slices.IndexFunc(books, func(b pricing.PriceBook) bool { return b.Key == candidate.Key })]
		row, valid, err := j.storePriceBook(ctx, db, object, candidate, at)
		if err != nil {
			return nil, err
		}
		if !valid {
			continue
		}
		if !candidate.Active {
			j.warnInactive(ctx, costJob, candidate.Key, books)
		}
		return &row, nil
	}

	j.Log.Info("No PriceBook can be used; allocations are stored without a price", "namespace", costJob.Namespace)
	return nil, nil //nolint:nilnil // Having no PriceBook is not an error.
}

// idlePrices returns the prices of OpenCost's costs. OpenCost gets the rates of the
// active PriceBook, which need not be the one that prices the run's allocations.
func idlePrices(found []v1alpha1.PriceBook, used *postgres.PriceBookRow) idle.Prices {
	for i := range found {
		if b := objects.PriceBook(&found[i]); b.Active && b.Mode == pricing.Currency {
			prices := idle.Prices{Currency: b.Currency, Own: meta.IsStatusConditionFalse(found[i].Status.Conditions, objects.TypePricingMounted)}
			// The spec is ahead of OpenCost until that has restarted.
			if rates := pricing.CapacityRates(found[i].Status.ActivePricing); rates != nil && !prices.Own {
				prices.Rates = charge.RatesOf(rates)
			}
			return prices
		}
	}
	if used == nil {
		return idle.Prices{}
	}
	return idle.Prices{Currency: used.Currency}
}

// storePriceBook stores the rates of a valid PriceBook, or loads the last valid rates
// of an invalid one. It returns false if there are none.
func (j *Job) storePriceBook(ctx context.Context, db postgres.DB, object *v1alpha1.PriceBook, b pricing.PriceBook, at time.Time) (postgres.PriceBookRow, bool, error) {
	if _, err := b.Validate(); err != nil {
		j.Log.Info("PriceBook is invalid; falling back to its last valid rates", "priceBook", b.Key.String(), "reason", err.Error())
		return postgres.LastPriceBook(ctx, db, j.Settings.ClusterID, string(object.UID))
	}

	row, err := postgres.StorePriceBook(ctx, db, j.Settings.ClusterID, postgres.PriceBook{
		Namespace: object.Namespace, Name: object.Name, UID: string(object.UID), Generation: object.Generation,
		Prices: b.Prices(),
	}, at)
	return row, err == nil, err
}

func (j *Job) warnInactive(ctx context.Context, costJob *v1alpha1.CostJob, used ref.Key, books []pricing.PriceBook) {
	active := "none"
	if i := slices.IndexFunc(books, func(b pricing.PriceBook) bool { return b.Active }); i >= 0 {
		active = books[i].Key.String()
	}
	j.Log.Info("Allocations are priced with a PriceBook that is not the active one", "priceBook", used.String(), "active", active)
	j.warn(ctx, costJob, ReasonPriceBookNotActive, fmt.Sprintf("allocations are priced with PriceBook %s; the active one is %s", used, active))
}

func (j *Job) priceBooks(ctx context.Context) ([]v1alpha1.PriceBook, error) {
	ctx, cancel := context.WithTimeout(ctx, j.Settings.Timeouts.Kubernetes)
	defer cancel()

	list := &v1alpha1.PriceBookList{}
	if err := j.Kube.List(ctx, list); err != nil {
		return nil, fmt.Errorf("cannot list the PriceBooks: %w", err)
	}
	return list.Items, nil
}
