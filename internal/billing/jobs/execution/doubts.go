package execution

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
)

// DescribeDoubts names the namespace, hour, cause and detail of the first doubt, and counts the others.
func DescribeDoubts(doubts []postgres.MeterDoubt) string {
	// The API server limits the message of some events to 1 kB.
	const maxDetail = 512

	first := &doubts[0]
	text := fmt.Sprintf("namespace %.63q, hour %s, cause %s", first.Namespace, first.Hour.UTC().Format(time.RFC3339), first.Cause)
	if len(doubts) > 1 {
		text += fmt.Sprintf(" (and %d more in the table custom_doubts)", len(doubts)-1)
	}
	switch {
	case first.Detail == "":
		return text
	case len(first.Detail) > maxDetail:
		return text + ": " + strings.ToValidUTF8(first.Detail[:maxDetail], "") + "…"
	}
	return text + ": " + first.Detail
}

// HoldsExpired returns the event for doubts that stay on record.
func HoldsExpired(doubts []postgres.MeterDoubt) Event {
	if doubts[0].Cause == series.Overbilled {
		return Warning("HourIncomplete", "final usage may be too high, as seen in "+DescribeDoubts(doubts))
	}
	return Warning("HourIncomplete", "the lowest reading is final and may be too low in "+DescribeDoubts(doubts))
}

// GroupDoubts splits doubts by a key, in the order of the keys.
func GroupDoubts[K cmp.Ordered](doubts []postgres.MeterDoubt, key func(*postgres.MeterDoubt) K) (groups [][]postgres.MeterDoubt) {
	all := map[K][]postgres.MeterDoubt{}
	for i := range doubts {
		k := key(&doubts[i])
		all[k] = append(all[k], doubts[i])
	}
	for _, k := range slices.Sorted(maps.Keys(all)) {
		groups = append(groups, all[k])
	}
	return groups
}
