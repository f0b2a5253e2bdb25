package bill

import (
	"maps"
	"slices"
)

// A Budget is a monthly amount for a Subscription and its descendants in its namespace.
// It does not reach through a Subscription of another namespace, so its figures reveal
// nothing about other tenants.
type Budget struct {
	Amount   Micros `json:"amountMicros"`
	Currency string `json:"currency"`
}

// A BudgetState is the result of comparing a month with a Budget.
type BudgetState string

// The states. An amount equal to the budget is within it.
const (
	WithinBudget     BudgetState = "WithinBudget"
	ForecastExceeded BudgetState = "ForecastExceeded"
	ActualExceeded   BudgetState = "ActualExceeded"
)

// A BudgetStatus holds a month's amounts in the currency of a Budget.
type BudgetStatus struct {
	Budget

	Actual   Micros      `json:"actualMicros"` // Includes provisional charges, estimates and accrued fees.
	Forecast Micros      `json:"forecastMicros"`
	State    BudgetState `json:"state"`

	// OtherCurrencies are those of the amounts that do not count.
	OtherCurrencies []string `json:"otherCurrencies"`
}

// Check compares the amounts of the Subscriptions that b covers with it.
func (b Budget) Check(actual, forecast Sums) BudgetStatus {
	s := BudgetStatus{Budget: b, Actual: actual[b.Currency], Forecast: forecast[b.Currency], State: WithinBudget, OtherCurrencies: []string{}}
	switch {
	case s.Actual > b.Amount:
		s.State = ActualExceeded
	case s.Forecast > b.Amount:
		s.State = ForecastExceeded
	}
	for _, currency := range Currencies(actual, forecast) {
		if currency != b.Currency {
			s.OtherCurrencies = append(s.OtherCurrencies, currency)
		}
	}
	return s
}

// Covered returns the Subscriptions that count towards any of the budgets, which are
// keyed by uid, in the order of Arrange. No parent in the result is in another namespace.
func Covered(arranged []Subscription, budgets map[string]Budget) []Subscription {
	var covered []Subscription
	namespaces := map[string]string{} // Of the covered Subscriptions, by uid.
	for _, s := range arranged {      // Parents first.
		if s.ParentUID != nil && namespaces[*s.ParentUID] != s.Namespace {
			s.ParentUID = nil
		}
		if _, has := budgets[s.UID]; has || s.ParentUID != nil {
			covered = append(covered, s)
			namespaces[s.UID] = s.Namespace
		}
	}
	return covered
}

// CheckBudgets returns the status of each budget whose Subscription is in arranged. The
// maps are keyed by uid, and hold each Subscription's own amounts. It can return
// money.ErrOverflow.
func CheckBudgets(arranged []Subscription, budgets map[string]Budget, actual, forecast map[string]Sums) (map[string]BudgetStatus, error) {
	covered := Covered(arranged, budgets)
	actual, err := subtreeSums(covered, actual)
	if err != nil {
		return nil, err
	}
	forecast, err = subtreeSums(covered, forecast)
	if err != nil {
		return nil, err
	}
	statuses := make(map[string]BudgetStatus, len(budgets))
	for _, s := range covered {
		if budget, has := budgets[s.UID]; has {
			statuses[s.UID] = budget.Check(actual[s.UID], forecast[s.UID])
		}
	}
	return statuses, nil
}

// An Outlook holds the forecast of an Item for the whole month.
type Outlook struct {
	Forecast        Sums          `json:"forecast"`
	SubtreeForecast Sums          `json:"subtreeForecast"`
	Budget          *BudgetStatus `json:"budget"`
}

// ItemsWithOutlook is Items with forecasts and budgets. It also keeps the Subscriptions
// that have only a forecast or a budget. Budgets count spent, which is actual plus the fees
// that have accrued.
func ItemsWithOutlook(arranged []Subscription, budgets map[string]Budget, actual, spent, forecast map[string]Sums) ([]Item, error) {
	own := make(map[string]Sums, len(actual))
	for _, uid := range slices.AppendSeq(slices.Collect(maps.Keys(forecast)), maps.Keys(budgets)) {
		own[uid] = nil
	}
	maps.Copy(own, actual)
	items, err := Items(arranged, own)
	if err != nil {
		return nil, err
	}
	subtrees, err := subtreeSums(arranged, forecast)
	if err != nil {
		return nil, err
	}
	statuses, err := CheckBudgets(arranged, budgets, spent, forecast)
	if err != nil {
		return nil, err
	}
	for i, item := range items {
		items[i].Outlook = &Outlook{Forecast: forecast[item.UID], SubtreeForecast: subtrees[item.UID]}
		if status, has := statuses[item.UID]; has {
			items[i].Budget = &status
		}
	}
	return items, nil
}
