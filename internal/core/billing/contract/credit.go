package contract

import (
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Credit is a prepaid amount.
type Credit struct {
	Months
	Sum
	Limits

	ID string `json:"id"`

	// Recurring means that each month has the whole amount, whatever other months draw.
	Recurring bool `json:"recurring,omitempty"`

	// Available is what was left for a month when it was last settled. It is set only in a [Record].
	Available money.Micros `json:"availableMicros,omitempty"`
}

// A CreditKey identifies a credit across versions of its account.
type CreditKey struct{ AccountUID, ID, Currency string }

// Key returns the key of the credit in an account.
func (c Credit) Key(accountUID string) CreditKey {
	return CreditKey{AccountUID: accountUID, ID: c.ID, Currency: c.Currency}
}

// expiry returns the last month in which what a month leaves of the credit can be used.
func (c Credit) expiry(month bill.Month) bill.Month {
	if c.Recurring {
		return month
	}
	return c.last()
}

// Draw returns what each credit pays of the amounts owed, in one currency. In order, each pays
// as much as it can, up to its Available amount and until total is paid. An earlier credit leaves
// to a later one the items that only it may pay.
func Draw(credits []Credit, owed map[Item]money.Micros, total money.Micros) []money.Micros {
	split := slices.ContainsFunc(credits, func(c Credit) bool { return c.splitsMeters() })
	p := payments{credits: credits, left: netByMeter(owed), paid: make([]map[Item]money.Micros, len(credits))}
	if split {
		p.left = netByCredits(credits, owed)
	}
	p.items = slices.SortedFunc(maps.Keys(p.left), Item.Compare)
	for i := range credits {
		p.paid[i] = map[Item]money.Micros{}
	}
	drawn := make([]money.Micros, len(credits))
	for i, c := range credits {
		limit := c.Available
		if split {
			limit = min(limit, c.covered(owed))
		}
		for {
			amount := p.pay(i, min(limit-drawn[i], total), map[Item]bool{})
			if amount == 0 {
				break
			}
			drawn[i] += amount
			total -= amount
		}
	}
	return drawn
}

// netByMeter adds up the items of each meter. Closes without credits for a class or an Offering
// were settled on these sums.
func netByMeter(owed map[Item]money.Micros) map[Item]money.Micros {
	sums := map[Item]money.Micros{}
	for item, amount := range owed {
		sums[Item{Source: item.Source.Meter()}] += amount
	}
	return sums
}

// netByCredits adds up the items that the same credits may pay, under the first of them. A refund
// within an Offering thus lowers what its credit pays, even if it has no meter.
func netByCredits(credits []Credit, owed map[Item]money.Micros) map[Item]money.Micros {
	sums := map[Item]money.Micros{}
	var firsts []Item
	for _, item := range slices.SortedFunc(maps.Keys(owed), Item.Compare) {
		i := slices.IndexFunc(firsts, func(first Item) bool {
			return !slices.ContainsFunc(credits, func(c Credit) bool { return c.Cover(first) != c.Cover(item) })
		})
		if i < 0 {
			i = len(firsts)
			firsts = append(firsts, item)
		}
		sums[firsts[i]] += owed[item]
	}
	return sums
}

// covered adds up the items that the credit may pay.
func (c Credit) covered(owed map[Item]money.Micros) (sum money.Micros) {
	for item, amount := range owed {
		if c.Cover(item) {
			sum += amount
		}
	}
	return sum
}

// payments is a flow from credits to items.
type payments struct {
	credits []Credit
	items   []Item
	left    map[Item]money.Micros
	paid    []map[Item]money.Micros
}

// pay has credit i pay up to limit more, by one augmenting path, and returns the amount.
func (p payments) pay(i int, limit money.Micros, visited map[Item]bool) money.Micros {
	if limit <= 0 {
		return 0
	}
	var paidUp []Item
	for _, item := range p.items {
		if visited[item] || !p.credits[i].Cover(item) {
			continue
		}
		if amount := min(limit, p.left[item]); amount > 0 {
			p.left[item] -= amount
			p.paid[i][item] += amount
			return amount
		}
		visited[item] = true
		paidUp = append(paidUp, item)
	}
	for _, item := range paidUp {
		for other := range p.credits {
			if amount := p.pay(other, min(limit, p.paid[other][item]), visited); amount > 0 {
				p.paid[other][item] -= amount
				p.paid[i][item] += amount
				return amount
			}
		}
	}
	return 0
}
