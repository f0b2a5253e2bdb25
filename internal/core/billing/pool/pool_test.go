package pool_test

import (
	"fmt"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/pool"
)

func randomPool(random *rand.Rand) pool.Pool {
	p := pool.Pool{Total: bill.Sums{"EUR": bill.Micros(random.Int64N(2e15) - 1e15), "USD": bill.Micros(random.Int64N(5) + 1)}}
	for i := range 1 + random.IntN(30) {
		r := pool.Recipient{Namespace: fmt.Sprint("ns-", i)}
		for j := range 1 + random.IntN(4) {
			weight := decimal.FromBig(big.NewInt(1+random.Int64N(1e12)), -random.Int32N(13))
			r.Weight = r.Weight.Add(weight)
			r.Payers = append(r.Payers, pool.Payer{UID: fmt.Sprint(r.Namespace, "/", j), VersionID: int64(i), Weight: weight})
		}
		p.Recipients = append(p.Recipients, r)
	}
	return p
}

func TestSharesAddUpToThePoolAndAreWithinAMicro(t *testing.T) {
	for seed := range uint64(300) {
		p := randomPool(rand.New(rand.NewPCG(seed, 0)))
		totals := bill.Sums{}
		euros := make([]int64, len(p.Recipients))
		for _, share := range p.Shares() {
			totals[share.Currency] += bill.Micros(share.Amount)
			if share.Currency == "EUR" {
				euros[share.VersionID] += int64(share.Amount)
			}
		}
		if fmt.Sprint(totals) != fmt.Sprint(p.Total) {
			t.Fatalf("seed %d: the shares add up to %v, want %v", seed, totals, p.Total)
		}
		all := new(big.Rat)
		for _, r := range p.Recipients {
			all.Add(all, r.Weight.Rat())
		}
		for i, r := range p.Recipients {
			miss := new(big.Rat).Mul(big.NewRat(int64(p.Total["EUR"]), 1), r.Weight.Rat())
			miss.Sub(miss.Quo(miss, all), big.NewRat(euros[i], 1))
			if miss.Abs(miss).Cmp(big.NewRat(1, 1)) >= 0 {
				t.Fatalf("seed %d: the share of %s is off by %s micros", seed, r.Namespace, miss.FloatString(3))
			}
		}
	}
}

func TestUsageIsExtendedToTheEndOfTheMonth(t *testing.T) {
	month := bill.MonthNamed("2027-04")
	var p pool.Pool
	covered := bill.Period{From: month.Start().AddDate(0, 0, 10), To: month.Start().AddDate(0, 0, 15)}
	if err := p.SetUsage(bill.Sums{"EUR": 50}, covered, month); err != nil {
		t.Fatal(err)
	}
	if p.Total["EUR"] != 50 || p.Expected["EUR"] != 200 {
		t.Errorf("got %v and expects %v, want 50 for five days and 200 for twenty", p.Total, p.Expected)
	}
}
