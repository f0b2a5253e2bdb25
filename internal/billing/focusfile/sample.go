package focusfile

import (
	"hash/crc32"
	"math"
	"slices"
)

const (
	sampleSize = 1024
	amountBits = 16 // The low bits of a row's hash, which depend on its amount.
)

// A Sample holds the smallest hashes of a set of rows, ascending. A row has the same hash in every
// file, so samples estimate how many rows two files share. Samples are stored: changing the hash
// needs a migration.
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

func (s Sample) with(row int64) Sample {
	if row >= s.limit() {
		return s
	}
	i, found := slices.BinarySearch(s, row)
	if found {
		return s
	}
	return slices.Insert(s[:min(len(s), sampleSize-1)], i, row)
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
	mine, theirs, common := s.compare(other, amountBits)
	return 2*common > min(mine, theirs) || common >= significant && 10*common > min(mine, theirs)
}

// Within reports whether all sampled rows are in the other set.
func (s Sample) Within(other Sample) bool {
	mine, _, common := s.compare(other, 0)
	return common == mine
}

// compare counts the hashes in the range that both samples cover.
func (s Sample) compare(other Sample, ignoredBits int) (mine, theirs, common int) {
	limit := min(s.limit(), other.limit())
	a := s.upTo(limit, ignoredBits)
	b := other.upTo(limit, ignoredBits)
	for _, row := range a {
		if _, found := slices.BinarySearch(b, row); found {
			common++
		}
	}
	return len(a), len(b), common
}

func (s Sample) upTo(limit int64, ignoredBits int) (rows []int64) {
	for _, row := range s {
		if row <= limit {
			rows = append(rows, row>>ignoredBits)
		}
	}
	return slices.Compact(rows)
}
