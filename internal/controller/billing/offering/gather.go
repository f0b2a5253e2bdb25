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
// any prices already published in its status, and the PriceBooks if it bills usage.
func gather(ctx context.Context, reader client.Reader, o *v1alpha1.Offering) offer.Input {
	in := offer.Input{Self: objects.OfferingView(o), Terms: objects.OfferingTerms(o), Lookup: objects.OfferingLookup(ctx, reader)}
	if p := o.Status.ResolvedPricing; p != nil {
		in.Published = &offer.Published{Units: published(p), Message: messageOf(o, v1alpha1.TypePricingResolved)}
	}
	if len(o.Spec.Pricing.ResourcePricing) > 0 {
		in.Books, in.BooksErr = listPriceBooks(ctx, reader)
	}
	return in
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
