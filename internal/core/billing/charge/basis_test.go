package charge

import (
	"cmp"
	"math/big"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

// The lines that explain shows must add up to the reference's charge on every basis.
func TestLinesAgreeWithReference(t *testing.T) {
	r := rand.New(rand.NewPCG(*seed, 12))
	window := at("2027-06-01T10:00:00Z")
	book := &reference.PriceBook{Rates: map[string]int64{"cpuHour": 31001, "gpuHour": 950003, "ramGbHour": 4007}}
	books := PriceBooks{1: {ID: 1, Rates: Rates{meter.CPUHour: 31001, meter.GPUHour: 950003, meter.RAMGbHour: 4007}}}
	for n := range 2000 {
		sub := reference.AddBases(r, reference.Subscription{
			Activated: window.Add(time.Duration(r.IntN(3600)-1800) * time.Second), Sources: []reference.Source{{Namespace: "app"}},
			Meters: []reference.Meter{{Name: reference.Meters[n%3]}},
		})
		m := Meter{Name: meter.Name(sub.Meters[0].Name)}
		m.Basis, _ = pricing.ParseBasis(m.Name, sub.Meters[0].Basis)
		rows, sum := reference.AddRequests(r, reference.RandomRows(r, window, nil, 3)), new(big.Rat)
		for i := range rows {
			row := &rows[i]
			row.Namespace, row.PriceBook, row.CPUOverWindow = "app", book, n%2 == 0
			line, err := billOf(t, sub).Line(&Allocation{
				Start: row.Start, End: row.End, BookID: 1, OverWindow: row.CPUOverWindow,
				Readings: []Reading{
					reading(meter.CPUHour, row.CPU, row.CPURequest), reading(meter.GPUHour, row.GPU, row.GPUCount), reading(meter.RAMGbHour, row.RAM, row.RAMRequest),
				},
			}, window, m, books)
			if err != nil {
				t.Fatal(err)
			}
			sum.Add(sum, line.Amount)
		}
		want := new(big.Int)
		if amount := sub.Hour(window, rows)[string(m.Name)]; amount != nil {
			want = amount
		}
		if got, err := money.Floor(sum); err != nil || int64(got) != want.Int64() {
			t.Fatalf("case %d, %+v of %+v: want %s, got %d and %v", n, m, rows, want, got, err)
		}
	}
}

// reading parses plain decimals. An empty request was not recorded.
func reading(name meter.Name, used, requested string) Reading {
	r := Reading{Meter: new(meter.Lookup(name)), HasRequest: requested != ""}
	for into, text := range map[*Scaled]string{&r.Used: used, &r.Requested: cmp.Or(requested, "0")} {
		whole, fraction, _ := strings.Cut(text, ".")
		if _, ok := into.Int.SetString(whole+fraction, 10); !ok {
			panic(text)
		}
		into.Digits = len(fraction)
	}
	return r
}
