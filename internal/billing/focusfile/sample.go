package focusfile

import (
	"hash/crc32"
	"math"
	"slices"
)

const (
	sampleSize = 1 << 16
	amountBits = 16 // The low bits of a row's hash, which depend on its amount.
)

// A Sample holds the smallest hashes of the rows whose amount is not zero, ascending. A row has the
// same hash in every file, so samples show which rows two files share: exactly below sampleSize
// rows, and as an estimate beyond. Samples are stored: changing the hash needs a migration.
type Sample []int64

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// hashRow uses two checksums because they are stable and computed in hardware.
func hashRow(identity, amount []byte) int64 {
	h := mix(uint64(crc32.Checksum(identity, castagnoli))<<32 | uint64(crc32.ChecksumIEEE(identity)))
	low := mix(h^uint64(crc32.Checksum(amount, castagnoli))) >> (64 - amountBits)
	return int64(h>>amountBits<<amountBits | low) //nolint:gosec // A hash.
}

// mix is the finalizer of SplitMix64.
func mix(h uint64) uint64 {
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	return h ^ h>>31
}

// Union returns the sample of both sets.
func (s Sample) Union(other Sample) Sample {
	all := make(Sample, 0, min(len(s)+len(other), sampleSize))
	for len(all) < sampleSize && len(s)+len(other) > 0 {
		var row int64
		if len(other) == 0 || len(s) > 0 && s[0] <= other[0] {
			row = s[0]
			s = s[1:]
		} else {
			row = other[0]
			other = other[1:]
		}
		if len(all) == 0 || all[len(all)-1] != row {
			all = append(all, row)
		}
	}
	return all
}

// limit returns the hash up to which the sample has every row.
func (s Sample) limit() int64 {
	if len(s) < sampleSize {
		return math.MaxInt64
	}
	return s[len(s)-1]
}

// Repeats reports whether most rows of the smaller set are in the other.
func (s Sample) Repeats(other Sample) bool {
	mine, theirs, common := s.compare(other, 0)
	return 2*common > min(mine, theirs)
}

// Resembles reports whether the sets share more rows than the parts of one bill do: most of the
// smaller set, or a tenth if that is no coincidence. It ignores the amounts of rows that name a resource.
func (s Sample) Resembles(other Sample) bool {
	const significant = 20
	shared, of := s.Shared(other)
	return 2*shared > of || shared >= significant && 10*shared > of
}

// Within reports whether all sampled rows are in the other set.
func (s Sample) Within(other Sample) bool {
	mine, _, common := s.compare(other, 0)
	return common == mine
}

// Shared counts the sampled rows that both sets have, out of those of the smaller set. It ignores
// the amounts of rows that name a resource.
func (s Sample) Shared(other Sample) (shared, of int) {
	mine, theirs, common := s.compare(other, amountBits)
	return common, min(mine, theirs)
}

// Decides reports whether the samples show for every row of s if the other set has it.
func (s Sample) Decides(other Sample) bool {
	return len(s) > 0 && len(s) < sampleSize && s[len(s)-1] <= other.limit()
}

// compare counts the hashes in the range that both samples cover.
func (s Sample) compare(other Sample, ignoredBits int) (mine, theirs, common int) {
	limit := min(s.limit(), other.limit())
	a := s.upTo(limit, ignoredBits)
	b := other.upTo(limit, ignoredBits)
	rest := b
	for _, row := range a {
		for len(rest) > 0 && rest[0] < row {
			rest = rest[1:]
		}
		if len(rest) > 0 && rest[0] == row {
			common++
		}
	}
	return len(a), len(b), common
}

func (s Sample) upTo(limit int64, ignoredBits int) []int64 {
	n, found := slices.BinarySearch(s, limit)
	if found {
		n++
	}
	rows := make([]int64, n)
	for i := range rows {
		rows[i] = s[i] >> ignoredBits
	}
	return slices.Compact(rows)
}
