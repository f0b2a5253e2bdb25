package settlement

import (
	"fmt"
	"math/big"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/idle"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/rerating"
)

var january = bill.MonthNamed("2027-01")

func hourAt(n int) time.Time { return january.Start().Add(time.Duration(n) * time.Hour) }

func cores(n int64) *big.Int { return charge.DecimalQuantity(big.NewRat(n, 1)) }

func cpuCharge(uid string, hour int, quantity int64) Charge {
	return Charge{Offering: "plans/" + uid, SharesIdle: uid != "c", Usage: idle.Usage{
		UID: uid, Start: hourAt(hour), Meter: meter.CPUHour, Quantity: cores(quantity), Charged: rerating.Rate{Currency: "EUR", Micros: 1000, Known: true},
	}}
}

// twoHours have 100 micros of idle cost each. a, b and c are charged for 1, 1 and 2 cores in
// both, and c does not share, so a and b owe 25 an hour.
func twoHours() *Idle {
	m := &Idle{Record: Record{Period: january.Period()}, Changes: map[string][]Change{}}
	for n := range 2 {
		m.Hours = append(m.Hours, idle.Hour{Start: hourAt(n), Meter: meter.CPUHour, Cost: 100, Currency: "EUR", Measured: cores(4), Unbilled: cores(0), Billed: cores(4)})
	}
	m.Charges = func(visit func(*Charge) error) error {
		for n := range 2 {
			for uid, quantity := range map[string]int64{"a": 1, "b": 1, "c": 2} {
				if err := visit(new(cpuCharge(uid, n, quantity))); err != nil {
					return err
				}
			}
		}
		return nil
	}
	return m
}

// layer covers the CPU of one Subscription in the hours [from, 2). A rate of 0 sets none.
func layer(id, uid string, from int, rate money.Micros) *rerating.Layer {
	l := &rerating.Layer{ID: id, From: hourAt(from), Covered: map[string]rerating.Coverage{uid: {End: hourAt(2), Meters: []meter.Name{meter.CPUHour}}}}
	if rate != 0 {
		l.Book = &charge.PriceBook{Currency: "EUR", Rates: charge.Rates{meter.CPUHour: rate}}
	}
	return l
}

func TestIdleStep(t *testing.T) {
	booked := func(amount money.Micros, uids ...string) (lines []Line) {
		for _, uid := range uids {
			lines = append(lines, Line{Kind: bill.KindIdle, UID: uid, Period: bill.MonthNamed("2027-01"), Meter: meter.CPUHour, AdjustmentID: "idle:2027-01", Currency: "EUR", Amount: amount})
		}
		return lines
	}
	toSevenCores := []Change{{Charge: cpuCharge("c", 1, 7), Billed: cores(5), Unbilled: cores(1)}}
	for name, tc := range map[string]struct {
		change func(*Idle)
		want   []string
	}{
		"Open":      {func(*Idle) {}, []string{"a 50", "b 50"}},
		"Selected":  {func(m *Idle) { m.Selected, m.Booked = map[string]bool{"b": true}, booked(7, "a") }, []string{"b 50"}},
		"CutOff":    {func(m *Idle) { m.Through = map[string]time.Time{"a": hourAt(0)} }, []string{"a 25"}},
		"Settled":   {func(m *Idle) { m.Booked = booked(50, "a", "b") }, nil},
		"LateHour":  {func(m *Idle) { m.Booked = booked(25, "a", "b") }, []string{"a 25", "b 25"}},
		"Waived":    {func(m *Idle) { m.Booked, m.Waived = booked(3, "a"), true }, []string{"a -3"}},
		"SomeHours": {func(m *Idle) { m.Layers = []*rerating.Layer{layer("r", "a", 1, 200)} }, []string{"a 30", "b 50"}},
		"TwoLayers": {func(m *Idle) { m.Layers = []*rerating.Layer{layer("r", "a", 0, 200), layer("s", "a", 1, 400)} }, []string{"a 15", "b 50"}},
		"Format1":   {func(m *Idle) { m.Booked, m.Monthly = booked(798, "a", "b"), true }, nil},
		"Format1Rerated": {func(m *Idle) {
			m.Booked, m.Monthly, m.Layers = booked(798, "a", "b"), true, []*rerating.Layer{layer("r", "a", 0, 200)}
		}, []string{"a -639"}}, // A fifth of 798 is left.
		"Format1Restated": {func(m *Idle) {
			m.Booked, m.Monthly, m.Layers = booked(798, "a"), true, []*rerating.Layer{layer("r", "a", 0, 1000)}
		}, nil},
		"Format1Reversed": {func(m *Idle) {
			m.Booked, m.Monthly = append(booked(798, "a"), booked(-700, "a")...), true
			m.Booked[1].AdjustmentID = "idle:2027-02"
		}, []string{"a 700"}},
		"StartsSharing": {func(m *Idle) {
			m.Layers = []*rerating.Layer{layer("r", "c", 1, 0)}
			m.Layers[0].Offerings = map[string]rerating.Offering{"plans/c": {ShareIdle: new(true)}}
		}, []string{"a 50", "b 50", "c 50"}},
		"OtherBasis": {func(m *Idle) {
			m.Layers, m.Changes["r"] = []*rerating.Layer{layer("r", "c", 0, 0)}, toSevenCores
		}, []string{"a 35", "b 35"}},
		"BasisRestored": {func(m *Idle) {
			m.Layers, m.Changes["r"] = []*rerating.Layer{layer("r", "c", 0, 0), layer("s", "c", 0, 0)}, toSevenCores
		}, []string{"a 50", "b 50"}},
	} {
		m := twoHours()
		tc.change(m)
		for range 2 { // Settle must not change its input.
			result, err := Settle(nil, Month{Month: january, Idle: m})
			var got []string
			for _, l := range result.Lines {
				got = append(got, fmt.Sprint(l.UID, " ", l.Amount))
			}
			if diff := cmp.Diff(tc.want, got); err != nil || diff != "" {
				t.Errorf("%s: error %v; -want, +got:\n%s", name, err, diff)
			}
		}
	}
}

func TestLinesAreInTheOrderOfTheSteps(t *testing.T) {
	result, err := Settle([]Line{
		{Kind: bill.KindCredit, AdjustmentID: "c"}, {Kind: bill.KindRerate, AdjustmentID: "r"}, {Kind: bill.KindCharge},
	}, Month{Month: january, Idle: twoHours()})
	got := make([]string, 0, len(result.Lines))
	for _, l := range result.Lines {
		got = append(got, fmt.Sprint(l.Kind, " ", l.Unbooked()))
	}
	if diff := cmp.Diff([]string{"charge false", "rerate false", "idle true", "idle true", "credit false"}, got); err != nil || diff != "" {
		t.Errorf("error %v; -want, +got:\n%s", err, diff)
	}
}
