package charge

import (
	"fmt"
	"math/big"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// TestClaims merges the totals of two hours. Of 7,200 core-seconds (2 core-hours),
// 1,800 + 900 belong to no Subscription (unclaimed, 3/4) and 900 have no PriceBook
// (unrated, 1/4). The GiB of network traffic is unrated because PriceBook 7 only
// prices CPU.
func TestClaims(t *testing.T) {
	books := PriceBooks{7: {ID: 7, Rates: Rates{meter.CPUHour: 31000}}}
	add := func(c Claims, book, coreSeconds, networkBytes int64, claimed bool) {
		for _, u := range used(book, 1, 1, map[meter.Name]string{meter.CPUHour: fmt.Sprint(coreSeconds), meter.NetworkGb: fmt.Sprint(networkBytes)}) {
			c.Add(Selection{Usage: u}, claimed, books)
		}
	}
	first, second := Claims{}, Claims{}
	add(first, 7, 3600, 1<<30, true)
	add(first, 7, 1800, 0, false)
	add(second, 0, 900, 0, true) // No PriceBook.
	add(second, 0, 900, 0, false)
	sum := Claims{}
	sum.Merge(first)
	sum.Merge(second)

	got := map[meter.Name][3]string{}
	for m, c := range sum {
		if c.Measured.Sign() > 0 {
			got[m] = [3]string{c.Measured.RatString(), c.Unclaimed.RatString(), c.Unrated.RatString()}
		}
	}
	want := map[meter.Name][3]string{
		meter.CPUHour:   {"2", "3/4", "1/4"},
		meter.NetworkGb: {"1", "0", "1"},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("measured, unclaimed, unrated: -want, +got:\n%s", diff)
	}
	if len(sum) != 5 {
		t.Errorf("got %d meters, want 5 including the unused ones", len(sum))
	}
	if first[meter.CPUHour].Measured.Cmp(big.NewRat(3, 2)) != 0 {
		t.Error("Merge() modified its argument")
	}
}
