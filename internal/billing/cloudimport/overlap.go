package cloudimport

import (
	"maps"
	"slices"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// lackedRows returns how many rows of an earlier bill a later one lacks, by their number per day and
// service. Unlike a comparison of rows, this ignores corrected amounts and tags.
func lackedRows(earlier, later focusfile.Bill) (lacked int64) {
	type group struct {
		day     int32
		service string
	}
	surplus := map[group]int64{}
	count := func(b focusfile.Bill, sign int64) {
		for _, m := range b {
			for key, sum := range m.Sums {
				surplus[group{day: key.FirstDay, service: key.Service}] += sign * sum.Rows
			}
		}
	}
	count(earlier, 1)
	count(later, -1)
	for _, rows := range surplus {
		lacked += max(rows, 0)
	}
	return lacked
}

// sharesMore reports whether two sets have more than a percentage of the smaller one's rows in
// common. Equal sums show rows that the samples of a large month miss.
func sharesMore(a, b *focusfile.Month, percent int64) bool {
	var equal int64
	for key, sum := range a.Sums {
		if sum.Amount.Sign() != 0 && sum.Repeats(b.Sums[key]) {
			equal += sum.Rows
		}
	}
	shared, of := a.Sample.Shared(b.Sample)
	return 100*int64(shared) > percent*int64(of) || 100*equal > percent*min(a.Rows, b.Rows)
}

// mayShare reports whether two sets have a row in common, or one is too small for the samples to tell.
func mayShare(a, b *focusfile.Month) bool {
	return sharesMore(a, b, 0) || mayHide(a, b) || mayHide(b, a)
}

// mayHide reports whether a large set has room for all rows of a small one, which its sample misses.
func mayHide(large, small *focusfile.Month) bool {
	const enoughSampled = 20
	if _, sampled := small.Sample.Shared(large.Sample); sampled >= enoughSampled || len(small.Sample) == 0 || small.Sample.Decides(large.Sample) {
		return false
	}
	for key, sum := range small.Sums {
		if held := large.Sums[key]; held == nil || held.Rows <= sum.Rows {
			return false
		}
	}
	return true
}

// differInAmountsOnly reports whether two sets can be versions whose rows cannot be matched,
// because they name no resource.
func differInAmountsOnly(a, b *focusfile.Month, month bill.Month) bool {
	return a.Rows > 0 && a.Named == 0 && a.CoveredUntil(month).Equal(b.CoveredUntil(month)) &&
		maps.EqualFunc(a.Sums, b.Sums, func(x, y *focusfile.Sum) bool { return x.Rows == y.Rows })
}

// An overlap says whether another export has the rows of a sum. The values are stored.
type overlap string

const (
	distinct overlap = "distinct"
	repeated overlap = "repeated" // The sum does not count.
	doubtful overlap = "doubtful" // The sum counts, and blocks the close.
)

// overlaps classifies the sums that several exports have for one month. The month's own export comes first.
func overlaps(exports []*focusfile.Month) []map[focusfile.Key]overlap {
	all := make([]map[focusfile.Key]overlap, len(exports))
	for i, m := range exports {
		all[i] = map[focusfile.Key]overlap{}
		for _, earlier := range exports[:i] {
			ofAll := overlapOf(m.Sample, earlier.Sample)
			for key, sum := range m.Sums {
				if other := earlier.Sums[key]; other != nil && all[i][key] != repeated {
					all[i][key] = combine(all[i][key], overlapOfSum(sum, other, earlier.Sample, ofAll))
				}
			}
		}
	}
	return all
}

func combine(before, next overlap) overlap {
	if before == doubtful && next == distinct {
		return doubtful
	}
	return next
}

// overlapOfSum falls back on ofAll, the overlap of all late rows of the sum's export.
func overlapOfSum(sum, other *focusfile.Sum, others focusfile.Sample, ofAll overlap) overlap {
	switch {
	case sum.Repeats(other):
		return repeated
	case sum.Amount.Sign() == 0:
		return distinct
	}
	result := ofAll
	if sum.Rows == 1 {
		result = overlapOfRow(sum.Digest, others)
	}
	if result == repeated && sum.Rows > other.Rows { // Samples have equal rows only once.
		return doubtful
	}
	return result
}

// overlapOfRow searches the sample, because a month can have many such sums.
func overlapOfRow(row int64, others focusfile.Sample) overlap {
	if !(focusfile.Sample{row}).Decides(others) {
		return doubtful
	}
	i, _ := slices.BinarySearch(others, row)
	return overlapOf(focusfile.Sample{row}, others[max(i-1, 0):min(i+1, len(others))])
}

func overlapOf(rows, others focusfile.Sample) overlap {
	if !rows.Decides(others) {
		return doubtful
	}
	if shared, _ := rows.Shared(others); shared == 0 {
		return distinct
	}
	if rows.Within(others) {
		return repeated
	}
	return doubtful
}

// straySample returns the sample of the rows of other months.
func (e *Export) straySample() (all focusfile.Sample) {
	for month, m := range e.Bill {
		if month != e.Month {
			all = all.Union(m.Sample)
		}
	}
	return all
}
