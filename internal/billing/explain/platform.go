package explain

import (
	"context"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/month"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

// A CloudCost is what a Subscription pays for one service in one namespace.
type CloudCost struct {
	Namespace string       `json:"namespace"`
	Service   string       `json:"service"`
	Currency  string       `json:"currency"`
	Amount    bill.Micros  `json:"amountMicros"`
	Cost      *bill.Micros `json:"costMicros,omitempty"` // Without the markup. Left out in namespace scope.
}

// A SharedCost is a Subscription's share of one pool.
type SharedCost struct {
	Name        string      `json:"name"`
	DisplayName string      `json:"displayName,omitempty"`
	Currency    string      `json:"currency"`
	Amount      bill.Micros `json:"amountMicros"`
	Division    *Division   `json:"division,omitempty"` // Left out in namespace scope.
}

// A Division shows how a share follows from its pool. The namespace gets Pool × Weight ÷
// TotalWeight, and its Subscriptions divide that by their own weights.
type Division struct {
	Pool          bill.Micros     `json:"poolMicros"`
	Split         pool.Split      `json:"split"`
	Meter         meter.Name      `json:"meter,omitempty"`
	Weight        decimal.Decimal `json:"weight"` // In currency units, hours or the meter's unit.
	TotalWeight   decimal.Decimal `json:"totalWeight"`
	Subscriptions int             `json:"subscriptions"` // Those of the namespace that pay.
}

// addPlatform adds the cloud costs and shares of a month.
func (r *Report) addPlatform(ctx context.Context, s *store.Snapshot) error {
	if !r.IsMonth() {
		return nil
	}
	loader, err := month.NewLoader(ctx, s, month.Options{TermsOnly: true})
	if err != nil || !loader.HasPlatform() {
		return err
	}
	platform, err := loader.Platform(ctx, r.Month())
	if err != nil {
		return err
	}
	for _, item := range platform.Cloud.Of(cloudbill.Billed) {
		if item.UID != r.UID {
			continue
		}
		c := CloudCost{Namespace: item.Namespace, Service: item.Service, Currency: item.Currency, Amount: item.Amount}
		if s.Scope.All() {
			c.Cost = &item.Cost
		}
		r.CloudCosts = append(r.CloudCosts, c)
	}
	for i := range platform.Shared {
		r.addShares(&platform.Shared[i], s.Scope)
	}
	r.PlatformEstimated = len(r.CloudCosts)+len(r.SharedCosts) > 0 && !loader.Closes().Closed(r.Month())
	return nil
}

func (r *Report) addShares(p *pool.Pool, scope store.Scope) {
	for _, share := range p.Shares() {
		if share.UID != r.UID || share.Amount == 0 {
			continue
		}
		c := SharedCost{Name: p.Name, DisplayName: p.DisplayName, Currency: share.Currency, Amount: bill.Micros(share.Amount)}
		if scope.All() {
			c.Division = divisionOf(p, share)
		}
		r.SharedCosts = append(r.SharedCosts, c)
	}
}

func divisionOf(p *pool.Pool, share pool.Share) *Division {
	d := &Division{Pool: p.Total[share.Currency], Split: p.Split, Meter: p.Meter}
	for _, recipient := range p.Recipients {
		d.TotalWeight = d.TotalWeight.Add(recipient.Weight)
		if slices.ContainsFunc(recipient.Payers, func(payer pool.Payer) bool { return payer.UID == share.UID }) {
			d.Weight = recipient.Weight
			d.Subscriptions = len(recipient.Payers)
		}
	}
	if p.Split == pool.ByCost {
		d.Weight = d.Weight.Mul(decimal.FromMicros(1))
		d.TotalWeight = d.TotalWeight.Mul(decimal.FromMicros(1))
	}
	return d
}
