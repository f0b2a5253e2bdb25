package chargerun

import (
	"fmt"
	"maps"
	"math/big"
	"slices"
	"time"

	"github.com/go-logr/logr"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A usageTally sums the cluster's usage in newly finalized hours, and the parts that are
// not billed: unclaimed usage, which no Subscription selects, and unrated usage, for
// which the PriceBook has no rate.
type usageTally struct {
	hours map[time.Time]charge.Claims // The current batch.
	sum   charge.Claims               // All committed batches.
	count int                         // The number of hours in sum.
}

// countUsage adds the usage of one hour to the current batch's tally.
func (w *batchWriter) countUsage(window time.Time, u charge.Usage, claimed bool) {
	window = window.UTC()
	if w.totals.tally.hours[window] == nil {
		w.totals.tally.hours[window] = charge.Claims{}
	}
	w.totals.tally.hours[window].Add(u, claimed, w.plan.priceBooks)
}

// commitBatch adds the current batch to the totals.
func (t *usageTally) commitBatch() {
	for _, counted := range t.hours {
		t.sum.Merge(counted)
		t.count++
	}
	t.hours = nil
}

// logTotals logs the unclaimed and unrated share of each meter.
func (t *usageTally) logTotals(log logr.Logger) {
	if t.count == 0 {
		return
	}
	fields := []any{"hours", t.count}
	for _, m := range slices.SortedFunc(maps.Keys(t.sum), meter.Compare) {
		if c := t.sum[m]; c.Measured.Sign() > 0 {
			fields = append(fields, string(m), fmt.Sprintf("%s measured, %s unclaimed, %s without a rate",
				c.Measured.FloatString(5), formatPercent(c.Unclaimed, c.Measured), formatPercent(c.Unrated, c.Measured)))
		}
	}
	log.Info("usage in newly finalized hours", fields...)
}

// formatPercent formats part/whole as a percentage with one decimal.
func formatPercent(part, whole *big.Rat) string {
	percent := new(big.Rat).Quo(part, whole)
	return percent.Mul(percent, big.NewRat(100, 1)).FloatString(1) + " %"
}
