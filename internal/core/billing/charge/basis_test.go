package charge

import (
	"math/big"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/testkit/reference"
)

// The lines that explain shows must add up to the reference's charge on every basis.
func TestLinesAgreeWithReference(t *testing.T) {
	r := rand.New(rand.NewPCG(*seed, 12))
	window := at("2027-06-01T10:00:00Z")
	book := &reference.PriceBook{Rates: map[string]int64{"cpuHour": 31001, "gpuHour": 950003, "ramGbHour": 4007}}
	books := PriceBooks{1: {ID: 1, Rates: pricing.ParsedRates{pricing.FieldCPUHour: 31001, pricing.FieldGPUHour: 950003, pricing.FieldRAMGbHour: 4007}}}
	optional := func(text string) *big.Rat {
		if text == "" {
			return nil
		}
		return rat(text)
	}
	for n := range 2000 {
		sub := reference.AddBases(r, reference.Subscription{
			Activated: window.Add(time.Duration(r.IntN(3600)-1800) * time.Second), Sources: []reference.Source{{Namespace: "app"}},
			Meters: []reference.Meter{{Name: reference.Meters[n%3]}},
		})
		meter := Meter{Name: pricing.Meter(sub.Meters[0].Name)}
		meter.Basis, _ = pricing.ParseBasis(meter.Name, sub.Meters[0].Basis)
		rows, sum := reference.AddRequests(r, reference.RandomRows(r, window, nil, 3)), new(big.Rat)
		for i := range rows {
			row := &rows[i]
			row.Namespace, row.PriceBook, row.CPUOverWindow = "app", book, n%2 == 0
			line, err := billOf(t, sub).Line(Measurement{
				Start: row.Start, End: row.End, BookID: 1, CPUOverWindow: row.CPUOverWindow,
				Cores: rat(row.CPU), GPUs: rat(row.GPU), Bytes: rat(row.RAM), PVByteHours: new(big.Rat), NetworkBytes: new(big.Rat),
				RequestedCores: optional(row.CPURequest), RequestedGPUs: optional(row.GPUCount), RequestedBytes: optional(row.RAMRequest),
			}, window, meter, books)
			if err != nil {
				t.Fatal(err)
			}
			sum.Add(sum, line.Amount)
		}
		want := new(big.Int)
		if amount := sub.Hour(window, rows)[string(meter.Name)]; amount != nil {
			want = amount
		}
		if got, err := money.Floor(sum); err != nil || int64(got) != want.Int64() {
			t.Fatalf("case %d, %+v of %+v: want %s, got %d and %v", n, meter, rows, want, got, err)
		}
	}
}
