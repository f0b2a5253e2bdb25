package objects

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/index"
	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// pageSize limits the items per uncached list request.
const pageSize = 500

// OfferingDeletable checks whether an Offering has dependents: Subscriptions to it, or Offerings
// that require it. guard selects whether all of them count or only the ready ones. A
// cached dependent is enough to block deletion; allowing it requires uncached reads.
func OfferingDeletable(ctx context.Context, cache, live client.Reader, self ref.Key, guard offer.Guard) (offer.Verdict, error) {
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
		all = append(all, OfferingView(&list.Items[i]))
	}
	return all
}
