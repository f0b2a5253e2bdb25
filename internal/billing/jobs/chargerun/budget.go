package chargerun

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

var budgetReasons = map[bill.BudgetState]string{
	bill.WithinBudget:     v1alpha1.ReasonWithinBudget,
	bill.ForecastExceeded: v1alpha1.ReasonForecastExceeded,
	bill.ActualExceeded:   v1alpha1.ReasonActualExceeded,
}

// checkBudgets computes the BudgetExceeded condition of subs with the queries of
// "kubectl finops bill --forecast". On error they keep the published condition. It runs
// no statement if there are no budgets.
func (p publisher) checkBudgets(ctx context.Context, subs []*subscriptionState) error {
	budgets := map[string]bill.Budget{}
	namespaces := map[string]bool{}
	for _, s := range subs {
		switch {
		case s.budget == nil:
			s.budgetCondition = nil
		case s.calculator != nil:
			budgets[s.uid] = bill.Budget{Amount: bill.Micros(s.budget.AmountMicros), Currency: s.budget.Currency}
			namespaces[s.key.Namespace] = true
		}
	}
	if len(budgets) == 0 || p.scope.kind != scopeAll { // A run with a narrower scope only finishes deletions.
		return nil
	}

	month := bill.MonthOf(p.pinned.Hour)
	previous := month.Previous()
	// The last hours of a month are charged in the next one, so check the previous month once more
	// for budgets that it had not exceeded yet.
	unfinished := map[string]bill.Budget{}
	for _, s := range subs {
		c := s.observed.budget
		if budget, has := budgets[s.uid]; has && c != nil && c.Reason != v1alpha1.ReasonActualExceeded && strings.HasPrefix(c.Message, previous.String()) {
			unfinished[s.uid] = budget
		}
	}
	db := store.Store{Pool: p.db.pool, ClusterID: p.db.clusterID, Aggregation: p.db.aggregation}
	var checks, last map[string]report.BudgetCheck
	err := db.Read(ctx, store.Scope{Namespaces: slices.Sorted(maps.Keys(namespaces))}, func(snapshot *store.Snapshot) (err error) {
		checks, err = report.CheckBudgets(ctx, snapshot, month, budgets)
		if err != nil {
			return err
		}
		if len(unfinished) == 0 {
			return nil
		}
		last, err = report.CheckBudgets(ctx, snapshot, previous, unfinished)
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot check the budgets: %w", err)
	}
	for _, s := range subs {
		if check := last[s.uid]; check.State == bill.ActualExceeded {
			p.setBudget(s, previous, check)
		} else if check, checked := checks[s.uid]; checked {
			p.setBudget(s, month, check)
		}
	}
	return nil
}

func (p publisher) setBudget(s *subscriptionState, month bill.Month, check report.BudgetCheck) {
	condition := v1alpha1.BudgetChecked(budgetReasons[check.State], budgetMessage(month, check))
	s.budgetCondition = transitionOf(s.observed.budget).withTime(s.withGeneration(condition), p.db.now)
	s.budgetOmitsAmounts = len(check.OtherCurrencies) > 0
}

func budgetMessage(month bill.Month, c report.BudgetCheck) string {
	message := fmt.Sprintf("%s: cost %s, forecast %s and budget %s %s", month, c.Actual.Decimal(), c.Forecast.Decimal(), c.Amount.Decimal(), c.Currency)
	if len(c.OtherCurrencies) > 0 {
		message += "; amounts in " + strings.Join(c.OtherCurrencies, ", ") + " are not counted"
	}
	if c.Incomplete {
		message += "; the forecast is incomplete, see kubectl finops bill --forecast"
	}
	return message
}

// reportBudget emits an event if the condition just written has a new reason. It is a
// warning even within the budget if amounts do not count, as with a mistyped currency.
func (p publisher) reportBudget(ctx context.Context, s *subscriptionState, c *metav1.Condition) {
	switch {
	case c == nil || s.observed.budget != nil && s.observed.budget.Reason == c.Reason:
	case c.Reason == v1alpha1.ReasonWithinBudget && !s.budgetOmitsAmounts:
		p.reporter.emit(ctx, s, execution.Normal(c.Reason, c.Message))
	default:
		p.reporter.emit(ctx, s, execution.Warning(c.Reason, c.Message))
	}
}
