package chargerun

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// loadLastMonth computes status.lastMonth for subs. On error they keep the published
// value.
//
// A published total is reused unless it can have changed, because retention can drop the
// rows that it needs. It can if it is provisional, if it includes charges without a currency (which
// get one when the month's statements are issued), or if the Subscription has
// adjustments such as credits.
func (p publisher) loadLastMonth(ctx context.Context, subs []*subscriptionState) error {
	if p.scope.kind != scopeAll {
		return nil // These runs only finish deletions.
	}
	month := bill.MonthOf(p.pinned.Hour).Previous()
	period := month.String()

	var outdated []string
	for _, s := range subs {
		if s.calculator != nil && s.period.ActivatedAt.Before(month.End()) && !s.hasFinalTotal(month, period) {
			outdated = append(outdated, s.uid)
		}
	}
	rows, err := report.MonthTotals(ctx, p.db.pool, p.db.clusterID, month, outdated)
	if err != nil {
		return err
	}
	totals := map[string][]report.MonthTotal{}
	for _, row := range rows {
		totals[row.UID] = append(totals[row.UID], row)
	}
	for _, s := range subs {
		if s.calculator != nil && (len(totals[s.uid]) > 0 || !s.hasFinalTotal(month, period)) {
			s.lastMonth = newMonthTotal(period, totals[s.uid], s.hasOpenHours(p.pinned, month))
		}
	}
	return nil
}

// hasFinalTotal reports whether only an adjustment can change the published total.
func (s *subscriptionState) hasFinalTotal(month bill.Month, period string) bool {
	t := s.observed.lastMonth
	return t != nil && t.Period == period && !t.Provisional && t.TotalMicros[bill.UnknownCurrency] == 0 &&
		s.windows.Within(month.Start(), month.End()).Count() == 0
}

// hasNewTotal reports whether status.lastMonth justifies a write on its own. A final
// total of an earlier month does not: it names its period and stays true.
func (s *subscriptionState) hasNewTotal() bool {
	if s.lastMonth == nil {
		return s.observed.lastMonth != nil && s.observed.lastMonth.Provisional
	}
	return !equality.Semantic.DeepEqual(s.lastMonth, s.observed.lastMonth)
}

// hasOpenHours reports whether hours of the month may still be charged after this run.
func (s *subscriptionState) hasOpenHours(run charge.Run, month bill.Month) bool {
	if s.windows.First.IsZero() { // It failed before the run read its progress.
		return s.period.ActivatedAt.Before(month.End())
	}
	due := s.windows.Within(month.Start(), month.End())
	return due.Count() > 0 && (s.incomplete() || !s.calculator.Final(run, due.End.Add(-hour.Length)))
}

// newMonthTotal returns nil if there is nothing to bill, or if a sum does not fit the
// API's integers.
func newMonthTotal(period string, sums []report.MonthTotal, provisional bool) *v1alpha1.MonthTotal {
	if len(sums) == 0 && !provisional {
		return nil
	}
	t := &v1alpha1.MonthTotal{Period: period, Provisional: provisional, TotalMicros: map[string]int64{}}
	for _, sum := range sums {
		if sum.Micros == nil {
			return nil
		}
		if *sum.Micros != 0 {
			t.TotalMicros[sum.Currency] = *sum.Micros
		}
	}
	return t
}

// rejectsLastMonth reports whether a status write failed because the CRD is that of
// an earlier release. Unlike an update, server-side apply does not drop unknown fields.
func rejectsLastMonth(err error) bool {
	return err != nil && strings.Contains(err.Error(), ".status.lastMonth: field not declared in schema")
}
