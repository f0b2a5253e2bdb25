package contract

import (
	"cmp"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// handover is how long a Subscription may overlap with the one that it succeeds. A replacement is
// often created before the old one is deleted.
const handover = time.Hour

// successors maps each Subscription that succeeds another in a month to the first of their
// line. Both have the same namespace and Offering. It returns nil if there are none.
func (ps *Parties) successors(month bill.Month) map[string]string {
	type key struct{ namespace, offering string }
	ended := map[key]bool{}
	for _, p := range ps.byUID {
		if p.activeIn(month) && !p.deactivatedAt.IsZero() {
			ended[key{p.namespace, p.offering}] = true
		}
	}
	groups := map[key][]string{}
	for uid, p := range ps.byUID {
		if k := (key{p.namespace, p.offering}); ended[k] && p.activeIn(month) {
			groups[k] = append(groups[k], uid)
		}
	}
	first := map[string]string{}
	for _, uids := range groups {
		ps.link(uids, first)
	}
	if len(first) == 0 {
		return nil
	}
	return first
}

// link adds the successors among uids to first. Each succeeds the Subscription that ended last
// before it and has no successor yet.
func (ps *Parties) link(uids []string, first map[string]string) {
	slices.SortFunc(uids, func(a, b string) int {
		return cmp.Or(ps.byUID[a].activatedAt.Compare(ps.byUID[b].activatedAt), cmp.Compare(a, b))
	})
	var open []string // Ordered by their ends.
	endOf := func(uid string, t time.Time) int { return ps.byUID[uid].deactivatedAt.Compare(t) }
	for _, uid := range uids {
		p := ps.byUID[uid]
		ended, _ := slices.BinarySearchFunc(open, p.activatedAt.Add(handover), endOf)
		if ended > 0 {
			predecessor := open[ended-1]
			first[uid] = cmp.Or(first[predecessor], predecessor)
			open = slices.Delete(open, ended-1, ended)
		}
		if !p.deactivatedAt.IsZero() {
			at, _ := slices.BinarySearchFunc(open, p.deactivatedAt, endOf)
			open = slices.Insert(open, at, uid)
		}
	}
}

func (p *party) activeIn(month bill.Month) bool {
	began := !p.activatedAt.IsZero() && p.activatedAt.Before(month.End())
	return began && (p.deactivatedAt.IsZero() || p.deactivatedAt.After(month.Start()))
}
