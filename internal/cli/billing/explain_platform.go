package billing

import (
	"cmp"
	"fmt"
	"io"

	"github.com/provider-finops/provider-finops/internal/billing/explain"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

// writePlatform lists the cloud costs and shared costs that a Subscription pays besides its charges.
func writePlatform(w io.Writer, r explain.Report) {
	if len(r.CloudCosts)+len(r.SharedCosts) == 0 {
		return
	}
	heading := "Cloud costs and shared costs, billed in addition"
	if r.PlatformEstimated {
		heading += " (estimate)"
	}
	fmt.Fprintf(w, "\n%s\n", heading)
	t := newTable("KIND", "NAME", "AMOUNT", "RULE")
	for _, c := range r.CloudCosts {
		rule := "tagged " + c.Namespace
		if c.Cost != nil {
			rule += ", at a cost of " + c.Cost.Decimal()
		}
		t.row("cloud", c.Service, unrounded(&c.Amount, &c.Currency), rule)
	}
	for _, c := range r.SharedCosts {
		t.row("shared", cmp.Or(c.DisplayName, c.Name), unrounded(&c.Amount, &c.Currency), divisionText(c.Division))
	}
	t.write(w)
}

// divisionText returns text such as "18.000000 × 28 ÷ 64, by cost". d may be nil.
func divisionText(d *explain.Division) string {
	if d == nil {
		return ""
	}
	basis := map[pool.Split]string{pool.ByCost: "cost", pool.Evenly: "active hours", pool.ByMeter: string(d.Meter)}[d.Split]
	text := fmt.Sprintf("%s × %s ÷ %s, by %s", d.Pool.Decimal(), d.Weight, d.TotalWeight, basis)
	if d.Subscriptions > 1 {
		text += fmt.Sprintf(", for the namespace's %d Subscriptions together", d.Subscriptions)
	}
	return text
}
