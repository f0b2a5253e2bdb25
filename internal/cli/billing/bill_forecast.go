package billing

import (
	"io"
	"strings"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/cli/plugin"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// forecastResult is billResult with forecasts and budgets. To stay narrow, its table has
// no OFFERING and STATE, and lists the budgets separately.
func forecastResult(b report.Bill) result {
	r := billResult(b)
	rows := treeRows(b)
	r.table = withSummary(b.Summary, func(w io.Writer) {
		t := newTable("SUBSCRIPTION", "OWN", "FORECAST", "SUBTREE", "SUBTREE FORECAST")
		prefixes := plugin.Branches(len(rows), func(i int) int { return rows[i].Depth })
		for i, item := range rows {
			t.row(prefixes[i]+rowName(item), item.Own, item.Forecast, item.Subtree, item.SubtreeForecast)
		}
		t.row(append(totalLabel(3), b.Total, *b.Forecast)...)
		t.write(w)
		writeBudgets(w, b.Customers, b.Items)
	})
	r.csv = func(w *csvWriter) {
		w.row("uid", "namespace", "name", "offering", "parentUid", "depth", "state", "currency", "own", "subtree", "forecast", "subtreeForecast", "budget", "budgetState")
		for _, i := range rows {
			var budget bill.Sums
			if i.Budget != nil {
				budget = bill.Sums{i.Budget.Currency: i.Budget.Amount}
			}
			for _, currency := range bill.Currencies(i.Own, i.Subtree, i.Forecast, i.SubtreeForecast, budget) {
				var amount, state any = "", ""
				if limit, has := budget[currency]; has {
					amount = limit
					state = i.Budget.State
				}
				w.row(i.UID, i.Namespace, i.Name, i.Offering, i.ParentUID, i.Depth, i.State, currency,
					i.Own[currency], i.Subtree[currency], i.Forecast[currency], i.SubtreeForecast[currency], amount, state)
			}
		}
	}
	return r
}

// writeBudgets prints a table of the budgets, if there are any.
func writeBudgets(w io.Writer, customers []report.Customer, items []bill.Item) {
	t := newTable("BUDGET OF", "AMOUNT", "COST", "FORECAST", "STATE")
	empty := true
	row := func(name string, b *bill.BudgetStatus) {
		if b == nil {
			return
		}
		state := string(b.State)
		if len(b.OtherCurrencies) > 0 {
			state += " (without " + strings.Join(b.OtherCurrencies, ", ") + ")"
		}
		t.row(name, formatAmount(b.Currency, b.Amount), formatAmount(b.Currency, b.Actual), formatAmount(b.Currency, b.Forecast), state)
		empty = false
	}
	for _, c := range customers {
		row("account "+c.Account, c.Budget)
	}
	for _, item := range items {
		row(item.Namespace+"/"+item.Name, item.Budget)
	}
	if !empty {
		_, _ = io.WriteString(w, "\n")
		t.write(w)
	}
}

// groupedForecastResult is groupedResult with a column for the forecast.
func groupedForecastResult(b api.Groups, keys []bill.Key) result {
	r := groupedResult(b, keys)
	r.table = withSummary(b.Summary, func(w io.Writer) {
		keyTable(keys, "AMOUNT", "FORECAST").Stream(w, func(row func(...any)) {
			for g := range b.Items {
				row(append(keyLabels(keys, g.Keys, b.Name(g.Keys[bill.BySubscription])), g.Total, *g.Forecast)...)
			}
			row(append(totalLabel(len(keys)), b.Total, *b.Forecast)...)
		})
		writeBudgets(w, b.Customers, nil)
	})
	r.csv = func(w *csvWriter) {
		w.row(append(cellsOf(keys), "currency", "total", "forecast")...)
		for g := range b.Items {
			for _, currency := range bill.Currencies(g.Total, *g.Forecast) {
				w.row(append(keyCells(keys, g.Keys), currency, g.Total[currency], (*g.Forecast)[currency])...)
			}
		}
	}
	return r
}
