package focus

import (
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// All amounts concern January, have a discount of 10%, and are exported with February.
func TestApplyDiscounts(t *testing.T) {
	january := time.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)
	web, acme := &Subscription{UID: "u1"}, &Account{UID: "a1", Name: "acme"}
	entry := func(amount money.Micros) Entry {
		return Entry{Subscription: web, Account: acme, Start: january, Meter: "cpuHour", Currency: "EUR", Amount: amount}
	}
	charges := func(amounts ...money.Micros) (all []Charge) {
		for _, amount := range amounts {
			all = append(all, Charge{Entry: entry(amount), UnitPrice: amount, Quantity: big.NewInt(1e12)})
		}
		return all
	}
	booked := func(id, kind string, amount money.Micros) Adjustment {
		return Adjustment{Entry: entry(amount), ID: id, Kind: bill.Kind(kind)}
	}
	cases := map[string]struct {
		entries Entries
		want    []string // Category, list price, contracted price, unit and billed cost.
	}{
		// The running totals 15, 40 and 55 give -2, -4 and -6, and the largest row gets the other micro.
		"Rounding": {Entries{Charges: charges(15, 25, 15), Adjustments: []Adjustment{booked("c", "discount", -5)}}, []string{
			"Usage|0.000150|0.000135|10 Core-Hours|0.000013", "Usage|0.000250|0.000225|10 Core-Hours|0.000024", "Usage|0.000150|0.000135|10 Core-Hours|0.000013",
		}},
		"AllIncluded": {Entries{Charges: charges(80e6), Adjustments: []Adjustment{booked("c", "terms", -80e6)}}, []string{
			"Usage|80.000000|72.000000|Core-Hours|72.000000", "Credit||||-72.000000",
		}},
		"EveryKindButCredits": {Entries{Adjustments: []Adjustment{
			booked("a", "correction", 10e6), booked("b", "credit", -7e6), booked("i", "idle", 20e6), booked("r", "rerate", -100e6),
			booked("r", "discount", 10e6), booked("c", "discount", -3e6),
		}}, []string{"Usage||||9.000000", "Credit||||-7.000000", "Usage||||18.000000", "Usage||||-90.000000"}},
		"LateChargeBeforeTheClose": {Entries{Charges: charges(50e6), Adjustments: []Adjustment{booked("r", "rerate", -100e6), booked("r", "discount", 10e6)}}, []string{
			"Usage|50.000000|50.000000|Core-Hours|50.000000", "Usage||||-90.000000",
		}},
		"NoRowOfItsOwn": {Entries{Adjustments: []Adjustment{booked("c", "discount", -1)}}, []string{"Credit||||-0.000001"}},
		"OtherAmounts": {Entries{Charges: charges(50e6), Adjustments: []Adjustment{booked("c", "discount", -20e6)}}, []string{
			"Usage|50.000000|50.000000|Core-Hours|50.000000", "Credit||||-20.000000",
		}},
	}
	for name, tc := range cases {
		tc.entries.ApplyDiscounts(func(*Entry) *contract.Discount { return &contract.Discount{ID: "deal", Percent: decimal.FromInt(10)} })
		var got []string
		for r := range NewDataset("prod", "Platform", bill.MonthOf(january).Next()).Rows(tc.entries) {
			got = append(got, strings.Join([]string{r[fieldCategory], r[fieldUnitPrice], r[fieldContractedPrice], r[fieldPricingUnit], r[fieldCost]}, "|"))
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
