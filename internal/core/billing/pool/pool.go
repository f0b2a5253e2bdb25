// Package pool divides a SharedCost among the namespaces that pay it, exactly.
package pool

import (
	"math/big"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Split says what the weights of a Pool measure.
type Split string

// The splits.
const (
	ByCost  Split = "Cost"  // Micros of fees and usage, before terms.
	Evenly  Split = "Even"  // Hours with an active Subscription.
	ByMeter Split = "Meter" // The charged quantity of a meter.
)

// A Content says what a Pool consists of.
type Content string

// The contents.
const (
	FixedAmount   Content = "amount"
	UnbilledUsage Content = "namespaces"
	CloudCosts    Content = "cloudCosts"
)

// A Pool is one month of a SharedCost. A close stores its JSON. It has the figures of all
// recipients, so it must not reach tenants.
type Pool struct {
	Name        string  `json:"name"`
	DisplayName string  `json:"displayName,omitempty"`
	Content     Content `json:"content"`

	// Namespaces are those whose unbilled usage is in this pool, sorted.
	Namespaces []string `json:"namespaces,omitempty"`

	// PooledBy names the SharedCost that has the cloud costs instead of this one.
	PooledBy string `json:"pooledBy,omitempty"`

	Total    bill.Sums `json:"total"`
	Expected bill.Sums `json:"-"` // The total at the end of an open month.

	Split      Split       `json:"split"`
	Meter      meter.Name  `json:"meter,omitempty"`
	Recipients []Recipient `json:"recipients"` // Those that have a weight, ordered by namespace.

	// These are set only for an open month: how many selected namespaces have an active
	// Subscription in it, and the currencies that the weights of ByCost add up.
	Candidates int      `json:"-"`
	Currencies []string `json:"-"`

	HasExamples bool `json:"-"` // In an open month, some of its usage has an example rate.
}

// A Recipient is a namespace that pays a share.
type Recipient struct {
	Namespace string          `json:"namespace"`
	Weight    decimal.Decimal `json:"weight"`
	Payers    []Payer         `json:"payers"` // Ordered by uid.
}

// A Payer is a Subscription that pays a part of its namespace's share.
type Payer struct {
	UID       string          `json:"uid"`
	VersionID int64           `json:"versionId"`
	Weight    decimal.Decimal `json:"weight"`
}

// A Share is what one Subscription pays of a Pool in one currency.
type Share struct {
	Payer

	Currency string
	Amount   money.Micros
}

// Unrecovered reports whether the pool has an amount but no recipient.
func (p *Pool) Unrecovered() bool { return len(p.Total) > 0 && len(p.Recipients) == 0 }

// Shares divides the total among the recipients by largest remainder, and each result among its
// payers. The shares add up to the total, unless there is no recipient. Some may be zero.
func (p *Pool) Shares() (shares []Share) {
	weights := integers(p.Recipients, func(r Recipient) decimal.Decimal { return r.Weight })
	for _, currency := range bill.Currencies(p.Total) {
		for i, amount := range money.Apportion(money.Micros(p.Total[currency]), weights) {
			payers := p.Recipients[i].Payers
			for j, part := range money.Apportion(amount, integers(payers, func(p Payer) decimal.Decimal { return p.Weight })) {
				shares = append(shares, Share{Payer: payers[j], Currency: currency, Amount: part})
			}
		}
	}
	return shares
}

// integers returns whole numbers in the proportions of the items' weights.
func integers[T any](items []T, weight func(T) decimal.Decimal) []*big.Int {
	places := 0
	for _, item := range items {
		needed, _ := weight(item).Rat().FloatPrec() // It is exact for a decimal.
		places = max(places, needed)
	}
	scale := decimal.FromBig(new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(places)), nil), 0)
	whole := make([]*big.Int, len(items))
	for i, item := range items {
		whole[i] = weight(item).Mul(scale).Rat().Num()
	}
	return whole
}

// SetUsage sets the total to the cost of the usage in a part of a month, and expects the rest of
// the month to cost as much per hour. The only error is [money.ErrOverflow].
func (p *Pool) SetUsage(cost bill.Sums, covered bill.Period, month bill.Month) error {
	p.Total = cost
	p.Expected = cost
	if !covered.From.Before(covered.To) {
		return nil
	}
	p.Expected = bill.Sums{}
	growth := big.NewRat(int64(month.End().Sub(covered.From)), int64(covered.To.Sub(covered.From)))
	for currency, amount := range cost {
		expected, err := money.Floor(new(big.Rat).Mul(big.NewRat(int64(amount), 1), growth))
		if err != nil {
			return err
		}
		p.Expected[currency] = bill.Micros(expected)
	}
	return nil
}
