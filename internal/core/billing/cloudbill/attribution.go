package cloudbill

import (
	"cmp"
	"maps"
	"math/big"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Fate is what becomes of a cost.
type Fate string

// The fates.
const (
	Billed      Fate = "billed"      // A Subscription pays it.
	Excluded    Fate = "excluded"    // It is the cluster's own cost.
	Unclaimed   Fate = "unclaimed"   // No Subscription pays it, but a SharedCost can.
	Unconverted Fate = "unconverted" // Its currency has no exchange rate.
)

// An Item is the sum of a month's costs of one namespace and service that have the same fate.
type Item struct {
	Fate      Fate   `json:"fate"`
	Namespace string `json:"namespace,omitempty"`
	Service   string `json:"service"`
	Currency  string `json:"currency"` // That of the bill if it has no exchange rate.

	// These name the Subscription that pays the item or, with an exchange rate, would.
	UID       string `json:"uid,omitempty"`
	VersionID int64  `json:"versionId,omitempty"`

	Rows int64 `json:"rows"`

	// Cost is converted and rounded down. Amount is the same with the Offering's factor.
	Cost   bill.Micros `json:"costMicros"`
	Amount bill.Micros `json:"amountMicros"`

	Expected bill.Micros `json:"-"` // Amount if the usage continues until the month's end.
}

// A Record is the attribution of a month's cloud costs. A close stores its JSON.
type Record struct {
	Currency string `json:"currency"` // The billing currency.
	Items    []Item `json:"items"`    // Ordered by fate, namespace and service.

	Contested []string `json:"-"` // The namespaces with a cost that several Subscriptions claim.
}

type itemKey struct {
	fate                         Fate
	namespace, service, currency string
	payer                        *Version
}

type exactItem struct {
	rows       int64
	cost       decimal.Decimal
	stillToUse big.Rat
}

// Attribute adds up the costs of a month exactly, and rounds each Item once. versions are
// oldest first. The only error is [money.ErrOverflow].
func Attribute(month bill.Month, deliveries []Delivery, versions []Version, currency string) (Record, error) {
	claimed := newClaims(month, versions)
	sums := map[itemKey]*exactItem{}
	contested := map[string]bool{}
	for i := range deliveries {
		d := &deliveries[i]
		for key, group := range d.group(claimed, currency, contested) {
			sum := sums[key]
			if sum == nil {
				sum = &exactItem{}
				sums[key] = sum
			}
			sum.rows += group.Rows
			sum.cost = sum.cost.Add(group.Amount)
			sum.stillToUse.Add(&sum.stillToUse, new(big.Rat).Mul(group.Usage.Rat(), d.remaining(month)))
		}
	}
	r := Record{Currency: currency, Items: make([]Item, 0, len(sums)), Contested: slices.Sorted(maps.Keys(contested))}
	for key, sum := range sums {
		item, err := sum.round(key)
		if err != nil {
			return Record{}, err
		}
		r.Items = append(r.Items, item)
	}
	slices.SortFunc(r.Items, func(a, b Item) int {
		return cmp.Or(cmp.Compare(a.Fate, b.Fate), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Service, b.Service),
			cmp.Compare(a.Currency, b.Currency), cmp.Compare(a.UID, b.UID))
	})
	return r, nil
}

// group returns the converted sums of the delivery, and adds to the contested namespaces.
func (d *Delivery) group(claimed claims, billing string, contested map[string]bool) map[itemKey]Cost {
	groups := map[itemKey]Cost{}
	for i := range d.Costs {
		c := &d.Costs[i]
		key := itemKey{fate: Excluded, namespace: c.Namespace, service: c.Service}
		if !c.Excluded {
			payer, several := claimed.payer(c)
			if several {
				contested[c.Namespace] = true
			}
			key.payer = payer
			key.fate = Unclaimed
		}
		if key.payer != nil {
			key.fate = Billed
		}
		rate, currency, known := d.convert(c.Currency, billing)
		key.currency = currency
		if !known {
			rate = decimal.FromInt(1)
			key.currency = c.Currency
		}
		if !known && !c.Excluded {
			key.fate = Unconverted
		}
		sum := groups[key]
		sum.Rows += c.Rows
		sum.Amount = sum.Amount.Add(c.Amount.Mul(rate))
		sum.Usage = sum.Usage.Add(c.Usage.Mul(rate))
		groups[key] = sum
	}
	return groups
}

func (e *exactItem) round(key itemKey) (Item, error) {
	item := Item{Fate: key.fate, Namespace: key.namespace, Service: key.service, Currency: key.currency, Rows: e.rows}
	atCost := big.NewRat(money.PerUnit, 1)
	billed := atCost
	if key.payer != nil {
		item.UID = key.payer.UID
		item.VersionID = key.payer.ID
		billed = new(big.Rat).Mul(atCost, big.NewRat(key.payer.FactorMilli, 1000))
	}
	cost := e.cost.Rat()
	var err error
	if item.Cost, err = floorProduct(cost, atCost); err != nil {
		return Item{}, err
	}
	if item.Amount, err = floorProduct(cost, billed); err != nil {
		return Item{}, err
	}
	item.Expected, err = floorProduct(new(big.Rat).Add(cost, &e.stillToUse), billed)
	return item, err
}

func floorProduct(a, b *big.Rat) (bill.Micros, error) {
	micros, err := money.Floor(new(big.Rat).Mul(a, b))
	return bill.Micros(micros), err
}

// Of returns the items that have a fate. r may be nil.
func (r *Record) Of(fate Fate) []Item {
	if r == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.Items), func(item Item) bool { return item.Fate != fate })
}

// Cost returns the sum of the items that have a fate, without any factor. r may be nil. The only
// error is [money.ErrOverflow].
func (r *Record) Cost(fate Fate) (bill.Sums, error) {
	return r.sum(fate, func(item Item) bill.Micros { return item.Cost })
}

// Expected is like Cost, for the whole month and with the factors.
func (r *Record) Expected(fate Fate) (bill.Sums, error) {
	return r.sum(fate, func(item Item) bill.Micros { return item.Expected })
}

func (r *Record) sum(fate Fate, amount func(Item) bill.Micros) (sums bill.Sums, _ error) {
	for _, item := range r.Of(fate) {
		if err := sums.Add(item.Currency, amount(item)); err != nil {
			return nil, err
		}
	}
	return sums, nil
}

// Forecast returns a copy whose items have their expected amounts. r may be nil.
func (r *Record) Forecast() *Record {
	if r == nil {
		return nil
	}
	expected := *r
	expected.Items = slices.Clone(r.Items)
	for i := range expected.Items {
		expected.Items[i].Amount = expected.Items[i].Expected
	}
	return &expected
}
