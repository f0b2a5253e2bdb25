package chargerun

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

// reasonBudgetThreshold is the event for a month's cost that has reached a threshold.
const reasonBudgetThreshold = "BudgetThresholdReached"

// publishAccounts writes the totals, balances and budget state of the BillingAccounts that have
// changed. Without recorded accounts it sends no request, so it needs neither their CRD nor RBAC.
func (p publisher) publishAccounts(ctx context.Context) error {
	if p.scope.kind != scopeAll {
		return nil
	}
	month := bill.MonthOf(p.pinned.Hour)
	db := store.Store{Pool: p.db.pool, ClusterID: p.db.clusterID, Aggregation: p.db.aggregation}
	var summaries map[string]*report.AccountSummary
	err := db.Read(ctx, store.Scope{}, func(snapshot *store.Snapshot) (err error) {
		summaries, err = report.AccountSummaries(ctx, snapshot, month)
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot publish the totals of the BillingAccounts: %w", err)
	}
	if len(summaries) == 0 {
		return nil
	}
	if err := retryConflicts(func() error { return p.applyAccounts(ctx, month, summaries) }); err != nil {
		return fmt.Errorf("cannot publish the totals of the BillingAccounts: %w", err)
	}
	return nil
}

func (p publisher) applyAccounts(ctx context.Context, month bill.Month, summaries map[string]*report.AccountSummary) error {
	var accounts v1alpha1.BillingAccountList
	if err := p.listIfServed(ctx, &accounts); err != nil {
		return err
	}
	var group errgroup.Group
	group.SetLimit(maxConcurrentWrites)
	for i := range accounts.Items {
		a := &accounts.Items[i]
		summary := summaries[a.Status.RecordedUID]
		if summary == nil || summary.Account.Name != a.Name {
			continue
		}
		if status, events := accountStatus(a, summary, month, p.db.now); !equality.Semantic.DeepEqual(status, collectorFields(a.Status)) {
			group.Go(func() error {
				return p.applyClusterStatus(ctx, v1alpha1.BillingAccountGroupVersionKind, a, status, events)
			})
		}
	}
	return group.Wait()
}

// collectorFields returns the part of a status that the charge run owns.
func collectorFields(s v1alpha1.BillingAccountStatus) v1alpha1.BillingAccountStatus {
	s.RecordedUID = ""
	s.Conditions = slices.DeleteFunc(slices.Clone(s.Conditions), func(c metav1.Condition) bool { return c.Type != v1alpha1.TypeBudgetExceeded })
	return s
}

// accountStatus returns the status to apply, and an event for each newly reached threshold.
func accountStatus(a *v1alpha1.BillingAccount, s *report.AccountSummary, month bill.Month, now time.Time) (v1alpha1.BillingAccountStatus, []execution.Event) {
	previous := month.Previous()
	status := v1alpha1.BillingAccountStatus{MonthToDate: accountTotal(month, s.MonthToDate, true)}
	if len(s.LastMonth) > 0 {
		status.LastMonth = accountTotal(previous, s.LastMonth, !s.LastMonthClosed)
	}
	for _, c := range s.Credits {
		status.Credits = append(status.Credits, v1alpha1.CreditBalance{
			ID: c.ID, Currency: c.Currency, Drawn: c.Drawn.Decimal(), Estimated: c.Estimated.Decimal(), Expired: c.Expired.Decimal(), Balance: c.Balance.Decimal(),
		})
	}
	budget := a.Spec.Budget
	if budget == nil {
		return status, nil
	}

	var events []execution.Event
	status.BudgetAlerts = &v1alpha1.BudgetAlerts{Period: month.String()}
	switch known := a.Status.BudgetAlerts; {
	case known == nil:
	case known.Period == month.String():
		status.BudgetAlerts = known.DeepCopy()
	case known.Period == previous.String():
		// The previous month's last hours are charged after it ends, and can reach a threshold.
		events = addAlerts(known.DeepCopy(), budget, s.LastMonth)
	}
	events = append(events, addAlerts(status.BudgetAlerts, budget, s.BudgetCost)...)

	condition := accountBudget(budget, s, month)
	condition.ObservedGeneration = a.Generation
	status.Conditions = []metav1.Condition{*transitionOf(meta.FindStatusCondition(a.Status.Conditions, v1alpha1.TypeBudgetExceeded)).withTime(condition, now)}
	return status, events
}

func accountTotal(month bill.Month, sums bill.Sums, provisional bool) *v1alpha1.AccountTotal {
	return &v1alpha1.AccountTotal{Period: month.String(), Total: decimalSums(sums), Provisional: provisional}
}

// compareToBudget compares the sum in the budget's currency with a percentage of the budget.
func compareToBudget(sums bill.Sums, b *v1alpha1.AccountBudget, percent int32) int {
	amount, _ := decimal.Parse(string(b.Amount)) // The CRD has validated it.
	cost := decimal.FromMicros(int64(sums[string(b.Currency)]))
	return cost.Mul(decimal.FromInt(100)).Cmp(amount.Mul(decimal.FromInt(int64(percent))))
}

// addAlerts adds the thresholds that sums have newly reached, and returns their events.
func addAlerts(alerts *v1alpha1.BudgetAlerts, b *v1alpha1.AccountBudget, sums bill.Sums) []execution.Event {
	thresholds := slices.Sorted(slices.Values(b.Thresholds))
	if len(thresholds) == 0 {
		thresholds = []int32{100}
	}
	var events []execution.Event
	for _, percent := range thresholds {
		if compareToBudget(sums, b, percent) >= 0 && !slices.Contains(alerts.Thresholds, percent) {
			alerts.Thresholds = append(alerts.Thresholds, percent)
			events = append(events, execution.Warning(reasonBudgetThreshold, fmt.Sprintf("%s: the cost of %s has reached %d%% of the budget of %s %s",
				alerts.Period, sums[string(b.Currency)].Decimal(), percent, b.Amount, b.Currency)))
		}
	}
	return events
}

func accountBudget(b *v1alpha1.AccountBudget, s *report.AccountSummary, month bill.Month) metav1.Condition {
	reason := v1alpha1.ReasonWithinBudget
	currency := string(b.Currency)
	forecast := ""
	if compareToBudget(s.BudgetCost, b, 100) > 0 {
		reason = v1alpha1.ReasonActualExceeded
	} else if compareToBudget(s.Forecast, b, 100) > 0 {
		reason = v1alpha1.ReasonForecastExceeded
	}
	if s.Forecast != nil {
		forecast = s.Forecast[currency].Decimal()
	}
	message := fmt.Sprintf("%s: cost %s, forecast %s and budget %s %s", month, s.BudgetCost[currency].Decimal(), cmp.Or(forecast, "unknown"), b.Amount, currency)
	if others := slices.DeleteFunc(slices.Sorted(maps.Keys(s.BudgetCost)), func(c string) bool { return c == currency }); len(others) > 0 {
		message += "; amounts in " + strings.Join(others, ", ") + " are not counted"
	}
	return v1alpha1.BudgetChecked(reason, message)
}
