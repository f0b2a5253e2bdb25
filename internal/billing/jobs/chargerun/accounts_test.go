package chargerun

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// Each threshold causes one event per month, also if the cost falls and rises again, or if
// only the first run of the next month sees it.
func TestAccountBudgetEvents(t *testing.T) {
	a := &v1alpha1.BillingAccount{Spec: v1alpha1.BillingAccountSpec{Budget: &v1alpha1.AccountBudget{Amount: "50", Currency: "EUR", Thresholds: []int32{120, 80, 100}}}}
	for i, step := range []struct {
		month                time.Month
		cost, forecast, last bill.Micros
		want                 []string // The reason of the condition, and the events.
	}{
		{time.January, 39_999_999, 50_000_000, 0, []string{"WithinBudget"}},
		{time.January, 40_000_000, 51_000_000, 0, []string{"ForecastExceeded", "2027-01: the cost of 40.000000 has reached 80% of the budget of 50 EUR"}},
		{time.January, 10_000_000, 0, 0, []string{"WithinBudget"}},
		{time.January, 51_000_000, 0, 0, []string{"ActualExceeded", "2027-01: the cost of 51.000000 has reached 100% of the budget of 50 EUR"}},
		{time.February, 41_000_000, 0, 60_000_000, []string{
			"WithinBudget",
			"2027-01: the cost of 60.000000 has reached 120% of the budget of 50 EUR",
			"2027-02: the cost of 41.000000 has reached 80% of the budget of 50 EUR",
		}},
	} {
		now := time.Date(2027, step.month, 1+i, 0, 0, 0, 0, time.UTC)
		summary := &report.AccountSummary{BudgetCost: bill.Sums{"EUR": step.cost}, Forecast: bill.Sums{"EUR": step.forecast}, LastMonth: bill.Sums{"EUR": step.last}}
		status, events := accountStatus(a, summary, bill.MonthOf(now), now)
		got := []string{status.Conditions[0].Reason}
		for _, e := range events {
			got = append(got, e.Message)
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("step %d: -want, +got:\n%s", i, diff)
		}
		a.Status = status
		if again, events := accountStatus(a, summary, bill.MonthOf(now), now.Add(time.Hour)); len(events) > 0 || !equality.Semantic.DeepEqual(again, collectorFields(a.Status)) {
			t.Errorf("step %d: a second run would write %+v and emit %v", i, again, events)
		}
	}
}
