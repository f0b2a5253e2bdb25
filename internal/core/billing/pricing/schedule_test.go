package pricing

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

var june = time.Date(2027, time.June, 1, 0, 0, 0, 0, time.UTC)

func TestPricesAt(t *testing.T) {
	july := june.AddDate(0, 1, 0)
	b := PriceBook{
		Mode: Currency, Rates: Rates{FieldCPUHour: "0.03", FieldRAMGbHour: "0.004"},
		Custom: []ListedRate{{Meter: "storage", Class: "ssd", Price: "0.10", PerMonth: true}, {Meter: "storage", Price: "00.04"}},
		Scheduled: []Change{
			{From: july, Rates: Rates{FieldRAMGbHour: "0"}, Custom: []ListedRate{{Meter: "storage", Price: "0.05"}, {Meter: "api", Price: "1"}}},
			{From: june, Rates: Rates{FieldCPUHour: "0.035"}, Custom: []ListedRate{{Meter: "storage", Class: "ssd", Price: "0.09"}}},
		},
	}
	want := []string{
		"map[cpuHour:30000 ramGbHour:4000] [{storage  0.04 false} {storage ssd 0.1 true}]",
		"map[cpuHour:35000 ramGbHour:4000] [{storage  0.04 false} {storage ssd 0.09 false}]",
		"map[cpuHour:35000 ramGbHour:0] [{api  1 false} {storage  0.05 false} {storage ssd 0.09 false}]",
	}
	show := func(p Prices) string { return fmt.Sprintf("%v %v", p.Rates, p.Custom) }
	for range 2 {
		var got []string
		for _, at := range []time.Time{june.Add(-time.Second), june, july} {
			got = append(got, show(b.PricesAt(at)))
		}
		for _, d := range b.Timeline() {
			got = append(got, show(d.Prices))
		}
		if diff := cmp.Diff(slices.Concat(want, want), got); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
		if next, _ := b.NextChange(june); !next.Equal(july) {
			t.Errorf("NextChange(June) = %s, want July", next)
		}
		slices.Reverse(b.Scheduled)
		slices.Reverse(b.Custom)
	}
}

func TestValidateCustomAndScheduledRates(t *testing.T) {
	ssd := ListedRate{Meter: "storage", Class: "ssd", Price: "1"}
	for name, tc := range map[string]struct {
		book PriceBook
		want string
	}{
		"OnlyCustom":    {book: PriceBook{Custom: []ListedRate{ssd}}},
		"OnlyScheduled": {book: PriceBook{Scheduled: []Change{{From: june}}}},
		"Nothing":       {want: "rates must be set"},
		"SameClass":     {PriceBook{Custom: []ListedRate{ssd, ssd}}, "customRates[1] repeats the meter and class of customRates[0]"},
		"BuiltInMeter":  {PriceBook{Custom: []ListedRate{{Meter: "cpuHour", Price: "1"}}}, "customRates[0].meter"},
		"BadPrice":      {PriceBook{Custom: []ListedRate{{Meter: "a", Price: "-1"}}}, "customRates[0].price"},
		"SameFrom":      {PriceBook{Scheduled: []Change{{From: june}, {From: june.In(time.FixedZone("", 3600))}}}, "scheduled[1].from (2027-06-01T00:00:00Z) repeats"},
		"HalfHour":      {PriceBook{Scheduled: []Change{{From: june.Add(30 * time.Minute)}}}, "must be a full UTC hour"},
		"LaterClass":    {PriceBook{Scheduled: []Change{{From: june, Custom: []ListedRate{ssd, ssd}}}}, "scheduled[0].customRates[1] repeats"},
		"LaterRate":     {PriceBook{Scheduled: []Change{{From: june, Rates: Rates{FieldCPUHour: "99999999999999"}}}}, `scheduled[0].rates: rate "cpuHour"`},
	} {
		t.Run(name, func(t *testing.T) {
			tc.book.Mode = Currency
			_, err := tc.book.Validate()
			if (err == nil) != (tc.want == "") || err != nil && !strings.Contains(err.Error(), tc.want) {
				t.Errorf("Validate() = %v, want %q", err, tc.want)
			}
			if valid := tc.book.PricesAt(june).Rates != nil; valid != (err == nil) {
				t.Errorf("PricesAt() has rates: %t, but Validate() = %v", valid, err)
			}
		})
	}
}
