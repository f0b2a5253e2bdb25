package chargerun_test

import (
	"context"
	"maps"
	"math"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// Explanations match and price each allocation in Go, so they share no code with the bill by workload.
func TestWorkloadsAgreeWithExplanations(t *testing.T) {
	db, _ := chargeRandomCluster(t, 1, nil)
	ctx, begin := t.Context(), at("2026-03-04T20:00:00Z")
	err := db.Read(ctx, store.Scope{}, func(s *store.Snapshot) error {
		sum := func(q report.Query, by ...bill.Key) map[string]bill.Sums {
			q.Period, q.By = bill.MonthOf(begin).Period(), by
			b, err := report.ReadGroupedBill(ctx, s, q)
			if err != nil {
				t.Fatal(err)
			}
			sums := map[string]bill.Sums{}
			for g := range b.Items.Groups() {
				key := g.Keys[by[0]]
				total := sums[key]
				if err := total.AddAll(g.Total); err != nil || g.Keys[bill.ByWorkload] == bill.UsageNotStored.Workload && len(g.Total) > 0 {
					t.Errorf("group %v: error %v", g, err)
				}
				if sums[key] = total; len(total) == 0 {
					delete(sums, key)
				}
			}
			return sums
		}
		billed := sum(report.Query{}, bill.BySubscription)
		if diff := cmp.Diff(billed, sum(report.Query{}, bill.BySubscription, bill.ByWorkload)); diff != "" {
			t.Errorf("-bill, +workloads:\n%s", diff)
		}
		var compared int
		for _, uid := range slices.Sorted(maps.Keys(billed))[:20] {
			got := sum(report.Query{Subscription: uid}, bill.ByUsageNamespace)
			for key, exact := range explainByNamespace(ctx, t, s, uid, begin) {
				namespace, currency, _ := strings.Cut(key, " ")
				// Each of 8 hours rounds 5 meters down, and each workload's share is rounded.
				want, _ := exact.Float64()
				if compared++; math.Abs(float64(got[namespace][currency])-want) > 100 {
					t.Errorf("%s, %s: got %d, want %.0f", uid, key, got[namespace][currency], want)
				}
			}
		}
		if compared < 20 {
			t.Errorf("only %d amounts were compared", compared)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// explainByNamespace returns the exact micros of 8 hours by "NAMESPACE CURRENCY".
func explainByNamespace(ctx context.Context, t *testing.T, s *store.Snapshot, uid string, begin time.Time) map[string]*big.Rat {
	t.Helper()
	var charges []audit.ExplainedCharge
	for h := begin; h.Before(begin.Add(8 * time.Hour)); h = h.Add(time.Hour) {
		x, err := audit.BuildExplanation(ctx, s.Tx, postgres.Scope{ClusterID: s.ClusterID, Aggregation: s.Aggregation},
			audit.ExplainRequest{Subscription: uid, Period: audit.Period{Granularity: charge.Hour, Start: h, End: h.Add(time.Hour)}})
		if err != nil {
			t.Fatal(err)
		}
		charges = append(charges, x.Charges...)
	}
	sums := map[string]*big.Rat{}
	for _, c := range charges {
		if c.Usage == nil {
			continue
		}
		for _, l := range c.Usage.Lines {
			key := l.Namespace + " " + l.Currency
			if sums[key] == nil {
				sums[key] = new(big.Rat)
			}
			sums[key].Add(sums[key], l.Amount)
		}
	}
	return sums
}
