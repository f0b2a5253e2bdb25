package chargerun_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/billing/whatif"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

// chargeRandomCluster charges the same random Subscriptions and usage on every call,
// for 30 hours across midnight. termsSeed selects the Offerings. If book is not nil, it
// prices all usage; otherwise three PriceBooks in two currencies do.
func chargeRandomCluster(t *testing.T, termsSeed uint64, book *reference.PriceBook) (*store.Store, map[string]v1alpha1.Pricing) {
	const hours, size = 30, 80
	r, terms := rand.New(rand.NewPCG(31, 32)), rand.New(rand.NewPCG(termsSeed, 33))
	s := &scenario{T: t, db: pgtest.Database(t), cluster: "synthetic"}
	begin := at("2026-03-04T20:00:00Z")
	books := []*reference.PriceBook{reference.RandomPriceBook(r), reference.RandomPriceBook(r), reference.RandomPriceBook(r)}
	ids := map[*reference.PriceBook]int64{books[0]: s.storeReferenceRates(books[0]), books[1]: s.storeReferenceRates(books[1]), books[2]: s.storeRates("USD", 33333)}
	for h := range 8 {
		window := begin.Add(time.Duration(h) * time.Hour)
		s.storeReferenceRows(window, reference.AddRequests(r, reference.RandomRows(r, window, books, 2+h*8)), ids, true)
		// The hours alternate between the rules of earlier releases and the current ones.
		rules := collection.Rules{CPUOverWindow: h%4 == 1, Matching: collection.NameMatching(h % 2)}
		record := postgres.HourRecord{Hour: window, State: collection.Final, Rules: &rules}
		s.must(postgres.RecordHour(t.Context(), s.db.Pool, postgres.Scope{ClusterID: s.cluster, Aggregation: aggregation}, record, window))
	}
	s.exec(`INSERT INTO idle_hours (cluster_id, hour, updated_at, meter, amount_micros, rate_micros, currency)
		SELECT cluster_id, hour, updated_at, meter, 7654321 * length(meter), 31000, 'EUR' FROM allocation_hours, unnest('{cpuHour,gpuHour,ramGbHour}'::text[]) AS meter`)
	if book != nil {
		s.exec("UPDATE provider_allocations SET pricebook_id = $1, currency = 'EUR'", s.storeReferenceRates(book))
	}

	objects, offerings := make([]v1alpha1.Subscription, size), map[string]v1alpha1.Pricing{}
	api := &syntheticAPI{size: size, generate: func(n int) v1alpha1.Subscription { return objects[n] }}
	for n := range objects {
		name, sub, spec := fmt.Sprint("offering-", n), reference.RandomSubscription(r, begin, 6), specOf(reference.AddBases(terms, reference.RandomSubscription(terms, begin, 6)))
		if fee := spec.Pricing.SubscriptionFee; fee != nil {
			fee.Currency = "CHF"
		}
		spec.Pricing.ShareIdle = new(terms.IntN(2) == 0)
		api.addOffering(name, spec)
		offerings["catalogue/"+name], objects[n] = spec.Pricing, syntheticSubscription(n, name, sub.Activated)
		if !sub.Deactivated.IsZero() {
			objects[n].Status.DeactivatedAt = new(metav1.NewTime(sub.Deactivated))
		}
		for _, source := range sub.Sources {
			objects[n].Spec.UsageSources = append(objects[n].Spec.UsageSources, v1alpha1.UsageSource{ResourceType: source.Kind, Name: source.Name, Namespace: source.Namespace})
		}
	}
	s.must(s.runOn(api.client(), syntheticSettings(s.db.DSN), begin.Add(hours*time.Hour)))
	return &store.Store{Pool: s.db.Pool, ClusterID: s.cluster, Aggregation: aggregation}, offerings
}

// A what-if must predict, to the micro, the bill of a charge run at the proposed
// prices, with the idle shares of its close. The two share neither their SQL nor their
// summation.
func TestWhatIfPredictsChargeRun(t *testing.T) {
	charged, _ := chargeRandomCluster(t, 1, nil)
	month := bill.MonthOf(at("2026-03-04T00:00:00Z"))
	keys := []bill.Key{bill.BySubscription, bill.ByMeter, bill.ByDay}
	after := func(d bill.Diff) map[string]bill.Sums {
		sums := map[string]bill.Sums{}
		for _, item := range d.Items {
			// What-if also predicts closing fees that fall due after the run.
			if len(item.After) > 0 && item.Keys[bill.ByDay] < "2026-03-06" {
				sums[fmt.Sprint(item.Keys)] = item.After
			}
		}
		return sums
	}
	book := &reference.PriceBook{Rates: map[string]int64{"cpuHour": 25001, "gpuHour": 1999999, "ramGbHour": 4003, "pvGbHour": 137, "networkGb": 90007}}
	for name, tc := range map[string]struct {
		termsSeed uint64
		book      *reference.PriceBook
	}{"Unchanged": {1, nil}, "PriceBook": {1, book}, "Offerings": {2, nil}, "Both": {3, book}} {
		t.Run(name, func(t *testing.T) {
			actual, offerings := chargeRandomCluster(t, tc.termsSeed, tc.book)
			prices := whatif.Prices{Offerings: offerings}
			if tc.book != nil {
				prices.PriceBook = &pricing.Prices{Currency: "EUR", Rates: pricing.ParsedRates{}}
				for name, rate := range tc.book.Rates {
					field, _ := pricing.FieldOf(meter.Name(name))
					prices.PriceBook.Rates[field] = money.Micros(rate)
				}
			}
			closed, err := statements.Close(t.Context(), actual, statements.CloseRequest{Month: month, Now: month.End(), Allow: statements.Waivable})
			if err != nil || closed.Idle == nil || closed.Idle.Meters[0].Shared == 0 {
				t.Fatalf("error %v, idle cost %+v", err, closed.Idle)
			}
			var want bill.Diff
			var got whatif.Result
			err = errors.Join(actual.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) (err error) {
				want, err = report.Compare(month.Period(), month.Period(), func(p bill.Period) (report.GroupedBill, error) {
					return report.ReadGroupedBill(t.Context(), s, report.Query{Period: p, By: keys})
				})
				return err
			}), charged.Read(t.Context(), store.Scope{}, func(s *store.Snapshot) (err error) {
				got, err = whatif.Compute(t.Context(), s, whatif.Request{Period: month.Period(), Prices: prices, By: keys})
				return err
			}))
			got.Warnings = slices.DeleteFunc(got.Warnings, func(w string) bool { return !strings.Contains(w, "not reproduce") }) // Random prices draw the others.
			if err != nil || len(got.Warnings) > 0 || len(after(want)) < 100 || (len(got.Delta) == 0) != (name == "Unchanged") {
				t.Fatalf("error %v, warnings %q, %d groups, delta %v", err, got.Warnings, len(after(want)), got.Delta)
			}
			if diff := cmp.Diff(after(want), after(got.Diff)); diff != "" {
				t.Errorf("-charged, +predicted:\n%s", diff)
			}
		})
	}
}
