package fleet

import (
	"context"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// monthsOf returns the months from that of the first period to that of the last.
func monthsOf(first bill.Period, others ...bill.Period) contract.Months {
	m := contract.Months{From: bill.MonthOf(first.From), Until: bill.MonthOf(first.To.Add(-time.Nanosecond))}
	for _, p := range others {
		m.From = min(m.From, monthsOf(p).From)
		m.Until = max(m.Until, monthsOf(p).Until)
	}
	return m
}

// warnOfRepetitions warns of each commitment that several selected clusters apply within the
// months. A report on some namespaces is not about accounts, and gets no warning.
func (s session) warnOfRepetitions(ctx context.Context, within contract.Months, warn func(string)) error {
	if warn == nil || len(s.clusters) < 2 || !s.scope.All() {
		return nil
	}
	var all []contract.Holding
	err := s.each(ctx, func(c Cluster, snapshot *store.Snapshot) error {
		holdings, err := snapshot.Holdings(ctx, c.Name)
		if err != nil {
			return err
		}
		all = append(all, holdings...)
		return nil
	})
	if err != nil {
		return err
	}
	for _, r := range contract.Repetitions(all, within) {
		if s.account == "" || s.account == r.Account {
			warn(r.String() + "; if it was agreed once, divide it among them")
		}
	}
	return nil
}
