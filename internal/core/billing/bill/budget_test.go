package bill

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestBudgetCheck(t *testing.T) {
	for name, tc := range map[string]struct {
		reason           string
		actual, forecast Sums
		want             BudgetState
	}{
		"Equal":         {"Reaching the budget does not exceed it.", Sums{"EUR": 100}, Sums{"EUR": 100}, WithinBudget},
		"Forecast":      {"Only the forecast is above.", Sums{"EUR": 100}, Sums{"EUR": 101}, ForecastExceeded},
		"Actual":        {"The cost decides, even if provisional usage puts it above the forecast.", Sums{"EUR": 101}, Sums{"EUR": 0}, ActualExceeded},
		"OtherCurrency": {"Currencies are never added.", Sums{"EUR": 60, "USD": 500}, Sums{"USD": 900}, WithinBudget},
	} {
		if got := (Budget{Amount: 100, Currency: "EUR"}).Check(tc.actual, tc.forecast); got.State != tc.want {
			t.Errorf("%s: got %s, want %s. %s", name, got.State, tc.want, tc.reason)
		}
	}
}

// a/root has the children a/web and b/db, and b/db has a/backup. The budget of a/root
// covers a/web only.
func TestBudgetStaysInItsNamespace(t *testing.T) {
	tree := Arrange([]Subscription{
		{UID: "root", Namespace: "a"},
		{UID: "web", Namespace: "a", ParentUID: new("root")},
		{UID: "db", Namespace: "b", ParentUID: new("root")},
		{UID: "backup", Namespace: "a", ParentUID: new("db")},
	})
	budget := Budget{Amount: 25, Currency: "EUR"}
	got, err := CheckBudgets(tree, map[string]Budget{"root": budget, "web": budget, "db": budget, "unknown": budget},
		map[string]Sums{"root": {"EUR": 1}, "web": {"EUR": 20, "USD": 7}, "db": {"EUR": 300}, "backup": {"EUR": 4000}},
		map[string]Sums{"root": {"EUR": 2}, "web": {"EUR": 25}, "backup": {"EUR": 8000}})
	want := map[string]BudgetStatus{
		"root": {Budget: budget, Actual: 21, Forecast: 27, State: ForecastExceeded, OtherCurrencies: []string{"USD"}},
		"web":  {Budget: budget, Actual: 20, Forecast: 25, State: WithinBudget, OtherCurrencies: []string{"USD"}},
		"db":   {Budget: budget, Actual: 300, State: ActualExceeded, OtherCurrencies: []string{}},
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("error %v, -want, +got:\n%s", err, diff)
	}
}
