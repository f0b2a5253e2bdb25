package preview

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// The ways in which usage is not charged exactly once.
const (
	noPayer       = "are not charged, because no active Subscription pays for them"
	noRate        = "are not charged, because the PriceBook has no rate for them"
	severalPayers = "are charged to several Subscriptions"
)

type leakKey struct {
	source meter.Name
	reason string
}

// A leak is usage that is not charged exactly once.
type leak struct {
	quantity   big.Rat
	namespaces map[string]bool
}

func (r *run) noteLeak(key leakKey, namespace string, quantity *big.Rat) {
	if quantity.Sign() == 0 || !r.shows(namespace) {
		return
	}
	l := r.leaks[key]
	if l == nil {
		l = &leak{namespaces: map[string]bool{}}
		r.leaks[key] = l
	}
	l.quantity.Add(&l.quantity, quantity)
	l.namespaces[namespace] = true
}

func (r *run) noteUnrated(p *payer, usage []charge.Usage) {
	unrated := p.Unrated(usage, r.catalog.books)
	for _, u := range usage {
		if slices.Contains(unrated, u.Meter) {
			r.noteLeak(leakKey{source: u.Meter, reason: noRate}, p.version.Namespace, u.Quantity)
		}
	}
}

// notePayers notes the minutes of a row that do not have one payer. paid has the number for each.
func (r *run) notePayers(h time.Time, m *measuredMeter, row *row, paid *[charge.MinutesPerHour]int) error {
	for first, end := 0, 0; first < len(paid); first = end {
		for end < len(paid) && paid[end] == paid[first] {
			end++
		}
		if paid[first] == 1 {
			continue
		}
		used, err := row.sum(first, end)
		if err != nil {
			return err
		}
		quantity := new(big.Rat).Quo(used.Rat(), m.SumPerUnit().Rat())
		if paid[first] == 0 && r.pool(row.Namespace, m.name.WithClass(row.Class), h, quantity) {
			continue
		}
		key := leakKey{source: m.name, reason: noPayer}
		if paid[first] > 1 {
			key.reason = severalPayers
		}
		r.noteLeak(key, row.Namespace, quantity)
	}
	return nil
}

func (r *run) warnOfLeaks() {
	found := remarks{}
	for key, l := range r.leaks {
		quantity := strings.TrimSuffix(strings.TrimRight(l.quantity.FloatString(6), "0"), ".")
		found.add(string(key.source), fmt.Sprintf("%s %s in %s %s",
			quantity, r.catalog.meters[key.source.Meter()].Unit, abridge(slices.Collect(maps.Keys(l.namespaces))), key.reason))
	}
	r.warnOf("meter", found)
}
