package collection

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A Doubt is why the usage billed for an hour may be incomplete. It stays on
// record after the hour is finalized. The zero value means no doubt.
type Doubt string

// The values of allocation_hours.doubt.
const (
	NoItems     Doubt = "no_items"    // The response was empty.
	NoUsage     Doubt = "no_usage"    // No item had CPU or RAM usage.
	NoRequests  Doubt = "no_requests" // The items had lost CPU or RAM requests that are billed.
	Missed      Doubt = "missed"      // The hour passed the backfill limit without a complete response.
	ArrivedLate Doubt = "late"        // Usage arrived after billing stopped waiting for the hour.
)

// Unhealthy is the doubt about a custom meter's hour in which its health query was ever empty.
const Unhealthy Doubt = "unhealthy"

// Closed reports whether hour h has ended and precedes the pinned hour.
func Closed(h, pinned, now time.Time) bool {
	return h.Before(pinned) && !now.Before(h.Add(hour.Length))
}

// DoubtAfter returns the doubt about an hour after a response from OpenCost. pinned
// is the run's scheduled hour. Failed fetches and unfinished hours change nothing.
// Usage clears the doubt, or sets ArrivedLate if billing has stopped waiting for it.
// Running containers always use memory, so a past hour without usage indicates a
// monitoring outage.
func DoubtAfter(before Entry, result FetchResult, pinned, now time.Time) Doubt {
	waitEnded := before.Doubt == Missed || before.Doubt == ArrivedLate || before.State == Empty && before.Doubt != ""
	switch {
	case result.Failed || !Closed(before.Hour, pinned, now):
		return before.Doubt
	case result.measured() && waitEnded:
		return ArrivedLate
	case result.complete():
		return ""
	case result.measured():
		return NoRequests
	case waitEnded:
		return before.Doubt
	case result.Items > 0:
		return NoUsage
	case result.MayBeEmpty && !before.stored():
		return before.Doubt
	default:
		return NoItems
	}
}

// PredatesCollection reports whether h is one of the past hours that the very
// first run fetched, and no earlier hour has data. OpenCost may not have been
// installed then.
func (l Limits) PredatesCollection(h time.Time, known Ledger) bool {
	if slices.ContainsFunc(known.Entries, func(e Entry) bool { return e.stored() && e.Hour.Before(h) }) {
		return false
	}
	return known.First.IsZero() || h.Before(known.First.Add(time.Duration(l.LookbackHours)*hour.Length))
}

// confirms reports whether a response without usage or requests can be believed, so that
// billing stops waiting for the hour. The request must have started at least
// ConfirmAfter after the hour ended.
//
// If an earlier fetch stored rows for the hour (HasOpen), workloads did run, so a
// second such response is needed, even if the collector runs only once a day. A
// retry within the same clock hour does not count as a second response.
func (l Limits) confirms(before Entry, result FetchResult) bool {
	due := before.Hour.Add(hour.Length + l.ConfirmAfter)
	switch {
	case before.State == Empty || before.State == Final:
		return true
	case result.StartedAt.Before(due):
		return false
	case !before.HasOpen || l.ConfirmAfter == 0:
		return true
	default:
		return before.DoubtedAt != nil && (before.DoubtedAt.Before(due) || before.DoubtedAt.Before(hour.Of(result.StartedAt)))
	}
}

// DescribeHours formats ascending hours for an event, as "hour T" or as
// "3 hours (T1 to T2, T3)". Ranges include both ends.
func DescribeHours(hours []time.Time) string {
	const maxRanges = 8
	stamp := func(i int) string { return hours[i].UTC().Format(time.RFC3339) }
	if len(hours) == 1 {
		return "hour " + stamp(0)
	}

	var ranges []string
	first := 0
	for i, h := range hours {
		if i+1 < len(hours) && hours[i+1].Sub(h) == hour.Length {
			continue
		}
		text := stamp(first)
		if i > first {
			text += " to " + stamp(i)
		}
		ranges = append(ranges, text)
		first = i + 1
	}
	if len(ranges) > maxRanges {
		ranges = append(ranges[:maxRanges], "and more")
	}
	return fmt.Sprintf("%d hours (%s)", len(hours), strings.Join(ranges, ", "))
}
