package postgres_test

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

// leakSums are keyed by namespace, meter and reason.
type leakSums map[string]*big.Rat

func (sums leakSums) add(namespace, name, reason string, quantity *big.Rat) {
	key := namespace + " " + name + " " + reason
	if sums[key] == nil {
		sums[key] = new(big.Rat)
	}
	if sums[key].Add(sums[key], quantity).Sign() == 0 {
		delete(sums, key)
	}
}

// addRow judges each second of a row. used and requested are its quantities per second.
func (sums leakSums) addRow(row reference.Allocation, subscriptions []reference.Subscription, name string, used, requested *big.Rat) {
	type payers struct{ selecting, byUsage, byRequest int64 }
	seconds := map[payers]int64{}
	for at := row.Start; at.Before(row.End); at = at.Add(time.Second) {
		var p payers
		for _, s := range subscriptions {
			if at.Before(s.Activated) || !s.Deactivated.IsZero() && !at.Before(s.Deactivated) {
				continue
			}
			p.selecting++
			switch i := slices.IndexFunc(s.Meters, func(m reference.Meter) bool { return m.Name == name }); {
			case i < 0:
			case s.Meters[i].Basis == "Request", s.Meters[i].Basis == "Max" && requested.Cmp(used) > 0:
				p.byRequest++
			default:
				p.byUsage++
			}
		}
		seconds[p]++
	}
	var rated bool
	if row.PriceBook != nil {
		_, rated = row.PriceBook.Rates[name]
	}
	for p, n := range seconds {
		charged := slices.Concat(slices.Repeat([]*big.Rat{used}, int(p.byUsage)), slices.Repeat([]*big.Rat{requested}, int(p.byRequest)))
		slices.SortFunc(charged, func(a, b *big.Rat) int { return b.Cmp(a) })
		var reason string
		quantities := []*big.Rat{used}
		switch {
		case p.selecting == 0:
			reason = "NoSubscription"
		case len(charged) == 0:
			reason = "NoMeter"
		case charged[0].Sign() == 0:
			reason = "NoRequest"
		case !rated:
			reason, quantities = "NoRate", charged[:1]
		default:
			reason, quantities = "BilledTwice", charged[1:]
		}
		for _, q := range quantities {
			sums.add(row.Namespace, name, reason, new(big.Rat).Mul(q, big.NewRat(n, 1)))
		}
	}
}

// The totals must give the leaks of a second-by-second computation. Subscriptions overlap,
// start and end within rows, and have different meters and bases.
func TestLeaksMatchReference(t *testing.T) {
	db, r := pgtest.Database(t), rand.New(rand.NewPCG(3, 4))
	book := &reference.PriceBook{Rates: map[string]int64{"cpuHour": 31000, "pvGbHour": 100}}
	ids := map[*reference.PriceBook]int64{book: seedPriceBook(t, db.Pool, book)}
	rows := slices.DeleteFunc(reference.RandomRows(r, chargeHour, []*reference.PriceBook{book}, 200), func(a reference.Allocation) bool {
		return a.Namespace == "" || a.Namespace[0] == '_' || !a.Start.Before(a.End)
	})
	seedAllocations(t, db.Pool, chargeHour, rows, ids)
	requests := []string{"", "0", "4"}
	if _, err := db.Pool.Exec(t.Context(), "UPDATE provider_allocations SET cpu_core_request_avg = (ARRAY[NULL, 0, 4])[1 + substr(name, 5)::int % 3]"); err != nil {
		t.Fatal(err)
	}

	subscriptions, metered := make([]reference.Subscription, 30), make([]postgres.MeteredSubscription, 30)
	for i := range int32(30) {
		s := reference.RandomSubscription(r, chargeHour.Add(-time.Hour), 2)
		m := postgres.MeteredSubscription{
			VersionID: seedSources(t, db.Pool, s.Sources), Payer: i, FirstWindow: chargeHour, EndWindow: chargeHour.Add(time.Hour),
			Active: tick.ActivePeriod{ActivatedAt: s.Activated, DeactivatedAt: s.Deactivated},
		}
		for n := range s.Meters {
			if s.Meters[n].Name == "cpuHour" {
				s.Meters[n].Basis = []string{"", "Request", "Max"}[r.IntN(3)]
			}
			m.Meters = append(m.Meters, charge.Meter{Name: meter.Name(s.Meters[n].Name), Basis: pricing.Basis(s.Meters[n].Basis)})
		}
		subscriptions[i], metered[i] = s, m
	}

	want, got, reasons := leakSums{}, leakSums{}, map[charge.LeakReason]bool{}
	for i, row := range rows {
		selecting := slices.DeleteFunc(slices.Clone(subscriptions), func(s reference.Subscription) bool {
			return !slices.ContainsFunc(s.Sources, func(source reference.Source) bool { return source.Selects(row) })
		})
		per := func(text string, divisor int64) *big.Rat {
			return new(big.Rat).Quo(number(t, text), big.NewRat(divisor, 1))
		}
		requested := per(row.CPU, 3600)
		if text := requests[i%3]; text != "" {
			requested = per(text, 3600)
		}
		want.addRow(row, selecting, "cpuHour", per(row.CPU, 3600), requested)
		want.addRow(row, selecting, "pvGbHour", per(row.PVByteHours, (row.End.Unix()-row.Start.Unix())<<30), nil)
	}
	books, err := postgres.RecordedPriceBooks(t.Context(), db.Pool, billingCluster)
	if err != nil {
		t.Fatal(err)
	}
	q := postgres.UsageQuery{ClusterID: billingCluster, Aggregation: aggregation, First: chargeHour, End: chargeHour.Add(time.Hour), Inline: slices.Values(metered)}
	err = pgx.BeginFunc(t.Context(), db.Pool, func(tx pgx.Tx) error {
		return postgres.ReadNamespaceTotals(t.Context(), tx, q, func(total postgres.Usage) {
			for s := range total.Selections(func(payer int32) charge.Meters { return metered[payer].Meters }) {
				if leak, _, found := s.Leak(books); found && (s.Meter == meter.CPUHour || s.Meter == meter.PVGbHour) {
					got.add(total.Namespace, string(s.Meter), string(leak.Reason), leak.Quantity)
					reasons[leak.Reason] = true
				}
			}
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got, cmp.Transformer("text", func(q *big.Rat) string { return fmt.Sprint(q) })); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if len(reasons) != 5 {
		t.Errorf("the random input has only the reasons %v", reasons)
	}
}
