package audit

import (
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// endOfTime bounds a range that has no end.
var endOfTime = time.Date(9999, time.January, 1, 0, 0, 0, 0, time.UTC)

// An hourSet is a sorted list of disjoint, non-empty ranges.
type hourSet []postgres.Hours

func between(first, end time.Time) hourSet {
	if !first.Before(end) {
		return nil
	}
	return hourSet{{First: first, End: end}}
}

// union merges ranges given in any order. It sorts its argument.
func union(ranges []postgres.Hours) hourSet {
	slices.SortFunc(ranges, func(a, b postgres.Hours) int { return a.First.Compare(b.First) })
	var set hourSet
	for _, r := range ranges {
		if last := len(set) - 1; last >= 0 && !r.First.After(set[last].End) {
			set[last].End = hour.Later(set[last].End, r.End)
		} else {
			set = append(set, r)
		}
	}
	return set
}

func (s hourSet) minus(other hourSet) hourSet {
	rest := make(hourSet, 0, len(s))
	for _, r := range s {
		for _, cut := range other {
			rest = append(rest, between(r.First, hour.Earlier(r.End, cut.First))...)
			r.First = hour.Later(r.First, cut.End)
		}
		rest = append(rest, between(r.First, r.End)...)
	}
	return rest
}

func (s hourSet) intersect(other hourSet) hourSet { return s.minus(s.minus(other)) }

func (s hourSet) before(end time.Time) hourSet { return s.minus(between(end, endOfTime)) }

// ceilHour rounds up to a whole hour.
func ceilHour(t time.Time) time.Time { return hour.Of(t.Add(hour.Length - time.Nanosecond)) }
