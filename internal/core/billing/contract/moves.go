package contract

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Move is a change of a namespace's account that gives all of a month to the later one.
type Move struct {
	Namespace string
	From, To  string   // The uids of the accounts. One can be empty.
	UIDs      []string // The Subscriptions concerned.

	// AfterEnd means that a label that was first set after the month selects the later account.
	AfterEnd bool
}

// Moves returns those of an open month's Subscriptions whose account was decided, ordered by
// namespace. A namespace that gets its first account within the month has not moved.
func (m *Membership) Moves(accounts []History) []Move {
	var tenures []Account
	for _, h := range accounts {
		tenures = append(tenures, h.tenures(m.month)...)
	}
	index := NewIndex(tenures)

	type key struct{ namespace, from, to string }
	found := map[key]*Move{}
	for uid, account := range m.record.Members {
		p := m.parties.byUID[uid]
		if p == nil {
			continue
		}
		earlier := index.holders(p, m.month)
		if m.labelledLater[uid] {
			earlier[""] = true
		}
		delete(earlier, account)
		for from := range earlier {
			k := key{namespace: p.namespaceName(), from: from, to: account}
			if found[k] == nil {
				found[k] = &Move{Namespace: k.namespace, From: from, To: account, AfterEnd: from == ""}
			}
			found[k].UIDs = append(found[k].UIDs, uid)
		}
	}

	moves := make([]Move, 0, len(found))
	for move := range maps.Values(found) {
		slices.Sort(move.UIDs)
		moves = append(moves, *move)
	}
	slices.SortFunc(moves, func(a, b Move) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
	})
	return moves
}

// holders returns the uids of the accounts that selected a Subscription while it was active in
// a month. The Index must be one of tenures.
func (x Index) holders(p *party, month bill.Month) map[string]bool {
	holders := map[string]bool{}
	for i, l := range p.labels {
		from := latest(month.Start(), l.from, p.activatedAt)
		until := earliest(month.End(), p.deactivatedAt)
		if i+1 < len(p.labels) {
			until = earliest(until, p.labels[i+1].from)
		}
		if !from.Before(until) {
			continue
		}
		for _, tenure := range x.selecting(l.labels) {
			if latest(from, tenure.CreatedAt).Before(earliest(until, tenure.DeletedAt)) {
				holders[tenure.UID] = true
			}
		}
	}
	return holders
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// earliest returns the earlier of two times. A zero end is none.
func earliest(t, end time.Time) time.Time {
	if !end.IsZero() && end.Before(t) {
		return end
	}
	return t
}
