package series

import (
	"fmt"

	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// bursts collects the usage that was left out because it looks like a spike or a dip.
type bursts struct {
	dropped map[share]Finding
	billed  map[string]decimal.Decimal // By namespace.
}

func (b bursts) add(f Finding) {
	if f.Amount.Sign() == 0 {
		return
	}
	sum := b.dropped[f.Example.share()]
	sum.Add(f)
	b.dropped[f.Example.share()] = sum
}

// addTo raises a doubt for amounts above 1% of their namespace's hour. Smaller ones are common, because
// many processes are busiest while they shut down, and cannot add up to 1% of a month.
func (b bursts) addTo(all doubts) {
	const percent = 100
	for key, f := range b.dropped {
		if f.Amount.Mul(decimal.FromInt(percent)).Cmp(b.billed[key.namespace]) <= 0 {
			continue
		}
		all.add(Doubt{
			Namespace: key.namespace, Class: key.class, Cause: Ambiguous, AtStake: f.Amount,
			Detail: fmt.Sprintf("a series of %.200q has a burst next to its end or restart that looks like a fault; set startTimeQuery, or scrape it more often", f.Example),
		})
	}
}
