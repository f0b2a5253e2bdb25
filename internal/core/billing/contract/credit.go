package contract

import (
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// A Credit is a prepaid amount.
type Credit struct {
	Months
	Sum

	ID     string `json:"id"`
	Meters Meters `json:"meters,omitempty"`

	// Available is what was left for a month when it was last settled. It is set only in a [Record].
	Available money.Micros `json:"availableMicros,omitempty"`
}

// A CreditKey identifies a credit across versions of its account.
type CreditKey struct{ AccountUID, ID, Currency string }

// Key returns the key of the credit in an account.
func (c Credit) Key(accountUID string) CreditKey {
	return CreditKey{AccountUID: accountUID, ID: c.ID, Currency: c.Currency}
}

// Draw returns what each credit pays of the amounts owed per meter, in one currency. In
// order, each pays as much as it can, up to its Available amount and until total is paid. An
// earlier credit leaves to a later one the meters that only it may pay.
func Draw(credits []Credit, owed map[meter.Name]money.Micros, total money.Micros) []money.Micros {
	p := payments{credits: credits, meters: slices.Sorted(maps.Keys(owed)), left: maps.Clone(owed), paid: make([]map[meter.Name]money.Micros, len(credits))}
	drawn := make([]money.Micros, len(credits))
	for i := range credits {
		p.paid[i] = map[meter.Name]money.Micros{}
	}
	for i, c := range credits {
		for {
			amount := p.pay(i, min(c.Available-drawn[i], total), map[meter.Name]bool{})
			if amount == 0 {
				break
			}
			drawn[i] += amount
			total -= amount
		}
	}
	return drawn
}

// payments is a flow from credits to meters.
type payments struct {
	credits []Credit
	meters  []meter.Name
	left    map[meter.Name]money.Micros
	paid    []map[meter.Name]money.Micros
}

// pay has credit i pay up to limit more, by one augmenting path, and returns the amount.
func (p payments) pay(i int, limit money.Micros, visited map[meter.Name]bool) money.Micros {
	if limit <= 0 {
		return 0
	}
	var paidUp []meter.Name
	for _, m := range p.meters {
		if visited[m] || !p.credits[i].Meters.cover(m) {
			continue
		}
		if amount := min(limit, p.left[m]); amount > 0 {
			p.left[m] -= amount
			p.paid[i][m] += amount
			return amount
		}
		visited[m] = true
		paidUp = append(paidUp, m)
	}
	for _, m := range paidUp {
		for other := range p.credits {
			if amount := p.pay(other, min(limit, p.paid[other][m]), visited); amount > 0 {
				p.paid[other][m] -= amount
				p.paid[i][m] += amount
				return amount
			}
		}
	}
	return 0
}
