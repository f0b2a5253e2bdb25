package charge

import (
	"flag"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

var (
	// Raise caseCount before a release:
	//
	//	go test ./internal/core/billing/charge -run Reference -lives 100000
	caseCount = flag.Int("lives", 20_000, "number of random Subscriptions")

	seed = flag.Uint64("seed", 7, "random seed")
)

// randomHour returns an hour in an 18-month range that contains a leap day.
func randomHour(r *rand.Rand) time.Time {
	begin, end := at("2027-06-01T00:00:00Z"), at("2028-12-01T00:00:00Z")
	return begin.Add(time.Duration(r.IntN(int(end.Sub(begin)/time.Hour))) * time.Hour)
}

// billOf converts a reference Subscription to a Calculator.
func billOf(t *testing.T, s reference.Subscription) Calculator {
	t.Helper()
	var f *tick.Terms
	if s.Fee != nil {
		f = fee(tick.Alignment(s.Fee.Alignment), s.Fee.Period, money.Micros(s.Fee.Price))
	}
	meters := make([]Meter, 0, len(s.Meters))
	for _, m := range s.Meters {
		meters = append(meters, Meter{Name: meter.Name(m.Name), Margin: money.Margin{AbsoluteMicros: m.Absolute, FactorMilli: m.Factor}})
	}
	terms, err := NewTerms(f, meters)
	if err != nil {
		t.Fatal(err)
	}
	hasSources := false
	for _, src := range s.Sources {
		hasSources = hasSources || !Source(src).Ignored()
	}
	return NewCalculator(terms, tick.ActivePeriod{ActivatedAt: s.Activated, DeactivatedAt: s.Deactivated}, hasSources)
}

// sumUsage returns the billable usage of the allocations that s selects.
func sumUsage(s reference.Subscription, rows []reference.Allocation, ids map[*reference.PriceBook]int64) []Usage {
	var all []Usage
	sources := make([]Source, 0, len(s.Sources))
	for _, src := range s.Sources {
		sources = append(sources, Source(src))
	}
	for _, row := range rows {
		w := Workload{Namespace: row.Namespace, Controller: row.Controller, ControllerKind: row.Kind, Pod: row.Pod}
		if row.PriceBook == nil || !w.SelectedBy(sources) {
			continue
		}
		from, to := max(row.Start.Unix(), s.Activated.Unix()), row.End.Unix()
		if !s.Deactivated.IsZero() {
			to = min(to, s.Deactivated.Unix())
		}
		if to <= from {
			continue
		}
		span, seconds := to-from, row.End.Unix()-row.Start.Unix()
		sent := new(big.Rat).Add(rat(row.Sent), rat(row.Received))
		all = append(all, used(ids[row.PriceBook], span, seconds, map[meter.Name]string{
			meter.CPUHour: row.CPU, meter.GPUHour: row.GPU, meter.RAMGbHour: row.RAM, meter.PVGbHour: row.PVByteHours, meter.NetworkGb: sent.String(),
		})...)
	}
	return all
}

// TestAgreesWithReference bills random Subscriptions and compares every row with
// package reference, an independent implementation of the billing rules.
func TestAgreesWithReference(t *testing.T) {
	t.Logf("%d Subscriptions, seed %d", *caseCount, *seed)
	r := rand.New(rand.NewPCG(*seed, 8))
	usageRows, feeTicks := 0, 0
	for n := range *caseCount {
		begin := randomHour(r)
		sub := reference.RandomSubscription(r, begin, 4)
		bill := billOf(t, sub)
		now := run(begin.Add(12 * time.Hour).Format(time.RFC3339))

		refBooks := []*reference.PriceBook{reference.RandomPriceBook(r), reference.RandomPriceBook(r)}
		ids, books := map[*reference.PriceBook]int64{}, PriceBooks{}
		for i, b := range refBooks {
			id := int64(i) + 1
			ids[b], books[id] = id, PriceBook{ID: id, Currency: "EUR", Rates: Rates{}}
			for m, rate := range b.Rates {
				books[id].Rates[meter.Name(m)] = money.Micros(rate)
			}
		}

		bill.Windows(now, time.Time{}).Each(func(window time.Time) bool {
			rows := reference.RandomRows(r, window, refBooks, r.IntN(4))
			got, err := bill.ClosedRows(now, window, sumUsage(sub, rows, ids), books, "")
			if err != nil {
				t.Fatal(err)
			}
			want := sub.Hour(window, rows)
			if len(got) != len(want) {
				t.Fatalf("case %d, hour %s: want %v, got %+v", n, window, want, got)
			}
			for _, row := range got {
				if w := want[string(row.Source)]; w == nil || w.Cmp(big.NewInt(int64(row.Amount))) != 0 {
					t.Fatalf("seed %d, case %d %+v, hour %s, %s: want %s, got %d", *seed, n, sub, window, row.Source, w, row.Amount)
				}
				if row.Source != meter.Subscription {
					usageRows++
				} else if row.Amount > 0 {
					feeTicks++
				}
			}
			return true
		})
	}
	if usageRows < *caseCount/2 || feeTicks < *caseCount/2 {
		t.Errorf("too few samples: %d usage rows and %d non-zero fee rows", usageRows, feeTicks)
	}
}

// TestLongActivePeriodsAgreeWithReference samples hourly fees up to 18 months
// after the activation, half of them at a month boundary.
func TestLongActivePeriodsAgreeWithReference(t *testing.T) {
	r := rand.New(rand.NewPCG(*seed, 11))
	ticks := 0
	for n := range *caseCount / 20 {
		sub := reference.RandomSubscription(r, randomHour(r), 18*30*24)
		if sub.Fee == nil {
			continue
		}
		bill := billOf(t, sub)
		until := sub.Activated.AddDate(1, 6, 0)
		for range 8 {
			window := sub.Activated.Truncate(time.Hour).Add(time.Duration(r.IntN(18*30*24)) * time.Hour)
			if r.IntN(2) == 0 { // A month boundary is charged in the hour before it.
				window = time.Date(window.Year(), window.Month()+1, 1, 0, 0, 0, 0, time.UTC).Add(-time.Hour)
			}
			if window.After(until) {
				continue
			}
			got, err := bill.ClosedRows(Run{Hour: window.Add(time.Hour)}, window, nil, nil, "")
			if err != nil {
				t.Fatal(err)
			}
			want := sub.Between(window, window.Add(time.Hour))
			if want.Cmp(big.NewInt(int64(got[0].Amount))) != 0 {
				t.Fatalf("seed %d, case %d %+v of %+v, hour %s: want %s, got %d", *seed, n, sub.Fee, sub, window, want, got[0].Amount)
			}
			if got[0].Amount > 0 {
				ticks++
			}
		}
	}
	if ticks < *caseCount/50 {
		t.Errorf("too few samples: %d hours with a fee", ticks)
	}
}

// TestTotalFeeAgreesWithReference checks that the hourly rows and those written at
// deletion (the close-out) add up to the reference's total fee, regardless of when
// the finalizer is removed.
func TestTotalFeeAgreesWithReference(t *testing.T) {
	r := rand.New(rand.NewPCG(9, 10))
	for n := range *caseCount / 10 {
		begin := randomHour(r)
		sub := reference.RandomSubscription(r, begin, 40)
		if sub.Fee == nil || sub.Deactivated.IsZero() {
			continue
		}
		bill := billOf(t, sub)
		ended := sub.Deactivated.Truncate(time.Hour)
		now := Run{Hour: ended.Add(time.Duration(1+r.IntN(60)) * time.Hour)}
		now.FinalBefore = ended.Add(time.Duration(1+r.IntN(60)) * time.Hour)
		if now.FinalBefore.After(now.Hour) {
			now.FinalBefore = now.Hour
		}
		input := FinalizerInput{Run: now, ActivePeriod: tick.ActivePeriod{ActivatedAt: sub.Activated, DeactivatedAt: sub.Deactivated}, Calculator: &bill}
		if blocker := FinalizerGates.Check(input); blocker != (Blocker{}) {
			t.Fatalf("case %d: %+v", n, blocker)
		}

		final := map[time.Time]money.Micros{}
		keep := func(rows []Row, err error) {
			if err != nil {
				t.Fatal(err)
			}
			for _, row := range rows {
				if row.Finalized {
					final[row.Window] = row.Amount
				}
			}
		}
		bill.Windows(now, time.Time{}).Each(func(window time.Time) bool {
			rows, err := bill.ClosedRows(now, window, nil, nil, "")
			keep(rows, err)
			return true
		})
		keep(bill.CloseOut(now, ""))

		amounts := make([]money.Micros, 0, len(final))
		for _, amount := range final {
			amounts = append(amounts, amount)
		}
		got, err := money.Sum(amounts...)
		if err != nil {
			t.Fatal(err)
		}
		want := sub.Between(sub.Activated, sub.Deactivated.AddDate(10, 0, 0))
		if want.Cmp(big.NewInt(int64(got))) != 0 {
			t.Fatalf("case %d %+v %s of %+v, run %+v: want %s, got %d", n, sub.Fee, strings.Join([]string{sub.Activated.String(), sub.Deactivated.String()}, " to "), sub, now, want, got)
		}
	}
}
