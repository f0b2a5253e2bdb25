package collection

import (
	"slices"
	"strings"
)

// Unallocated is OpenCost's placeholder for allocations without a namespace.
const Unallocated = "__unallocated__"

// Shards splits namespaces into groups of at most size, one per query. The names
// are deduplicated and sorted, so the split is deterministic and follows the
// order of the rows' key.
func Shards(namespaces []string, size int) [][]string {
	sorted := slices.Clone(namespaces)
	for i, n := range sorted {
		if n == "" {
			sorted[i] = Unallocated
		}
	}
	slices.SortFunc(sorted, strings.Compare)
	return slices.Collect(slices.Chunk(slices.Compact(sorted), max(size, 1)))
}
