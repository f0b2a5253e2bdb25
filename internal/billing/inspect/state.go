package inspect

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// state is everything that decides the impact of a deletion. It covers the whole
// cluster, because Subscriptions in other namespaces can depend on the deleted one.
type state struct {
	records

	subscriptions []v1alpha1.Subscription
	offerings     map[ref.Key]gate.Read[gate.Offering]
	feeCurrency   string
}

func loadState(ctx context.Context, from client.Reader, snapshot *store.Snapshot) (*state, error) {
	s := &state{}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.load(ctx, snapshot) })
	group.Go(func() error { return s.loadPrices(ctx, from) })
	group.Go(func() (err error) {
		s.subscriptions, err = Subscriptions(ctx, from, store.Scope{})
		return err
	})
	return s, group.Wait()
}

func (s *state) loadPrices(ctx context.Context, from client.Reader) error {
	var offerings v1alpha1.OfferingList
	if err := from.List(ctx, &offerings); err != nil {
		return fmt.Errorf("cannot list Offerings: %w", err)
	}
	s.offerings = map[ref.Key]gate.Read[gate.Offering]{}
	for _, o := range offerings.Items {
		completeReferences(&o, o.Status.Conditions)
		s.offerings[ref.Key{Namespace: o.Namespace, Name: o.Name}] = objects.GateOffering(&o)
	}
	var books v1alpha1.PriceBookList
	if err := from.List(ctx, &books); err != nil {
		return fmt.Errorf("cannot list PriceBooks: %w", err)
	}
	s.feeCurrency = bill.UnknownCurrency
	if active := slices.DeleteFunc(books.Items, func(b v1alpha1.PriceBook) bool { return !b.Status.Active }); len(active) == 1 {
		s.feeCurrency = active[0].Spec.Currency
	}
	return nil
}

// inputs returns the input of gate.Decide, the controller's activation and deactivation
// logic, for each of s.subscriptions.
func (s *state) inputs(now time.Time) []gate.Input {
	inputs := make([]gate.Input, len(s.subscriptions))
	for i := range inputs {
		in := gate.Input{
			Now: now, Rules: s.rules, Self: objects.GateSubscription(&s.subscriptions[i]),
			Recorded: gate.Gone[gate.Recorded](),
		}
		in.Offering = s.offeringOf(in.Self.Offering)
		if terms, found := s.terms[s.restores.Original(in.Self.UID)]; found {
			in.Recorded = gate.Found(terms)
		}
		inputs[i] = in
	}
	return inputs
}

func (s *state) offeringOf(key ref.Key) gate.Read[gate.Offering] {
	if offering, found := s.offerings[key]; found {
		return offering
	}
	return gate.Gone[gate.Offering]()
}
