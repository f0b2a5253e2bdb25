package audit

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// checkCollection reports the hours whose allocations are incomplete. metered holds the hours
// in which a selected Subscription pays for usage.
func (c *completeness) checkCollection(metered hourSet) {
	var recorded hourSet // From the first to the last hour that the collector recorded.
	if !c.progress.FirstHour.IsZero() {
		recorded = between(c.progress.FirstHour, c.progress.LastHour.Add(hour.Length))
	}
	due := c.due(c.progress.CollectedAt, 0)

	var known []postgres.Hours
	byKind := map[Kind][]postgres.Hours{}
	for _, e := range c.collected {
		h := between(e.Hour, e.Hour.Add(hour.Length))
		if e.OtherAggregation {
			// OPENCOST_AGGREGATE was changed. Hours collected under the former value are not missing.
			known = append(known, h.before(c.progress.FirstHour)...)
			continue
		}
		known = append(known, h...)
		if kind := allocationKind(allocationFacts(e).Verdict(), e.Hour.Before(due)); kind != "" {
			byKind[kind] = append(byKind[kind], h...)
		}
	}
	expected := union(slices.Concat(recorded, metered.before(due)))
	byKind[HourNotCollected] = append(byKind[HourNotCollected], expected.minus(union(known))...)

	for kind, ranges := range byKind {
		hours := union(ranges)
		// A new installation looks back at empty hours from before OpenCost ran.
		if c.Request.UID != "" || kind == HourWithoutUsage {
			hours = hours.intersect(metered)
		}
		c.report(Finding{Kind: kind}, hours)
	}
}

func allocationFacts(e postgres.CollectedHour) collection.HourFacts {
	return collection.HourFacts{State: e.State, Doubt: e.Doubt, GivenUp: e.GivenUp, NoUsage: e.NoUsage, FetchedEarly: e.FetchedEarly}
}

// allocationKind returns the kind of finding for an hour of allocations, or "" for none.
// overdue means that the hour should be final by now.
func allocationKind(v collection.Verdict, overdue bool) Kind {
	switch v {
	case collection.HourGivenUp:
		return HourGivenUp
	case collection.HourFailed, collection.HourNotCollected:
		return HourNotCollected
	case collection.HourEmpty, collection.HourWithoutUsage:
		return HourWithoutUsage
	case collection.HourPartial:
		return HourPartial
	case collection.HourProvisional:
		if overdue {
			return StaleAllocations
		}
	case collection.HourComplete, collection.HourDropped, collection.HourNotExpected:
	}
	return ""
}

// An AllocationLedger has the verdict on the allocations of each hour that a
// CompletenessQuery selects, whether or not a Subscription pays for them.
type AllocationLedger struct {
	first   time.Time                        // The cluster's first entry, or zero.
	entries map[int64]postgres.CollectedHour // By Unix time.
}

func newAllocationLedger(first time.Time, collected []postgres.CollectedHour) AllocationLedger {
	l := AllocationLedger{first: first, entries: make(map[int64]postgres.CollectedHour, len(collected))}
	for _, e := range collected {
		other, found := l.entries[e.Hour.Unix()]
		if !found || precedence(e) > precedence(other) {
			l.entries[e.Hour.Unix()] = e
		}
	}
	return l
}

// precedence ranks the entries that one hour can have after a change of OPENCOST_AGGREGATE:
// that of the current aggregation is highest, followed by those that were fully collected.
func precedence(e postgres.CollectedHour) int {
	switch {
	case !e.OtherAggregation:
		return 3
	case e.State == collection.Final:
		return 2
	case e.State == collection.Empty:
		return 1
	}
	return 0
}

// Verdict returns the verdict on the hour that starts at h.
func (l AllocationLedger) Verdict(h time.Time) collection.Verdict {
	facts := allocationFacts(l.entries[h.Unix()])
	facts.NotExpected = l.first.IsZero() || h.Before(l.first)
	return facts.Verdict()
}
