package collection

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// DefaultAggregation is the default grouping of allocations.
const DefaultAggregation = "namespace,pod,container"

// dimensions lists OpenCost's aggregation dimensions in canonical order. Labels
// and annotations sort after them.
var dimensions = []string{
	"cluster", "node", "namespace", "controllerKind", "controller", "service", "deployment", "statefulset", "daemonset", "job",
	"providerID", "department", "environment", "owner", "product", "team", "pod", "container",
}

// Aggregation returns the canonical form of a comma-separated list of dimensions,
// so that equivalent lists produce the same key: no spaces, OpenCost's spelling
// and a fixed order.
//
// It rejects unknown dimensions, which OpenCost would silently drop, merging rows
// that should stay separate. It also rejects duplicates and lists without the
// namespace, which usage sources need.
func Aggregation(list string) (string, error) {
	var words []string
	for word := range strings.SplitSeq(list, ",") {
		word, known := dimension(strings.TrimSpace(word))
		if !known {
			return "", fmt.Errorf("cannot aggregate by %q: unknown OpenCost dimension", word)
		}
		if slices.Contains(words, word) {
			return "", fmt.Errorf("cannot aggregate by %q twice", word)
		}
		words = append(words, word)
	}
	if !slices.Contains(words, "namespace") {
		return "", fmt.Errorf("cannot aggregate by %q: the list must include namespace", list)
	}

	slices.SortFunc(words, func(a, b string) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a, b))
	})
	return strings.Join(words, ","), nil
}

// dimension returns OpenCost's spelling of word, and whether it is a dimension.
func dimension(word string) (string, bool) {
	for _, known := range dimensions {
		if strings.EqualFold(word, known) {
			return known, true
		}
	}

	kind, name, _ := strings.Cut(word, ":")
	kind = strings.ToLower(kind)
	if (kind == "label" || kind == "annotation") && name != "" {
		return kind + ":" + name, true
	}
	return word, false
}

func rank(word string) int {
	if i := slices.Index(dimensions, word); i >= 0 {
		return i
	}
	return len(dimensions)
}
