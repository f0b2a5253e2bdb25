package contract

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

// A Charge is a fee, usage or a re-rating of either, as it weighs in the division of a pool.
type Charge struct {
	UID      string
	Meter    meter.Name
	Currency string
	Amount   money.Micros
	Quantity decimal.Decimal
}

// Weigh returns the result of [SharedCosts.Pools] with its recipients. parties and charges must
// be those of the whole cluster.
func (all SharedCosts) Weigh(pools []pool.Pool, month bill.Month, parties *Parties, charges []Charge) []pool.Pool {
	byUID := map[string][]Charge{}
	for _, c := range charges {
		byUID[c.UID] = append(byUID[c.UID], c)
	}
	weighed := make([]pool.Pool, len(pools))
	for i, c := range all.In(month) {
		weighed[i] = parties.weigh(pools[i], c.Recipients, month, byUID)
	}
	return weighed
}

// weigh returns the pool with its recipients: the namespaces that the selector matches, or all if
// it is empty. byUID has the charges of each Subscription.
func (ps *Parties) weigh(p pool.Pool, selector Selector, month bill.Month, byUID map[string][]Charge) pool.Pool {
	selected := map[string][]string{} // The uids, by party.namespace.
	active := map[string]bool{}
	for uid, party := range ps.byUID {
		if !selector.empty() && !selector.Matches(ps.recipientLabels(party, month)) {
			continue
		}
		selected[party.namespace] = append(selected[party.namespace], uid)
		if party.hours(month).count() > 0 {
			active[party.namespace] = true
		}
	}

	p.Candidates = len(active)
	p.Recipients = nil
	currencies := map[string]bool{}
	for _, namespace := range slices.Sorted(maps.Keys(selected)) {
		var (
			r     pool.Recipient
			hours hourSet
		)
		for _, uid := range slices.Sorted(slices.Values(selected[namespace])) {
			party := ps.byUID[uid]
			own := party.hours(month)
			weight := weightOf(&p, own, byUID[uid], currencies)
			if weight.Sign() <= 0 {
				continue
			}
			hours.add(own)
			r.Namespace = party.namespaceName()
			r.Weight = r.Weight.Add(weight)
			r.Payers = append(r.Payers, pool.Payer{UID: uid, VersionID: party.versionIn(month), Weight: weight})
		}
		if p.Split == pool.Evenly {
			r.Weight = decimal.FromInt(hours.count())
		}
		if len(r.Payers) > 0 {
			p.Recipients = append(p.Recipients, r)
		}
	}
	p.Currencies = slices.Sorted(maps.Keys(currencies))
	return p
}

// weightOf returns the weight of one Subscription, and adds the currencies in it.
func weightOf(p *pool.Pool, hours hourSet, charges []Charge, currencies map[string]bool) (weight decimal.Decimal) {
	if p.Split == pool.Evenly {
		return decimal.FromInt(hours.count())
	}
	for _, c := range charges {
		switch {
		case p.Split == pool.ByMeter && p.Meter.Covers(c.Meter):
			weight = weight.Add(c.Quantity)
		case p.Split == pool.ByCost && c.Amount != 0:
			weight = weight.Add(decimal.FromInt(int64(c.Amount)))
			currencies[c.Currency] = true
		}
	}
	return weight
}

// recipientLabels returns the last labels that a Subscription's namespace is known to have had
// in a month or, without any, the first known ones.
func (ps *Parties) recipientLabels(p *party, month bill.Month) map[string]string {
	known := ps.labels[p.namespace]
	if labels := labelsBefore(known, month.End()); labels != nil || len(known) == 0 {
		return labels
	}
	return known[0].labels
}

// versionIn returns the id of the last version that began before a month ended, or else of the first.
func (p *party) versionIn(month bill.Month) int64 {
	id := p.versions[0].id
	for _, v := range p.versions {
		if v.from.Before(month.End()) {
			id = v.id
		}
	}
	return id
}

// An hourSet has a bit for each hour of a month.
type hourSet [12]uint64 //nolint:recvcheck // add needs a pointer.

func (s *hourSet) add(other hourSet) {
	for i := range s {
		s[i] |= other[i]
	}
}

func (s hourSet) count() (n int64) {
	for _, word := range s {
		n += int64(bits.OnesCount64(word))
	}
	return n
}

// hours returns those of a month in which the Subscription was active at any time. One that has
// not ended counts until the month's end.
func (p *party) hours(month bill.Month) (set hourSet) {
	if p.activatedAt.IsZero() {
		return set
	}
	from := latest(month.Start(), p.activatedAt)
	until := earliest(month.End(), cmp.Or(p.deactivatedAt, p.deletedAt))
	if !from.Before(until) {
		return set
	}
	last := until.Add(-time.Nanosecond).Sub(month.Start()) / hour.Length
	for i := from.Sub(month.Start()) / hour.Length; i <= last; i++ {
		set[i/64] |= 1 << (i % 64)
	}
	return set
}

// FirstMonth returns the month of the earliest activation, or zero.
func (ps *Parties) FirstMonth() (first bill.Month) {
	for _, p := range ps.byUID {
		if month := bill.MonthOf(p.activatedAt); !p.activatedAt.IsZero() && (first.IsZero() || month < first) {
			first = month
		}
	}
	return first
}
