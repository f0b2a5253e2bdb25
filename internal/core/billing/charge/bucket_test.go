package charge

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

type bucketTotals struct{ Current, Projected money.Micros }

func totals(buckets []Bucket) map[Granularity]bucketTotals {
	all := map[Granularity]bucketTotals{}
	for _, b := range buckets {
		all[b.Granularity] = bucketTotals{b.Current, b.Projected}
	}
	return all
}

// recordedFee sums the fee rows that the database would hold after run r.
func recordedFee(t *testing.T, bill Calculator, r Run) []Total {
	t.Helper()
	sums := map[Granularity]money.Micros{}
	for _, g := range Granularities() {
		start, end := g.Span(r.Hour)
		bill.Windows(r, time.Time{}).Within(start, end).Each(func(window time.Time) bool {
			rows, err := bill.ClosedRows(r, window, nil, nil, "")
			if err != nil {
				t.Fatal(err)
			}
			for _, row := range rows {
				sums[g] += row.Amount
			}
			return true
		})
	}
	return []Total{{Source: meter.Subscription, Hour: sums[Hour], Day: sums[Day], Month: sums[Month]}}
}

// TestFeeBuckets checks that FromRecorded and FromTerms both return the
// expected totals for the current hour, day and month.
//
// Amounts are in micros (millionths of a currency unit). A tick is one fee period,
// charged at its end: 40.00 for the hourly fee and 24.00 for the daily one. The
// first day, from 10:20:30, is prorated to 13.658333.
func TestFeeBuckets(t *testing.T) {
	daily := Terms{Fee: fee(tick.DayBoundary, "1", 24000000)}
	halfHours := Terms{Fee: fee(tick.ActivatedAt, "30m", 500000)}
	cases := map[string]struct {
		reason string
		bill   Calculator
		hour   string
		want   map[Granularity]bucketTotals
	}{
		"Hourly": {
			reason: "Four ticks have passed; the day has 15 and the month 711.",
			bill:   NewCalculator(hourly, since("2026-04-01T09:00:00Z"), false), hour: "2026-04-01T13:00:00Z",
			want: map[Granularity]bucketTotals{Hour: {0, 40000000}, Day: {160000000, 600000000}, Month: {160000000, 28440000000}},
		},
		"Daily": {
			reason: "The tick at the next midnight belongs to the current day.",
			bill:   NewCalculator(daily, since("2026-03-05T10:20:30Z"), false), hour: "2026-03-07T09:00:00Z",
			want: map[Granularity]bucketTotals{Hour: {}, Day: {0, 24000000}, Month: {37658333, 637658333}},
		},
		"Deactivated": {
			reason: "Nothing is projected after the closing tick.",
			bill:   NewCalculator(daily, between("2026-03-05T10:20:30Z", "2026-03-07T08:30:00Z"), false), hour: "2026-03-07T09:00:00Z",
			want: map[Granularity]bucketTotals{Hour: {}, Day: {0, 24000000}, Month: {37658333, 61658333}},
		},
		"HalfHourly": {
			reason: "Each hour has two ticks.",
			bill:   NewCalculator(halfHours, since("2026-03-01T09:10:00Z"), false), hour: "2026-03-01T11:00:00Z",
			want: map[Granularity]bucketTotals{Hour: {0, 1000000}, Day: {1500000, 14500000}, Month: {1500000, 734500000}},
		},
		"DeactivatedLastMonth": {
			reason: "Buckets after the end of billing are empty.",
			bill:   NewCalculator(hourly, between("2026-04-01T09:00:00Z", "2026-04-01T13:42:07Z"), false), hour: "2026-05-02T00:00:00Z",
			want: map[Granularity]bucketTotals{Hour: {}, Day: {}, Month: {}},
		},
		"FreeOffering": {
			reason: "An Offering without a fee or meters has three empty buckets.",
			bill:   NewCalculator(Terms{}, since("2026-04-01T09:00:00Z"), true), hour: "2026-04-01T13:00:00Z",
			want: map[Granularity]bucketTotals{Hour: {}, Day: {}, Month: {}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			r := run(tc.hour)
			recorded, err := tc.bill.FromRecorded(r, recordedFee(t, tc.bill, r))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, totals(recorded)); diff != "" {
				t.Errorf("%s\nFromRecorded(...): -want, +got:\n%s", tc.reason, diff)
			}
			calculated, err := tc.bill.FromTerms(r)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(recorded, calculated); diff != "" {
				t.Errorf("%s\nFromCalculator(...): -recorded, +calculated:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestBuckets combines stored usage with a fee of 40.00 an hour from 09:00 on 1
// April. The projection covers 15 hours of the day and 711 of the month.
func TestBuckets(t *testing.T) {
	bill := NewCalculator(both, since("2026-04-01T09:00:00Z"), true)
	recorded := []Total{
		{Source: meter.NetworkGb, Hour: 5, Day: 7},
		{Source: meter.RAMGbHour},
		{Source: meter.CPUHour, Day: 900000000, Month: 900000000},
		{Source: meter.Subscription, Day: 160000000, Month: 160000000},
	}
	want := []Bucket{
		{
			Granularity: Hour, Start: at("2026-04-01T13:00:00Z"), End: at("2026-04-01T14:00:00Z"), Current: 5, Projected: 40000000,
			Breakdown: []Share{{meter.Subscription, 0, 40000000}, {meter.NetworkGb, 5, 0}},
		},
		{
			Granularity: Day, Start: at("2026-04-01T00:00:00Z"), End: at("2026-04-02T00:00:00Z"), Current: 1060000007, Projected: 600000000,
			Breakdown: []Share{{meter.Subscription, 160000000, 600000000}, {meter.CPUHour, 900000000, 0}, {meter.NetworkGb, 7, 0}},
		},
		{
			Granularity: Month, Start: at("2026-04-01T00:00:00Z"), End: at("2026-05-01T00:00:00Z"), Current: 1060000000, Projected: 28440000000,
			Breakdown: []Share{{meter.Subscription, 160000000, 28440000000}, {meter.CPUHour, 900000000, 0}},
		},
	}
	got, err := bill.FromRecorded(run("2026-04-01T13:00:00Z"), recorded)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("Usage is not projected, sources keep their order, and zero shares are omitted.\nFromRecorded(...): -want, +got:\n%s", diff)
	}
}

func TestBucketOverflow(t *testing.T) {
	bill := NewCalculator(Terms{Fee: fee(tick.ActivatedAt, "1h", money.Max/10)}, since("2026-04-01T09:00:00Z"), false)
	if _, err := bill.FromRecorded(run("2026-04-01T10:00:00Z"), nil); !errors.Is(err, money.ErrOverflow) {
		t.Errorf("FromRecorded(overflowing projection): want %v, got %v", money.ErrOverflow, err)
	}
	bill = NewCalculator(usage, since("2026-04-01T09:00:00Z"), true)
	recorded := []Total{{Source: meter.CPUHour, Day: money.Max}, {Source: meter.GPUHour, Day: 1}}
	if _, err := bill.FromRecorded(run("2026-04-01T10:00:00Z"), recorded); !errors.Is(err, money.ErrOverflow) {
		t.Errorf("FromRecorded(overflowing sum): want %v, got %v", money.ErrOverflow, err)
	}
}

func TestSpan(t *testing.T) {
	cases := map[string]struct {
		reason      string
		granularity Granularity
		hour        string
		start, end  string
	}{
		"Hour":      {"The pinned hour.", Hour, "2026-12-31T23:00:00Z", "2026-12-31T23:00:00Z", "2027-01-01T00:00:00Z"},
		"Day":       {"The day is the UTC day, regardless of the input's time zone.", Day, "2026-03-08T01:00:00+05:00", "2026-03-07T00:00:00Z", "2026-03-08T00:00:00Z"},
		"February":  {"The month is the calendar month.", Month, "2026-02-28T23:00:00Z", "2026-02-01T00:00:00Z", "2026-03-01T00:00:00Z"},
		"LeapMonth": {"February includes the leap day.", Month, "2028-02-29T00:00:00Z", "2028-02-01T00:00:00Z", "2028-03-01T00:00:00Z"},
		"YearEnd":   {"December ends in the next year.", Month, "2026-12-31T23:00:00Z", "2026-12-01T00:00:00Z", "2027-01-01T00:00:00Z"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			start, end := tc.granularity.Span(at(tc.hour))
			if !start.Equal(at(tc.start)) || !end.Equal(at(tc.end)) {
				t.Errorf("%s\nSpan(%s): want [%s, %s), got [%s, %s)", tc.reason, tc.hour, tc.start, tc.end, start, end)
			}
		})
	}
}

func TestEndedBy(t *testing.T) {
	cases := map[string]struct {
		reason string
		bill   Calculator
		start  string
		want   bool
	}{
		"Active":                  {"An active Subscription is still charged.", NewCalculator(hourly, since("2026-04-01T09:00:00Z"), false), "2026-05-01T00:00:00Z", false},
		"BeforeClosingTick":       {"The closing tick is still due.", NewCalculator(hourly, between("2026-04-01T09:00:00Z", "2026-04-30T23:30:00Z"), false), "2026-04-30T23:30:00Z", false},
		"AtClosingTick":           {"A boundary belongs to the hour that it ends.", NewCalculator(monthly, between("2026-03-10T00:00:00Z", "2026-04-15T13:00:00Z"), false), "2026-05-01T00:00:00Z", true},
		"UsageBeforeDeactivation": {"Usage is charged up to the deactivation.", NewCalculator(usage, between("2026-04-01T09:00:00Z", "2026-04-30T23:30:00Z"), true), "2026-04-30T23:00:00Z", false},
		"UsageAfterDeactivation":  {"Without a fee, billing stops at the deactivation.", NewCalculator(usage, between("2026-04-01T09:00:00Z", "2026-04-30T23:30:00Z"), true), "2026-05-01T00:00:00Z", true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.bill.EndedBy(at(tc.start)); got != tc.want {
				t.Errorf("%s\nEndedBy(%s): want %t, got %t", tc.reason, tc.start, tc.want, got)
			}
		})
	}
}
