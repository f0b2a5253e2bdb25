package report

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

func TestAComparisonNamesEveryDroppedMonth(t *testing.T) {
	quarter := func(first string) bill.Period {
		month := bill.MonthNamed(first)
		return bill.Period{From: month.Start(), To: month.Next().Next().End()}
	}
	c := Comparison{Before: quarter("2026-01"), After: quarter("2026-04"), By: []bill.Key{bill.ByMonth}}
	_, err := c.Diff(func(q Query) (GroupedBill, error) {
		first := q.Period.Month()
		return GroupedBill{Summary: Summary{Months: Months{{Month: first, Coverage: Dropped}, {Month: first.Next(), Coverage: Dropped}}}}, nil
	})
	refusal, refused := errors.AsType[*bill.RefusalError](err)
	if !refused {
		t.Fatalf("got the error %v, want a refusal", err)
	}
	got := make([]string, len(refusal.Blockers))
	for i, b := range refusal.Blockers {
		got[i] = b.Subject
	}
	if diff := cmp.Diff([]string{"2026-01", "2026-02", "2026-04", "2026-05"}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
