package spending

import (
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

func budget(thresholds ...int) *contract.Budget {
	return &contract.Budget{Sum: contract.Sum{Amount: decimal.FromInt(100), Currency: "EUR"}, Thresholds: thresholds}
}

func eur(m bill.Micros) bill.Sums { return bill.Sums{"EUR": m} }

func TestState(t *testing.T) {
	for name, tc := range map[string]struct {
		reason  string
		account Account
		want    State
	}{
		"AtThreshold":    {"Reaching a threshold counts, as for the event.", Account{Budget: budget(100, 80), BudgetCost: eur(80e6)}, OverThreshold},
		"BelowThreshold": {"One micro less does not.", Account{Budget: budget(100, 80), BudgetCost: eur(80e6 - 1)}, WithinBudget},
		"Default":        {"Without thresholds there is one at 100.", Account{Budget: budget(), BudgetCost: eur(100e6)}, OverThreshold},
		"OtherCurrency":  {"Only the budget's currency counts.", Account{Budget: budget(), BudgetCost: bill.Sums{"USD": 500e6}}, WithinBudget},
		"Forecast":       {"A forecast must be above the budget.", Account{Budget: budget(), Forecast: eur(100e6 + 1)}, OverForecast},
		"ForecastEqual":  {"An equal forecast is within it.", Account{Budget: budget(80), Forecast: eur(100e6)}, WithinBudget},
		"NoBudget":       {"The cost alone is not urgent.", Account{Cost: eur(500e6)}, NoBudget},
	} {
		if diff := cmp.Diff(tc.want, tc.account.state()); diff != "" {
			t.Errorf("%s: %s\n%s", name, tc.reason, diff)
		}
	}
}

// The names are in the reverse order of urgency, and every limit is tried on shuffled input.
func TestLimit(t *testing.T) {
	accounts := []Account{
		{Name: "z", Budget: budget(80), Cost: eur(90e6), BudgetCost: eur(90e6)},
		{Name: "namespace/y", Cost: eur(7e6)}, // Its Subscription is over budget.
		{Name: "m", Budget: budget(), Cost: eur(1e6), Forecast: eur(200e6)},
		{Name: "c", Budget: budget(), Cost: eur(2e6)},
		{Name: "a", Cost: eur(400e6)},
		{Name: "b", Cost: eur(500e6)},
	}
	subscriptions := []Subscription{
		{Account: "namespace/y", Namespace: "y", Name: "z", BudgetStatus: bill.BudgetStatus{State: bill.ActualExceeded}},
		{Account: "namespace/y", Namespace: "y", Name: "m", BudgetStatus: bill.BudgetStatus{State: bill.ForecastExceeded}},
		{Account: "c", Namespace: "c", Name: "a", BudgetStatus: bill.BudgetStatus{State: bill.WithinBudget}},
	}
	random := rand.New(rand.NewPCG(1, 2))
	for n, want := range map[int]struct {
		rest    bill.Micros
		omitted Omitted
	}{
		1: {915e6, Omitted{map[State]int{OverForecast: 1, WithinBudget: 1, NoBudget: 3}, map[State]int{OverForecast: 1, WithinBudget: 1}}},
		2: {908e6, Omitted{map[State]int{OverForecast: 1, WithinBudget: 1, NoBudget: 2}, map[State]int{WithinBudget: 1}}},
		3: {907e6, Omitted{map[State]int{WithinBudget: 1, NoBudget: 2}, map[State]int{}}},
		4: {905e6, Omitted{map[State]int{NoBudget: 2}, map[State]int{}}},
		5: {505e6, Omitted{map[State]int{NoBudget: 1}, map[State]int{}}},
		6: {5e6, Omitted{map[State]int{}, map[State]int{}}},
	} {
		m := Month{Rest: eur(5e6)}
		for _, i := range random.Perm(len(accounts)) {
			m.Accounts = append(m.Accounts, accounts[i])
		}
		for _, i := range random.Perm(len(subscriptions)) {
			m.Subscriptions = append(m.Subscriptions, subscriptions[i])
		}
		got, omitted, err := m.Limit(n)
		if err != nil {
			t.Fatal(err)
		}
		month := Month{Accounts: accounts[:n], Subscriptions: subscriptions[:min(n, len(subscriptions))], Rest: eur(want.rest)}
		if diff := cmp.Diff(month, got) + cmp.Diff(want.omitted, omitted); diff != "" {
			t.Errorf("Limit(%d): -want, +got:\n%s", n, diff)
		}
	}
}
