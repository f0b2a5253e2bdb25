package charge

import (
	"errors"
	"math/big"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

var compareRats = cmp.Comparer(func(a, b *big.Rat) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Cmp(b) == 0
})

// TestUsageRows prices one hour of usage, in micros. The unit price is the rate
// with the margin applied, and the amount is quantity × unit price, rounded down.
// For CPU: 31,000 × 1.150 = 35,650, and 1.875 core-hours cost 66,843.
func TestUsageRows(t *testing.T) {
	micros := func(m money.Micros) *money.Micros { return &m }
	book := func(id int64, currency string, rates Rates) PriceBook {
		return PriceBook{ID: id, Currency: currency, Rates: rates}
	}
	first := func(rates Rates) PriceBooks { return PriceBooks{1: book(1, "EUR", rates)} }

	cases := map[string]struct {
		reason string
		meter  Meter
		usage  []Usage
		books  PriceBooks
		want   []Row
	}{
		"CPU": {
			reason: "2.5 cores for the last 45 minutes of a full row, rounded down once.",
			meter:  Meter{Name: meter.CPUHour, Margin: factor(1150)},
			usage:  used(1, 2700, 3600, map[meter.Name]string{meter.CPUHour: "2.5"}),
			books:  first(Rates{meter.CPUHour: 31000}),
			want:   []Row{{Amount: 66843, Quantity: rat("1.875"), UnitPrice: micros(35650), BookID: 1, Currency: "EUR"}},
		},
		"RAM": {
			reason: "Three GiB for an hour.",
			meter:  Meter{Name: meter.RAMGbHour, Margin: absolute(200)},
			usage:  used(1, 3600, 3600, map[meter.Name]string{meter.RAMGbHour: "3221225472"}),
			books:  first(Rates{meter.RAMGbHour: 4000}),
			want:   []Row{{Amount: 12600, Quantity: rat("3"), UnitPrice: micros(4200), BookID: 1, Currency: "EUR"}},
		},
		"RAMFor45Minutes": {
			reason: "An average is integrated over the active time.",
			meter:  Meter{Name: meter.RAMGbHour, Margin: absolute(200)},
			usage:  used(1, 2700, 3600, map[meter.Name]string{meter.RAMGbHour: "3221225472"}),
			books:  first(Rates{meter.RAMGbHour: 4000}),
			want:   []Row{{Amount: 9450, Quantity: rat("2.25"), UnitPrice: micros(4200), BookID: 1, Currency: "EUR"}},
		},
		"PV": {
			reason: "Byte-hours are a total already.",
			meter:  Meter{Name: meter.PVGbHour},
			usage:  used(1, 3600, 3600, map[meter.Name]string{meter.PVGbHour: "10737418240"}),
			books:  first(Rates{meter.PVGbHour: 120}),
			want:   []Row{{Amount: 1200, Quantity: rat("10"), UnitPrice: micros(120), BookID: 1, Currency: "EUR"}},
		},
		"GPU": {
			reason: "GPU usage is billed, not the reservation.",
			meter:  Meter{Name: meter.GPUHour, Margin: factor(1200)},
			usage:  used(1, 3600, 3600, map[meter.Name]string{meter.GPUHour: "2"}),
			books:  first(Rates{meter.GPUHour: 1800000}),
			want:   []Row{{Amount: 4320000, Quantity: rat("2"), UnitPrice: micros(2160000), BookID: 1, Currency: "EUR"}},
		},
		"Network": {
			reason: "Network bytes are a total, priced with the networkGiB rate.",
			meter:  Meter{Name: meter.NetworkGb},
			usage:  used(1, 3600, 3600, map[meter.Name]string{meter.NetworkGb: "2147483648"}),
			books:  first(Rates{meter.NetworkGb: 90000}),
			want:   []Row{{Amount: 180000, Quantity: rat("2"), UnitPrice: micros(90000), BookID: 1, Currency: "EUR"}},
		},
		"NetworkFor45Minutes": {
			reason: "Totals are prorated in a partly billable hour.",
			meter:  Meter{Name: meter.NetworkGb},
			usage:  used(1, 2700, 3600, map[meter.Name]string{meter.NetworkGb: "2147483648"}),
			books:  first(Rates{meter.NetworkGb: 90000}),
			want:   []Row{{Amount: 135000, Quantity: rat("1.5"), UnitPrice: micros(90000), BookID: 1, Currency: "EUR"}},
		},
		"TwoBooks": {
			reason: "The sum is rounded once (per-part rounding gives 37437), and the breakdown is recorded.",
			meter:  Meter{Name: meter.CPUHour, Margin: factor(1150)},
			usage: slices.Concat(
				used(2, 2400, 2400, map[meter.Name]string{meter.CPUHour: "1"}),
				used(1, 1200, 1200, map[meter.Name]string{meter.CPUHour: "1"}),
			),
			books: PriceBooks{
				1: book(1, "EUR", Rates{meter.CPUHour: 31000}),
				2: book(2, "EUR", Rates{meter.CPUHour: 33333}),
			},
			want: []Row{{Amount: 37438, Quantity: rat("1"), Currency: "EUR", Details: Details{Books: []BookShare{
				{BookID: 1, Currency: "EUR", UnitPriceMicros: 35650, Quantity: "0.333333333333"},
				{BookID: 2, Currency: "EUR", UnitPriceMicros: 38332, Quantity: "0.666666666666"},
			}}}},
		},
		"TwoBooksOnePrice": {
			reason: "A common unit price is recorded even if the currencies differ.",
			meter:  Meter{Name: meter.CPUHour},
			usage: slices.Concat(
				used(1, 1800, 1800, map[meter.Name]string{meter.CPUHour: "1"}),
				used(2, 1800, 1800, map[meter.Name]string{meter.CPUHour: "1"}),
			),
			books: PriceBooks{
				1: book(1, "EUR", Rates{meter.CPUHour: 1000}),
				2: book(2, "USD", Rates{meter.CPUHour: 1000}),
			},
			want: []Row{{Amount: 1000, Quantity: rat("1"), UnitPrice: micros(1000), Details: Details{Books: []BookShare{
				{BookID: 1, Currency: "EUR", UnitPriceMicros: 1000, Quantity: "0.5"},
				{BookID: 2, Currency: "USD", UnitPriceMicros: 1000, Quantity: "0.5"},
			}}}},
		},
		"OneBookInParts": {
			reason: "Parts with the same PriceBook are merged.",
			meter:  Meter{Name: meter.NetworkGb},
			usage: slices.Concat(
				used(1, 30, 60, map[meter.Name]string{meter.NetworkGb: "1073741824"}),
				used(1, 1, 1, map[meter.Name]string{meter.NetworkGb: "1073741824"}),
			),
			books: first(Rates{meter.NetworkGb: 1001}),
			want:  []Row{{Amount: 1501, Quantity: rat("1.5"), UnitPrice: micros(1001), BookID: 1, Currency: "EUR"}},
		},
		"UnsetRate": {
			reason: "Usage without a rate is not billed, even with a margin.",
			meter:  Meter{Name: meter.CPUHour, Margin: absolute(200)},
			usage:  used(1, 3600, 3600, map[meter.Name]string{meter.CPUHour: "1"}),
			books:  first(Rates{meter.RAMGbHour: 4000}),
		},
		"ZeroRate": {
			reason: "An explicit zero is billed at zero plus margin.",
			meter:  Meter{Name: meter.CPUHour, Margin: absolute(200)},
			usage:  used(1, 3600, 3600, map[meter.Name]string{meter.CPUHour: "1"}),
			books:  first(Rates{meter.CPUHour: 0}),
			want:   []Row{{Amount: 200, Quantity: rat("1"), UnitPrice: micros(200), BookID: 1, Currency: "EUR"}},
		},
		"NoUsage": {
			reason: "An hour without allocations has no usage row.",
			meter:  Meter{Name: meter.CPUHour},
			books:  first(Rates{meter.CPUHour: 31000}),
		},
		"Idle": {
			reason: "An allocation with zero usage produces a zero row.",
			meter:  Meter{Name: meter.CPUHour},
			usage:  used(1, 3600, 3600, nil),
			books:  first(Rates{meter.CPUHour: 31000}),
			want:   []Row{{Amount: 0, Quantity: rat("0"), UnitPrice: micros(31000), BookID: 1, Currency: "EUR"}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			window := at("2026-03-05T10:00:00Z")
			bill := NewCalculator(Terms{Meters: []Meter{tc.meter}}, since("2026-03-05T10:15:00Z"), true)
			for i := range tc.want {
				tc.want[i].Window, tc.want[i].Source, tc.want[i].Finalized = window, tc.meter.Name, true
			}
			got, err := bill.ClosedRows(run("2026-03-05T11:00:00Z"), window, tc.usage, tc.books, "EUR")
			if err != nil {
				t.Fatalf("%s\nClosedRows: %v", tc.reason, err)
			}
			if diff := cmp.Diff(tc.want, got, compareRats, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("%s\nClosedRows(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestFeeRows charges 24.00 a day. The first fee period (the opening tick) lasts
// from 10:20:30 to midnight: 49,170 of 86,400 seconds, or 13.658333.
func TestFeeRows(t *testing.T) {
	price := money.Micros(24000000)
	bill := NewCalculator(Terms{Fee: fee(tick.DayBoundary, "1", price)}, since("2026-03-05T10:20:30Z"), false)
	row := func(window string, amount money.Micros, ticks string, final bool, details Details) []Row {
		return []Row{{
			Window: at(window), Source: meter.Subscription, Amount: amount, Quantity: rat(ticks),
			UnitPrice: &price, Currency: "EUR", Finalized: final, Details: details,
		}}
	}

	cases := map[string]struct {
		reason  string
		window  string
		current bool
		want    []Row
	}{
		"Opening": {
			reason: "The opening tick records its length.",
			window: "2026-03-05T23:00:00Z",
			want:   row("2026-03-05T23:00:00Z", 13658333, "1", true, Details{ProratedSeconds: 49170}),
		},
		"NoBoundary": {
			reason: "An hour without a tick boundary has a zero row.",
			window: "2026-03-06T10:00:00Z",
			want:   row("2026-03-06T10:00:00Z", 0, "0", true, Details{}),
		},
		"Full": {
			reason: "A day is charged in its last hour.",
			window: "2026-03-06T23:00:00Z",
			want:   row("2026-03-06T23:00:00Z", price, "1", true, Details{}),
		},
		"Current": {
			reason:  "The fee of the hour in progress is zero.",
			window:  "2026-03-07T23:00:00Z",
			current: true,
			want:    row("2026-03-07T23:00:00Z", 0, "0", false, Details{}),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			r := run("2026-03-07T23:00:00Z")
			got, err := bill.ClosedRows(r, at(tc.window), nil, nil, "EUR")
			if tc.current {
				got, err = bill.CurrentRows(r, nil, nil, "EUR")
			}
			if err != nil {
				t.Fatalf("%s\n%v", tc.reason, err)
			}
			if diff := cmp.Diff(tc.want, got, compareRats); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestOverflowIsParked checks that an overflow is classified as an error that
// suspends (parks) the charging of one Subscription.
func TestOverflowIsParked(t *testing.T) {
	window := at("2026-03-05T10:00:00Z")
	books := PriceBooks{1: {ID: 1, Currency: "EUR", Rates: Rates{meter.CPUHour: money.Max}}}
	cases := map[string]struct {
		reason string
		meter  Meter
		cores  string
	}{
		"Amount":    {reason: "Two core-hours at the largest rate.", meter: Meter{Name: meter.CPUHour}, cores: "2"},
		"UnitPrice": {reason: "A margin on the largest rate.", meter: Meter{Name: meter.CPUHour, Margin: factor(2000)}, cores: "0.1"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			bill := NewCalculator(Terms{Meters: []Meter{tc.meter}}, since("2026-03-05T10:00:00Z"), true)
			_, err := bill.ClosedRows(run("2026-03-05T11:00:00Z"), window, used(1, 3600, 3600, map[meter.Name]string{meter.CPUHour: tc.cores}), books, "")
			if !errors.Is(err, money.ErrOverflow) || !IsParked(err) {
				t.Errorf("%s\nClosedRows(): want parked with %v, got %v", tc.reason, money.ErrOverflow, err)
			}
		})
	}
}

func TestPlausible(t *testing.T) {
	bill := NewCalculator(Terms{Fee: fee(tick.ActivatedAt, "1h", 1)}, since("2026-03-05T10:00:00Z"), false)
	row := func(amount money.Micros) Row { return Row{Source: meter.Subscription, Amount: amount} }
	cases := map[string]struct {
		reason string
		rows   []Row
		hours  int
		parked bool
	}{
		"AtLimit":    {reason: "The limit is inclusive.", rows: []Row{row(DefaultMaxAmount)}, hours: 1},
		"AboveLimit": {reason: "A larger amount is parked.", rows: []Row{row(DefaultMaxAmount + 1)}, hours: 1, parked: true},
		"TooMany":    {reason: "An hour has one row per source.", rows: []Row{row(1), row(1)}, hours: 1, parked: true},
		"TwoHours":   {reason: "The row limit scales with the number of hours.", rows: []Row{row(1), row(1)}, hours: 2},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if err := bill.CheckPlausible(tc.rows, tc.hours, DefaultMaxAmount); IsParked(err) != tc.parked {
				t.Errorf("%s\nCheckPlausible: want parked %t, got %v", tc.reason, tc.parked, err)
			}
		})
	}
}
