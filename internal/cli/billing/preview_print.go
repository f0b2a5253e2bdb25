package billing

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/preview"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// previewResult formats a preview like a grouped bill. With overview, the keys are the namespace
// and the meter, and the table has a column for each meter. A hint ends the table.
func previewResult(p preview.Result, keys []bill.Key, overview bool, hint string) result {
	type head struct {
		report.Summary

		PriceBook     string   `json:"priceBook"`
		ExamplePrices bool     `json:"examplePrices"`
		Warnings      []string `json:"warnings,omitempty"`
	}
	groups := api.Groups{Summary: p.Bill.Summary, Items: p.Bill.Items.Groups(), Name: p.Bill.Items.Name}
	r := groupedResult(groups, keys)
	r.value = listDocument[bill.Group]{head: head{p.Bill.Summary, p.PriceBook, p.ExamplePrices, p.Warnings}, items: groups.Items}
	r.table = func(w io.Writer) {
		prices := "with PriceBook " + plugin.Printable(p.PriceBook)
		if p.ExamplePrices {
			prices = "at EXAMPLE PRICES"
		}
		fmt.Fprintf(w, "Preview for %s (UTC), %s\n\n", bill.Period{From: groups.From, To: groups.To}.Range(), prices)
		if overview {
			writeOverview(w, groups)
		} else {
			writeGroups(w, groups, keys)
		}
		if len(groups.Estimated) > 0 {
			fmt.Fprintf(w, "\nThe total includes %s from %s.\n", formatSums(groups.Estimated), estimated(groups.Summary))
		}
		if hint != "" {
			fmt.Fprintln(w, "\n"+hint)
		}
	}
	return r
}

// writeOverview writes a row per namespace, the most expensive first, and a column per meter.
func writeOverview(w io.Writer, b api.Groups) {
	type cell struct{ namespace, meter string }
	cells := map[cell]bill.Sums{}
	byNamespace := map[string]bill.Sums{}
	byMeter := map[string]bill.Sums{}
	add := func(to map[string]bill.Sums, key string, amounts bill.Sums) {
		sums := to[key]
		_ = sums.AddAll(amounts) // The bill has added them already.
		to[key] = sums
	}
	for g := range b.Items {
		c := cell{g.Keys[bill.ByNamespace], g.Keys[bill.ByMeter]}
		cells[c] = maps.Clone(g.Total)
		add(byNamespace, c.namespace, g.Total)
		add(byMeter, c.meter, g.Total)
	}
	meters := slices.SortedFunc(maps.Keys(byMeter), func(x, y string) int { return cmp.Compare(cmp.Or(x, "~"), cmp.Or(y, "~")) }) // An account's amounts come last.
	header := []string{"NAMESPACE"}
	totals := []any{"TOTAL"}
	for _, name := range meters {
		header = append(header, meterColumn(name, b.PlatformPending))
		totals = append(totals, byMeter[name])
	}
	t := newTable(append(header, "TOTAL")...)
	currency := cmp.Or(bill.Currencies(b.Total)...)
	for _, namespace := range slices.SortedFunc(maps.Keys(byNamespace), func(x, y string) int {
		return cmp.Or(cmp.Compare(byNamespace[y][currency], byNamespace[x][currency]), cmp.Compare(x, y))
	}) {
		row := []any{namespace}
		for _, name := range meters {
			row = append(row, cells[cell{namespace, name}])
		}
		t.row(append(row, byNamespace[namespace])...)
	}
	t.row(append(totals, b.Total)...)
	t.write(w)
}

// meterColumn returns the heading of a meter. Without hasPlatform, only accounts have amounts
// without one.
func meterColumn(name string, hasPlatform bool) string {
	if name == "" && hasPlatform {
		return "OTHER"
	}
	if meter.Name(name) == meter.Subscription {
		return "FEES"
	}
	return strings.ToUpper(cmp.Or(name, "account"))
}
