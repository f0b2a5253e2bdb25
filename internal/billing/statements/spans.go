package statements

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// Hours holds one range of hours per Subscription, as columns for unnest. Both ends
// are included.
type Hours struct {
	UIDs        []string
	First, Last []time.Time
}

// A span is a range of hours that includes both ends.
type span struct{ first, last time.Time }

func (s span) hours() postgres.Hours {
	return postgres.Hours{First: s.first.UTC(), End: s.last.UTC().Add(hour.Length)}
}

// spans are keyed by Subscription uid.
type spans map[string]span

// spansOf returns each Subscription's first and last hour among the selected sums.
func spansOf(sums []chargeSum, selected func(chargeSum) bool) spans {
	all := spans{}
	for _, c := range sums {
		if !selected(c) {
			continue
		}
		s, seen := all[c.UID]
		if !seen || c.First.Before(s.first) {
			s.first = c.First
		}
		if c.Last.After(s.last) {
			s.last = c.Last
		}
		all[c.UID] = s
	}
	return all
}

// readSpans runs a query whose columns are uid, first_hour and last_hour.
func readSpans(ctx context.Context, snap *store.Snapshot, sql string, args pgx.NamedArgs) (spans, error) {
	all := spans{}
	err := postgres.Each(ctx, snap.Tx, snap.Query("the cut-offs", sql, args), func(c *postgres.Cutoff) error {
		all[c.UID] = span{first: c.FirstHour, last: c.LastHour}
		return nil
	})
	return all, err
}

func (s spans) columns() Hours {
	h := Hours{UIDs: slices.Sorted(maps.Keys(s))}
	for _, uid := range h.UIDs {
		h.First = append(h.First, s[uid].first)
		h.Last = append(h.Last, s[uid].last)
	}
	return h
}

// lastHours returns the last hour of each span, by Subscription uid.
func (s spans) lastHours() map[string]time.Time {
	last := make(map[string]time.Time, len(s))
	for uid, each := range s {
		last[uid] = each.last
	}
	return last
}

func (s spans) list() []postgres.Cutoff {
	all := make([]postgres.Cutoff, 0, len(s))
	for _, uid := range slices.Sorted(maps.Keys(s)) {
		all = append(all, postgres.Cutoff{UID: uid, FirstHour: s[uid].first, LastHour: s[uid].last})
	}
	return all
}
