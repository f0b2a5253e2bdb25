package offering

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// gather reads what offer.Decide needs to validate and price an Offering: its terms,
// any prices already published in its status, and the PriceBooks and CustomMeters if it
// bills usage. It requeues the Offering for the next scheduled change of rates.
func (e *external) gather(ctx context.Context, reader client.Reader, o *v1alpha1.Offering) offer.Input {
	in := offer.Input{Self: objects.OfferingView(o), Terms: objects.OfferingTerms(o), Lookup: objects.OfferingLookup(ctx, reader)}
	if p := o.Status.ResolvedPricing; p != nil {
		in.Published = &offer.Published{Units: published(p), Custom: publishedCustom(p), Message: messageOf(o, v1alpha1.TypePricingResolved)}
	}
	if in.Terms.Metered() {
		in.Books, in.BooksErr = listPriceBooks(ctx, reader)
	}
	if len(in.Terms.Custom) > 0 {
		in.Meters, in.Deleting, in.MetersErr = e.meters.Catalog(ctx, reader)
	}
	now := e.clock.Now()
	for i, b := range in.Books {
		if next, scheduled := b.NextChange(now); scheduled && b.Active {
			e.requeue.Within(o, next.Sub(now))
		}
		in.Books[i] = b.At(now)
	}
	return in
}

func publishedCustom(p *v1alpha1.ResolvedPricing) []pricing.CustomPrice {
	prices := make([]pricing.CustomPrice, len(p.CustomRates))
	for i, r := range p.CustomRates {
		prices[i] = pricing.CustomPrice{Meter: meter.Name(r.Meter), Class: r.Class, Price: r.Price, PerMonth: r.Per == v1alpha1.RatePeriodMonth}
	}
	return prices
}

func published(p *v1alpha1.ResolvedPricing) []pricing.UnitPrice {
	units := make([]pricing.UnitPrice, 0, len(p.Meters))
	for _, m := range p.Meters {
		units = append(units, pricing.UnitPrice{Meter: meter.Name(m.Name), Micros: money.Micros(m.UnitPriceMicros)})
	}
	return units
}

// listPriceBooks returns the PriceBooks of all namespaces.
func listPriceBooks(ctx context.Context, reader client.Reader) ([]pricing.PriceBook, error) {
	list := &v1alpha1.PriceBookList{}
	if err := reader.List(ctx, list); err != nil {
		return nil, errors.Wrap(err, "cannot list price books")
	}
	all := make([]pricing.PriceBook, 0, len(list.Items))
	for i := range list.Items {
		all = append(all, objects.PriceBook(&list.Items[i]))
	}
	return all, nil
}

func messageOf(o *v1alpha1.Offering, condition string) string {
	if c := meta.FindStatusCondition(o.Status.Conditions, condition); c != nil {
		return c.Message
	}
	return ""
}
