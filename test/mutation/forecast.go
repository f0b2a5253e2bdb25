package main

// forecastMutants returns deliberate bugs in forecasts and budgets.
func forecastMutants() []mutant {
	return []mutant{
		{
			name: "a budget covers children in other namespaces",
			file: "internal/core/billing/bill/budget.go",
			old:  "namespaces[*s.ParentUID] != s.Namespace",
			new:  `namespaces[*s.ParentUID] == ""`,
			pkg:  "internal/core/billing/bill",
			run:  "TestBudgetStaysInItsNamespace",
		},
		{
			name: "a forecast counts a closing fee twice",
			file: "internal/billing/report/sql/forecast_terms.sql",
			old:  "latest.finalized AND latest.window_start > w.finalized_through",
			new:  "false",
			pkg:  "internal/cli/billing",
			run:  "TestForecastCountsClosingFeeOnce",
		},
		{
			name: "a forecast counts provisional charges twice",
			file: "internal/billing/report/estimates.go",
			old:  "e.Amount -= provisional",
			new:  "e.Amount -= 0 * provisional",
			pkg:  "internal/cli/billing",
			run:  "TestBillForecast$",
		},
	}
}
