package chargerun_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

func (s *scenario) setBudget(name string, budget *v1alpha1.Budget) {
	s.Helper()
	sub := s.get(name)
	sub.Spec.Budget = budget
	s.must(s.api.Update(s.Context(), sub))
}

// wantBudget checks the BudgetExceeded condition. An empty string means that there is none.
func (s *scenario) wantBudget(name, want string) {
	s.Helper()
	got := ""
	if c := meta.FindStatusCondition(s.get(name).Status.Conditions, v1alpha1.TypeBudgetExceeded); c != nil {
		got = string(c.Status) + "/" + c.Reason + " " + c.Message
	}
	if got != want {
		s.Errorf("BudgetExceeded of %s:\n got %q\nwant %q", name, got, want)
	}
}

func hourlyFee(currency string, micros int64) v1alpha1.OfferingSpec {
	spec := fee(v1alpha1.TickAlignmentHourBoundary, "1", micros)
	spec.Pricing.SubscriptionFee.Currency = currency
	return spec
}

// The fee is 1.00 an hour from April 30, so April costs 24.00 and May 744.00.
func TestBudgetConditionFollowsTheMonth(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", hourlyFee("EUR", 1e6))
	s.createSubscription("web", "hourly", "2026-04-30T00:00:00Z")
	s.setBudget("web", &v1alpha1.Budget{AmountMicros: 24e6, Currency: "EUR"})
	s.mustRun("2026-04-30T01:00:00Z")
	s.wantBudget("web", "False/WithinBudget 2026-04: cost 1.000000, forecast 24.000000 and budget 24.000000 EUR")

	s.setBudget("web", &v1alpha1.Budget{AmountMicros: 3e6, Currency: "EUR"})
	s.mustRun("2026-04-30T02:00:00Z")
	s.mustRun("2026-04-30T03:00:00Z")
	s.wantBudget("web", "False/ForecastExceeded 2026-04: cost 3.000000, forecast 24.000000 and budget 3.000000 EUR")
	s.mustRun("2026-04-30T04:00:00Z")
	s.mustRun("2026-04-30T05:00:00Z")
	exceeded := "True/ActualExceeded 2026-04: cost 5.000000, forecast 24.000000 and budget 3.000000 EUR"
	s.wantBudget("web", exceeded)
	if diff := cmp.Diff([]string{"web ActualExceeded", "web ForecastExceeded", "web WithinBudget"}, s.events()); diff != "" {
		t.Errorf("events: -want, +got:\n%s", diff)
	}

	s.requests.takeWrites()
	s.mustRun("2026-04-30T05:00:00Z")
	if writes := s.requests.takeWrites(); slices.ContainsFunc(writes, func(w string) bool { return strings.Contains(w, "subscriptions") }) {
		t.Errorf("a repeated run wrote %q", writes)
	}

	// A failed check keeps the condition, and the hour is still charged.
	broken := s.settings
	broken.Database.Tracer = &statementFailer{text: "s.spec -> 'budget'", times: 1}
	if err := s.runWith(broken, "2026-04-30T06:00:00Z"); err == nil || !strings.Contains(err.Error(), "cannot check the budgets") {
		t.Errorf("got %v, want the failed check", err)
	}
	s.wantBudget("web", exceeded)
	if status := s.get("web").Status; status.Costs[2].Current != 6e6 || status.DeactivatedAt != nil {
		t.Errorf("got %+v, want an active Subscription that costs 6.00", status)
	}

	s.mustRun("2026-05-01T00:00:00Z")
	s.wantBudget("web", "False/ForecastExceeded 2026-05: cost 0.000000, forecast 744.000000 and budget 3.000000 EUR")
	s.setBudget("web", nil)
	s.mustRun("2026-05-01T01:00:00Z")
	s.wantBudget("web", "")
}

// A fee of 300.00 for April accrues by 10.00 a day, and is charged in its last hour.
func TestBudgetCountsAMonthlyFeeAsItAccrues(t *testing.T) {
	s := newScenario(t)
	monthly := fee(v1alpha1.TickAlignmentMonthBoundary, "1", 300e6)
	monthly.Pricing.SubscriptionFee.Currency = "EUR"
	s.createOffering("monthly", monthly)
	for name, budget := range map[string]int64{"small": 100e6, "close": 299_900_000} {
		s.createSubscription(name, "monthly", "2026-03-31T00:00:00Z")
		s.setBudget(name, &v1alpha1.Budget{AmountMicros: budget, Currency: "EUR"})
	}
	s.mustRun("2026-04-11T00:00:00Z")
	s.wantBudget("small", "False/ForecastExceeded 2026-04: cost 100.000000, forecast 300.000000 and budget 100.000000 EUR")
	s.mustRun("2026-04-14T00:00:00Z")
	s.wantBudget("small", "True/ActualExceeded 2026-04: cost 130.000000, forecast 300.000000 and budget 100.000000 EUR")

	s.mustRun("2026-05-01T00:00:00Z")
	s.wantBudget("small", "False/ForecastExceeded 2026-05: cost 0.000000, forecast 300.000000 and budget 100.000000 EUR")
	s.wantBudget("close", "True/ActualExceeded 2026-04: cost 300.000000, forecast 300.000000 and budget 299.900000 EUR")
	s.mustRun("2026-05-01T01:00:00Z") // One of 744 hours.
	s.wantBudget("close", "False/ForecastExceeded 2026-05: cost 0.403225, forecast 300.000000 and budget 299.900000 EUR")
}

// The parent ended in March. Its orphans still count, and one whose forecast overflows
// affects no other budget.
func TestBudgetCoversDescendants(t *testing.T) {
	s := newScenario(t)
	s.createOffering("eur", hourlyFee("EUR", 1e6))
	s.createOffering("usd", hourlyFee("USD", 1e6))
	s.createOffering("huge", hourlyFee("EUR", 9e18))
	parent := s.createSubscription("parent", "eur", "2026-03-31T22:00:00Z")
	s.deactivate("parent", "2026-03-31T23:00:00Z")
	s.createSubscription("other", "eur", "2026-04-30T20:00:00Z")
	for _, name := range []string{"eur", "usd", "huge"} {
		s.createSubscription("child-"+name, name, "2026-04-30T20:00:00Z")
	}
	for _, name := range []string{"parent", "other"} {
		s.setBudget(name, &v1alpha1.Budget{AmountMicros: 1_500_000, Currency: "EUR"})
	}
	s.mustRun("2026-04-30T20:00:00Z")
	s.wantBudget("parent", "False/WithinBudget 2026-04: cost 0.000000, forecast 0.000000 and budget 1.500000 EUR")

	// The controller records parents.
	const columns = "cluster_id, generation, valid_from, activated_at, uid, namespace, name, offering_uid, offering_namespace, offering_name, spec"
	s.exec("INSERT INTO subscriptions ("+columns+", content_hash, parent_uid) SELECT "+columns+", 'linked', $2 FROM subscriptions WHERE cluster_id = $1 AND name LIKE 'child-%'",
		s.cluster, string(parent.UID))
	s.mustRun("2026-04-30T22:00:00Z")
	s.wantBudget("parent", "True/ActualExceeded 2026-04: cost 2.000000, forecast 4.000000 and budget 1.500000 EUR; "+
		"amounts in USD are not counted; the forecast is incomplete, see kubectl finops bill --forecast")
	s.wantBudget("other", "True/ActualExceeded 2026-04: cost 2.000000, forecast 4.000000 and budget 1.500000 EUR")
}
