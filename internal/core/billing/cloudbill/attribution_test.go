package cloudbill_test

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/cloudbill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
)

var january = bill.MonthNamed("2027-01")

func day(n int) bill.Period {
	return bill.Period{From: january.Start().AddDate(0, 0, n-1), To: january.Start().AddDate(0, 0, n)}
}

func attribute(t *testing.T, deliveries []cloudbill.Delivery, versions ...cloudbill.Version) cloudbill.Record {
	t.Helper()
	r, err := cloudbill.Attribute(january, deliveries, versions, "EUR")
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestCostsBelowAMicroAreAddedBeforeRounding(t *testing.T) {
	d := cloudbill.Delivery{Rates: map[string]decimal.Decimal{"USD": decimal.FromBig(big.NewInt(92), -2)}}
	for n := 1; n <= 30; n++ {
		d.Costs = append(d.Costs, cloudbill.Cost{Period: day(n), Namespace: "a", Service: "S3", Currency: "USD", Amount: decimal.FromBig(big.NewInt(4), -7)})
	}
	r := attribute(t, []cloudbill.Delivery{d}, cloudbill.Version{UID: "u", ActivatedAt: january.Start(), Namespaces: []string{"a"}, FactorMilli: 1100})
	// 12 micros × 0.92 are 11.04, and 12.144 with the markup.
	if len(r.Items) != 1 || r.Items[0].Cost != 11 || r.Items[0].Amount != 12 {
		t.Errorf("got %+v", r.Items)
	}
}

func TestAChangeOfUsageSourcesAppliesFromItsDay(t *testing.T) {
	first := cloudbill.Version{UID: "u", ID: 1, ValidFrom: day(3).From, ActivatedAt: january.Start(), Namespaces: []string{"a"}, FactorMilli: 1000}
	second := first
	second.ID = 2
	second.ValidFrom = day(10).From
	second.Namespaces = []string{"b"}
	var d cloudbill.Delivery
	for _, namespace := range []string{"a", "b"} {
		for _, n := range []int{1, 20} {
			d.Costs = append(d.Costs, cloudbill.Cost{Period: day(n), Namespace: namespace, Currency: "EUR", Amount: decimal.FromMicros(int64(n))})
		}
	}
	var got []string
	for _, item := range attribute(t, []cloudbill.Delivery{d}, first, second).Items {
		got = append(got, fmt.Sprint(item.Fate, " ", item.Namespace, " ", item.Amount))
	}
	if want := "[billed a 1 billed b 20 unclaimed a 20 unclaimed b 1]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestEveryRowHasOneFate(t *testing.T) {
	namespaces := []string{"", "a", "b", "c"}
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		var versions []cloudbill.Version
		for i := range random.IntN(5) {
			v := cloudbill.Version{UID: fmt.Sprint(i), ActivatedAt: day(random.IntN(31)).From, Namespaces: namespaces[1+random.IntN(3):], FactorMilli: 1250}
			if random.IntN(2) == 0 {
				v.EndedAt = v.ActivatedAt.AddDate(0, 0, random.IntN(10))
			}
			versions = append(versions, v)
		}
		deliveries := make([]cloudbill.Delivery, 2)
		var rows int64
		want := bill.Sums{}
		for range 100 {
			micros := random.Int64N(2000) - 500
			c := cloudbill.Cost{
				Period: day(1 + random.IntN(31)), Namespace: namespaces[random.IntN(4)], Service: fmt.Sprint(random.IntN(3)),
				Currency: []string{"EUR", "USD"}[random.IntN(2)], Excluded: random.IntN(5) == 0, Rows: 1 + random.Int64N(9), Amount: decimal.FromMicros(micros),
			}
			d := &deliveries[random.IntN(2)]
			d.Costs = append(d.Costs, c)
			rows += c.Rows
			want[c.Currency] += bill.Micros(micros)
		}
		for _, item := range attribute(t, deliveries, versions...).Items {
			rows -= item.Rows
			want[item.Currency] -= item.Cost
		}
		if rows != 0 || want["EUR"] != 0 || want["USD"] != 0 {
			t.Fatalf("seed %d: %d rows and %v are left", seed, rows, want)
		}
	}
}
