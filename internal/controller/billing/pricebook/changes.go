package pricebook

import (
	"sync/atomic"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// priceTracker detects changes of the active prices. The copy in memory survives
// the deletion of the active PriceBook; status.observedPrices survives a restart.
type priceTracker struct {
	last atomic.Pointer[v1alpha1.ObservedPrices]
}

// seed adopts the prices in a PriceBook's status if none are known yet.
func (t *priceTracker) seed(b *v1alpha1.PriceBook) {
	t.last.CompareAndSwap(nil, b.Status.ObservedPrices.DeepCopy())
}

// observe sets status.observedPrices of the active PriceBook. Unusable prices
// keep the previous values, so that their correction is compared with those.
func (t *priceTracker) observe(b *v1alpha1.PriceBook, at time.Time) {
	t.seed(b)
	observed := t.last.Load().DeepCopy()
	if observed == nil {
		observed = &v1alpha1.ObservedPrices{}
	}
	now := objects.PriceBook(b).PricesAt(at)
	observed.Currency = now.Currency
	if now.Rates != nil {
		observed.RateMicros = make(map[string]int64, len(now.Rates))
		for field, rate := range now.Rates {
			observed.RateMicros[string(field)] = int64(rate)
		}
	}
	b.Status.ObservedPrices = observed
}

// commit makes the observed prices the baseline and returns the warnings about
// the change.
func (t *priceTracker) commit(b *v1alpha1.PriceBook) []warning.Warning {
	if b.Status.ObservedPrices == nil {
		return nil // The CRD of an older release prunes the field.
	}
	previous := t.last.Swap(b.Status.ObservedPrices.DeepCopy())
	if previous == nil {
		return nil
	}
	return warning.PricesChanged(pricesOf(previous), pricesOf(b.Status.ObservedPrices))
}

func pricesOf(o *v1alpha1.ObservedPrices) pricing.Prices {
	p := pricing.Prices{Currency: o.Currency, Rates: pricing.ParsedRates{}}
	for field, rate := range o.RateMicros {
		p.Rates[pricing.Field(field)] = money.Micros(rate)
	}
	return p
}
