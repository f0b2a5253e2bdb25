package chargerun

import (
	"fmt"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/finops/charge"
	"github.com/provider-finops/provider-finops/internal/finops/pricing"
)

// unratedUsage counts what was used and has no rate, in hours that have become final:
// it will never be billed.
type unratedUsage struct {
	hours         map[pricing.Meter]int // Hours of Subscriptions, by meter.
	subscriptions map[*subscriptionState]bool
	example       string
}

func (d *batchWriter) countUnrated(s *subscriptionState, b batch, window time.Time, measured []charge.Usage) {
	if !b.closed || !s.bill.Final(d.pinned, window) {
		return // It may still get a rate; a later run will tell.
	}
	for _, m := range s.bill.Unrated(measured, d.books) {
		if d.unrated.hours == nil {
			d.unrated.hours = map[pricing.Meter]int{}
			d.unrated.subscriptions = map[*subscriptionState]bool{}
			d.unrated.example = fmt.Sprintf("%s of %s in hour %s", m, s.key, window.Format(time.RFC3339))
		}
		d.unrated.hours[m]++
		d.unrated.subscriptions[s] = true
	}
}

// String says what is missing, and where to begin to look.
func (u unratedUsage) String() string {
	parts := make([]string, 0, len(u.hours))
	for _, m := range charge.Sources() {
		if n := u.hours[m]; n > 0 {
			parts = append(parts, fmt.Sprintf("%s in %d hours", m, n))
		}
	}
	return fmt.Sprintf("usage of %d Subscriptions has no rate and is not billed: %s; for example %s",
		len(u.subscriptions), strings.Join(parts, ", "), u.example)
}
