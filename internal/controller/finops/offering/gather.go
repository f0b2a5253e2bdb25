package offering

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/finops/index"
	"github.com/provider-finops/provider-finops/internal/convert"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// pageSize limits the items per uncached list request.
const pageSize = 500

// gather reads what offer.Decide needs to validate and price an Offering: its terms,
// any prices already published in its status, and the PriceBooks if it bills usage.
func gather(ctx context.Context, reader client.Reader, o *v1alpha1.Offering) offer.Input {
	in := offer.Input{Self: View(o), Terms: terms(o), Lookup: Lookup(ctx, reader)}
	if p := o.Status.ResolvedPricing; p != nil {
		in.Published = &offer.Published{Units: published(p), Message: messageOf(o, v1alpha1.TypePricingResolved)}
	}
	if len(o.Spec.Pricing.ResourcePricing) > 0 {
		in.Books, in.BooksErr = listPriceBooks(ctx, reader)
	}
	return in
}

// View converts an Offering to the form that dependency checks use.
func View(o *v1alpha1.Offering) offer.Offering {
	view := offer.Offering{
		Key:      ref.Key{Namespace: o.Namespace, Name: o.Name},
		Ready:    o.Status.Ready == "True",
		Deleting: o.DeletionTimestamp != nil,
	}
	if o.Spec.Compatibility != nil {
		for _, r := range o.Spec.Compatibility.RequiredOfferings {
			view.Requires = append(view.Requires, ref.Key{Namespace: r.Namespace, Name: r.Name})
		}
	}
	return view
}

// Lookup returns a function that reads an Offering. Its result is nil if the
// Offering does not exist.
func Lookup(ctx context.Context, reader client.Reader) offer.Lookup {
	return func(k ref.Key) (*offer.Offering, error) {
		if k.Namespace == "" {
			// Objects from older releases may omit the namespace. Only package legacyref
			// defaults it.
			return nil, errors.Errorf("requiredOfferings entry %q has no namespace", k.Name)
		}
		o := &v1alpha1.Offering{}
		err := reader.Get(ctx, client.ObjectKey{Namespace: k.Namespace, Name: k.Name}, o)
		if kerrors.IsNotFound(err) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		view := View(o)
		return &view, nil
	}
}

// terms converts the Offering's fee and meters.
func terms(o *v1alpha1.Offering) pricing.Terms {
	t := pricing.Terms{Offering: ref.Key{Namespace: o.Namespace, Name: o.Name}, ShareIdle: ptr.Deref(o.Spec.Pricing.ShareIdle, false)}
	if fee := o.Spec.Pricing.SubscriptionFee; fee != nil {
		t.Fee = &pricing.Fee{Alignment: string(fee.TickAlignment), Period: fee.Period, PriceMicros: money.Micros(fee.PriceMicros), Currency: fee.Currency}
	}
	for _, m := range o.Spec.Pricing.ResourcePricing {
		item := pricing.Item{Meter: pricing.Meter(m.Name)}
		if m.Margins != nil {
			item.Margin = money.Margin{AbsoluteMicros: m.Margins.AbsoluteMicros, FactorMilli: m.Margins.FactorMilli}
		}
		t.Items = append(t.Items, item)
	}
	return t
}

func published(p *v1alpha1.ResolvedPricing) []pricing.UnitPrice {
	units := make([]pricing.UnitPrice, 0, len(p.Meters))
	for _, m := range p.Meters {
		units = append(units, pricing.UnitPrice{Meter: pricing.Meter(m.Name), Micros: money.Micros(m.UnitPriceMicros)})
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
		all = append(all, convert.PriceBook(&list.Items[i]))
	}
	return all, nil
}

// Deletable checks whether an Offering has dependents: Subscriptions to it, or Offerings
// that require it. guard selects whether all of them count or only the ready ones. A
// cached dependent is enough to block deletion; allowing it requires uncached reads.
func Deletable(ctx context.Context, cache, live client.Reader, self ref.Key, guard offer.Guard) (offer.Verdict, error) {
	bound := &v1alpha1.SubscriptionList{}
	if err := cache.List(ctx, bound, client.MatchingFields{index.SubscriptionsByOffering: self.String()}, client.UnsafeDisableDeepCopy); err != nil {
		return offer.Verdict{}, errors.Wrap(err, "cannot list subscriptions")
	}
	requiring := &v1alpha1.OfferingList{}
	if err := cache.List(ctx, requiring, client.MatchingFields{index.OfferingsByRequired: self.String()}); err != nil {
		return offer.Verdict{}, errors.Wrap(err, "cannot list offerings")
	}
	if v := guard.Deletable(self, subscribers(bound), views(requiring)); !v.Passes() {
		return v, nil
	}
	return confirmDeletable(ctx, live, self, guard)
}

// confirmDeletable repeats the check against the API server.
func confirmDeletable(ctx context.Context, live client.Reader, self ref.Key, guard offer.Guard) (offer.Verdict, error) {
	bound, err := liveSubscribers(ctx, live, self)
	if err != nil {
		return offer.Verdict{}, err
	}
	offerings := &v1alpha1.OfferingList{}
	var requiring []offer.Offering
	for page := ""; ; {
		if err := live.List(ctx, offerings, client.Limit(pageSize), client.Continue(page)); err != nil {
			return offer.Verdict{}, errors.Wrap(err, "cannot list offerings")
		}
		requiring = append(requiring, views(offerings)...)
		if page = offerings.Continue; page == "" {
			break
		}
	}
	return guard.Deletable(self, bound, requiring), nil
}

// liveSubscribers lists an Offering's Subscriptions from the API server. If the
// field selector is unsupported, it returns all Subscriptions.
func liveSubscribers(ctx context.Context, live client.Reader, self ref.Key) ([]offer.Subscriber, error) {
	bound, err := subscriberPages(ctx, live, client.MatchingFields{
		"spec.offeringRef.namespace": self.Namespace, "spec.offeringRef.name": self.Name,
	})
	if kerrors.IsBadRequest(err) {
		return subscriberPages(ctx, live)
	}
	return bound, err
}

func subscriberPages(ctx context.Context, live client.Reader, opts ...client.ListOption) ([]offer.Subscriber, error) {
	var bound []offer.Subscriber
	for page := ""; ; {
		list := &v1alpha1.SubscriptionList{}
		if err := live.List(ctx, list, append(opts, client.Limit(pageSize), client.Continue(page))...); err != nil {
			return nil, errors.Wrap(err, "cannot list subscriptions")
		}
		bound = append(bound, subscribers(list)...)
		if page = list.Continue; page == "" {
			return bound, nil
		}
	}
}

func subscribers(list *v1alpha1.SubscriptionList) []offer.Subscriber {
	all := make([]offer.Subscriber, 0, len(list.Items))
	for i := range list.Items {
		s := &list.Items[i]
		all = append(all, offer.Subscriber{
			Key:      ref.Key{Namespace: s.Namespace, Name: s.Name},
			Ready:    s.Status.Ready == "True",
			Offering: ref.Key{Namespace: s.Spec.OfferingRef.Namespace, Name: s.Spec.OfferingRef.Name},
		})
	}
	return all
}

func views(list *v1alpha1.OfferingList) []offer.Offering {
	all := make([]offer.Offering, 0, len(list.Items))
	for i := range list.Items {
		all = append(all, View(&list.Items[i]))
	}
	return all
}

func messageOf(o *v1alpha1.Offering, condition string) string {
	if c := meta.FindStatusCondition(o.Status.Conditions, condition); c != nil {
		return c.Message
	}
	return ""
}
