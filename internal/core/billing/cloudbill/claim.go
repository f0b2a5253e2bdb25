package cloudbill

import (
	"cmp"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A Version is one recorded version of a Subscription whose Offering bills cloud costs.
type Version struct {
	UID         string
	ID          int64
	ValidFrom   time.Time
	ActivatedAt time.Time
	EndedAt     time.Time // Zero while it is active.
	Namespaces  []string  // Those that it meters whole.
	FactorMilli int64
}

// A claim is a time in which a Subscription pays the cloud costs of a namespace.
type claim struct {
	bill.Period

	payer *Version // The last version that began before the month's end, or else the first.
	since time.Time
}

// claims are by namespace.
type claims map[string][]claim

var never = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

// newClaims returns the claims of versions that are oldest first, for the bill of a month.
func newClaims(month bill.Month, versions []Version) claims {
	byUID := map[string][]*Version{}
	for i := range versions {
		byUID[versions[i].UID] = append(byUID[versions[i].UID], &versions[i])
	}
	all := claims{}
	for _, history := range byUID {
		all.add(month, history)
	}
	return all
}

func (c claims) add(month bill.Month, history []*Version) {
	newest := history[len(history)-1]
	if newest.ActivatedAt.IsZero() {
		return
	}
	payer := history[0]
	for _, v := range history {
		if v.ValidFrom.Before(month.End()) {
			payer = v
		}
	}
	for i, v := range history {
		valid := bill.Period{From: newest.ActivatedAt, To: cmp.Or(newest.EndedAt, never)}
		if i > 0 {
			valid.From = hour.Later(valid.From, v.ValidFrom)
		}
		if i+1 < len(history) {
			valid.To = hour.Earlier(valid.To, history[i+1].ValidFrom)
		}
		if !valid.From.Before(valid.To) {
			continue
		}
		for _, namespace := range v.Namespaces {
			c.extend(namespace, claim{Period: valid, payer: payer, since: newest.ActivatedAt})
		}
	}
}

// extend adds a claim, or lengthens the one that it continues.
func (c claims) extend(namespace string, next claim) {
	held := c[namespace]
	if n := len(held); n > 0 && held[n-1].payer == next.payer && !held[n-1].To.Before(next.From) {
		held[n-1].To = next.To
		return
	}
	c[namespace] = append(held, next)
}

// payer returns the Subscription that metered a cost's namespace longest within the cost's days,
// the older one on a tie, or nil. contested means that several metered it throughout, or each for a
// part of a cost of several days.
func (c claims) payer(cost *Cost) (payer *Version, contested bool) {
	overlap := func(held claim) time.Duration {
		return hour.Earlier(held.To, cost.To).Sub(hour.Later(held.From, cost.From))
	}
	var best []claim
	long := cost.To.Sub(cost.From) > 24*time.Hour
	for _, held := range c[cost.Namespace] {
		contested = contested || long && overlap(held) > 0 && len(best) > 0 && best[0].payer != held.payer
		switch length := overlap(held); {
		case length <= 0:
		case len(best) == 0 || length > overlap(best[0]):
			best = append(best[:0], held)
		case length == overlap(best[0]):
			best = append(best, held)
		}
	}
	if len(best) == 0 {
		return nil, false
	}
	oldest := slices.MinFunc(best, func(a, b claim) int { return cmp.Or(a.since.Compare(b.since), cmp.Compare(a.payer.UID, b.payer.UID)) })
	return oldest.payer, contested || len(best) > 1 && overlap(oldest) == cost.To.Sub(cost.From)
}
