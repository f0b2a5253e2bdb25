package inspect

import (
	"cmp"
	"context"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// The states that only objects have, besides bill.Active and bill.Ended.
const (
	Waiting  bill.State = "waiting"
	Deleting bill.State = "deleting"
)

// A Node is a Subscription object in the tree that spec.parent forms.
type Node struct {
	bill.Subscription

	Reason  string `json:"reason"`
	Message string `json:"message"`

	// Month is the month of status.costs, or nil before the first charge run.
	Month *string `json:"month"`

	// Cost is the month's charges so far, and ProjectedFee the fee for all of it. Both
	// are empty with MixedCurrencies, because the status does not separate currencies.
	Cost            bill.Sums `json:"cost"`
	ProjectedFee    bill.Sums `json:"projectedFee"`
	MixedCurrencies bool      `json:"mixedCurrencies"`
}

// Tree returns the Subscriptions in scope, depth first. A uid or NAMESPACE/NAME in
// root selects a subtree; restores may be nil. It can return store.ErrNotFound.
func Tree(ctx context.Context, from client.Reader, scope store.Scope, restores store.Restores, root string) ([]Node, error) {
	items, err := Subscriptions(ctx, from, scope)
	if err != nil {
		return nil, err
	}
	uids := map[ref.Key]*string{}
	byUID := map[string]*v1alpha1.Subscription{}
	for i := range items {
		s := &items[i]
		uids[ref.Key{Namespace: s.Namespace, Name: s.Name}] = (*string)(&s.UID)
		byUID[string(s.UID)] = s
	}
	members := make([]bill.Subscription, len(items))
	for i := range items {
		m := objects.GateSubscription(&items[i]).Member()
		members[i] = bill.Subscription{UID: m.UID, Namespace: m.Key.Namespace, Name: m.Key.Name, Offering: m.Offering.String(), ParentUID: uids[m.Parent]}
	}
	members = bill.Arrange(members)
	if root != "" {
		i, err := find(items, scope, restores, root)
		if err != nil {
			return nil, err
		}
		members = bill.Subtree(members, string(items[i].UID))
	}
	nodes := make([]Node, len(members))
	for i, m := range members {
		nodes[i].Subscription = m
		nodes[i].setState(byUID[m.UID])
		if err := nodes[i].setCost(byUID[m.UID].Status); err != nil {
			return nil, err
		}
	}
	return nodes, nil
}

func (n *Node) setState(s *v1alpha1.Subscription) {
	explainedBy := v1alpha1.TypeReady
	switch {
	case s.DeletionTimestamp != nil:
		n.State = Deleting
		explainedBy = v1alpha1.TypeDeleting
	case s.Status.DeactivatedAt != nil:
		n.State = bill.Ended
		explainedBy = v1alpha1.TypeActive
	case s.Status.ActivatedAt != nil:
		n.State = bill.Active
	default:
		n.State = Waiting
	}
	c := condition(s.Status.Conditions, explainedBy)
	n.Reason = c.Reason
	n.Message = c.Message
}

func (n *Node) setCost(status v1alpha1.SubscriptionStatus) error {
	// The status names its currency only at the end of this message.
	_, currency, _ := strings.Cut(condition(status.Conditions, v1alpha1.TypeCostsResolved).Message, ", currency=")
	currency = cmp.Or(currency, bill.UnknownCurrency)
	for _, bucket := range status.Costs {
		if bucket.Granularity != v1alpha1.CostGranularityMonth {
			continue
		}
		n.Month = new(bill.MonthOf(bucket.Start.Time).String())
		n.MixedCurrencies = currency == "mixed"
		if !n.MixedCurrencies {
			return cmp.Or(n.Cost.Add(currency, bill.Micros(bucket.Current)), n.ProjectedFee.Add(currency, bill.Micros(bucket.Projected)))
		}
	}
	return nil
}
