package database

import (
	"math/big"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/provider-finops/provider-finops/internal/core/billing/spending"
)

// No label is named namespace or name, because Prometheus's target labels would replace it.
var (
	accountCost = prometheus.NewDesc("finops_account_month_to_date_amount",
		"The account's bill for the current UTC month so far.", []string{"account", "currency"}, nil)

	accountBudget = prometheus.NewDesc("finops_account_budget_amount",
		"Monthly budget of a BillingAccount.", []string{"account", "currency"}, nil)

	accountBudgetCost = prometheus.NewDesc("finops_account_budget_cost_amount",
		"Cost that counts toward a BillingAccount's budget, with accrued fees.", []string{"account", "currency"}, nil)

	accountThreshold = prometheus.NewDesc("finops_account_budget_threshold_amount",
		"Amount at which a BillingAccount reaches a threshold of its budget.", []string{"account", "currency", "percent"}, nil)

	accountForecast = prometheus.NewDesc("finops_account_forecast_amount",
		"Forecast of the month for a BillingAccount with a budget.", []string{"account", "currency"}, nil)

	subscriptionBudget = prometheus.NewDesc("finops_subscription_budget_amount",
		"Monthly budget of a Subscription.", []string{"account", "subscription_namespace", "subscription", "currency"}, nil)

	subscriptionCost = prometheus.NewDesc("finops_subscription_month_to_date_amount",
		"Cost that counts toward a Subscription's budget, with accrued fees.", []string{"account", "subscription_namespace", "subscription", "currency"}, nil)

	subscriptionForecast = prometheus.NewDesc("finops_subscription_forecast_amount",
		"Forecast of the month for a Subscription's budget.", []string{"account", "subscription_namespace", "subscription", "currency"}, nil)

	omittedCount = prometheus.NewDesc("finops_account_metrics_omitted",
		"Accounts and budgets of Subscriptions that the limit leaves out.", []string{"kind", "state"}, nil)

	omittedCost = prometheus.NewDesc("finops_account_metrics_omitted_amount",
		"Part of the cluster's bill for the month that no account's series has.", []string{"currency"}, nil)

	spendingAvailable = prometheus.NewDesc("finops_account_metrics_available",
		"1 if the current month's amounts are exported, 0 if they could not be read yet.", nil, nil)
)

var stateLabels = map[spending.State]string{
	spending.OverThreshold: "over_threshold", spending.OverForecast: "over_forecast", spending.WithinBudget: "within_budget", spending.NoBudget: "no_budget",
}

func describeSpending(out chan<- *prometheus.Desc) {
	for _, desc := range []*prometheus.Desc{
		accountCost, accountBudget, accountBudgetCost, accountThreshold, accountForecast, subscriptionBudget, subscriptionCost, subscriptionForecast,
		omittedCount, omittedCost, spendingAvailable,
	} {
		out <- desc
	}
}

type gaugeList []prometheus.Metric

// add rounds to the nearest float, so that equal amounts are equal in alert rules.
func (g *gaugeList) add(desc *prometheus.Desc, exact *big.Rat, labels ...string) {
	value, _ := exact.Float64()
	*g = append(*g, prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...))
}

func (g *gaugeList) addAccount(a spending.Account) {
	for currency, amount := range a.Cost {
		g.add(accountCost, spending.Units(amount), a.Name, currency)
	}
	if a.Budget == nil {
		return
	}
	currency := a.Budget.Currency
	if _, has := a.Cost[currency]; !has {
		g.add(accountCost, new(big.Rat), a.Name, currency)
	}
	g.add(accountBudget, a.Budget.Amount.Rat(), a.Name, currency)
	g.add(accountBudgetCost, spending.Units(a.BudgetCost[currency]), a.Name, currency)
	for percent, amount := range spending.Thresholds(a.Budget) {
		g.add(accountThreshold, amount, a.Name, currency, strconv.Itoa(percent))
	}
	if a.Forecast != nil {
		g.add(accountForecast, spending.Units(a.Forecast[currency]), a.Name, currency)
	}
}

// spendingMetrics converts a month's amounts to gauges. The result is never nil.
func spendingMetrics(m spending.Month, omitted spending.Omitted) []prometheus.Metric {
	var g gaugeList
	for _, a := range m.Accounts {
		g.addAccount(a)
	}
	for _, s := range m.Subscriptions {
		labels := []string{s.Account, s.Namespace, s.Name, s.Currency}
		g.add(subscriptionBudget, spending.Units(s.Amount), labels...)
		g.add(subscriptionCost, spending.Units(s.Actual), labels...)
		g.add(subscriptionForecast, spending.Units(s.Forecast), labels...)
	}
	for currency, amount := range m.Rest {
		g.add(omittedCost, spending.Units(amount), currency)
	}
	for state, label := range stateLabels {
		g.add(omittedCount, big.NewRat(int64(omitted.Accounts[state]), 1), "account", label)
		if state != spending.NoBudget {
			g.add(omittedCount, big.NewRat(int64(omitted.Subscriptions[state]), 1), "subscription", label)
		}
	}
	return g
}
