package chargerun

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// unratedUsage counts the usage in finalized hours for which the PriceBook has no rate.
// It is never billed, so the run reports it.
type unratedUsage struct {
	hours         map[meter.Name]int // Subscription-hours by meter.
	subscriptions map[*subscriptionState]bool
	example       string
}

func (w *batchWriter) countUnrated(s *subscriptionState, b batch, window time.Time, measured []charge.Usage) {
	if !b.closed || !s.calculator.Final(w.plan.pinned, window) {
		return // A provisional hour may still get a rate.
	}
	for _, m := range s.calculator.Unrated(measured, w.plan.priceBooks) {
		if w.totals.unrated.hours == nil {
			w.totals.unrated.hours = map[meter.Name]int{}
			w.totals.unrated.subscriptions = map[*subscriptionState]bool{}
			w.totals.unrated.example = fmt.Sprintf("%s of %s in hour %s", m, s.key, window.Format(time.RFC3339))
		}
		w.totals.unrated.hours[m]++
		w.totals.unrated.subscriptions[s] = true
	}
}

// String returns the message of the UsageWithoutRate event.
func (u unratedUsage) String() string {
	parts := make([]string, 0, len(u.hours))
	for _, m := range slices.SortedFunc(maps.Keys(u.hours), meter.Compare) {
		parts = append(parts, fmt.Sprintf("%s in %d hours", m, u.hours[m]))
	}
	return fmt.Sprintf("usage of %d Subscriptions has no rate and is not billed: %s; for example %s",
		len(u.subscriptions), strings.Join(parts, ", "), u.example)
}
