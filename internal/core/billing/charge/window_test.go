package charge

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// Terms shared by this package's tests: a fee of 40.00 an hour, a fee of 500.00 a
// month, CPU usage alone, and the hourly fee with CPU usage.
var (
	hourly  = Terms{Fee: fee(tick.ActivatedAt, "1h", 40000000)}
	monthly = Terms{Fee: fee(tick.MonthBoundary, "1", 500000000)}
	usage   = Terms{Meters: []Meter{{Name: meter.CPUHour}}}
	both    = Terms{Fee: hourly.Fee, Meters: usage.Meters}
)

// TestWindows checks which hours a charge run writes and finalizes. watermark is
// the Subscription's latest final hour before the run, and through is the new one.
// The closing tick is the fee period that contains the deactivation.
func TestWindows(t *testing.T) {
	const none = ""
	type want struct {
		hours   []string // Closed hours; a trailing * marks those that are not final.
		current bool
		through string
	}
	cases := map[string]struct {
		reason    string
		bill      Calculator
		run       Run
		watermark string
		want      want
	}{
		"FirstRun": {
			reason: "The first run starts at the activation hour.",
			bill:   NewCalculator(hourly, since("2026-04-01T09:00:00Z"), false), run: run("2026-04-01T10:00:00Z"),
			want: want{hours: []string{"09"}, current: true, through: "2026-04-01T09:00:00Z"},
		},
		"NextRun": {
			reason: "Later runs start after the watermark.",
			bill:   NewCalculator(hourly, since("2026-04-01T09:00:00Z"), false), run: run("2026-04-01T11:00:00Z"), watermark: "2026-04-01T09:00:00Z",
			want: want{hours: []string{"10"}, current: true, through: "2026-04-01T10:00:00Z"},
		},
		"AfterACrash": {
			reason: "The 13:00 run catches up on the failed 12:00 run.",
			bill:   NewCalculator(hourly, since("2026-04-01T09:00:00Z"), false), run: run("2026-04-01T13:00:00Z"), watermark: "2026-04-01T10:00:00Z",
			want: want{hours: []string{"11", "12"}, current: true, through: "2026-04-01T12:00:00Z"},
		},
		"SameHourAgain": {
			reason: "A repeated run writes only the hour in progress.",
			bill:   NewCalculator(hourly, since("2026-04-01T09:00:00Z"), false), run: run("2026-04-01T13:00:00Z"), watermark: "2026-04-01T12:00:00Z",
			want: want{current: true},
		},
		"EarlierHourAgain": {
			reason: "A late retry writes nothing if its hour is already final.",
			bill:   NewCalculator(hourly, since("2026-04-01T09:00:00Z"), false), run: run("2026-04-01T11:00:00Z"), watermark: "2026-04-01T12:00:00Z",
			want: want{},
		},
		"Deactivated": {
			reason: "No hour after the closing tick is written.",
			bill:   NewCalculator(hourly, between("2026-04-01T09:00:00Z", "2026-04-01T13:42:07Z"), false), run: run("2026-04-01T14:00:00Z"), watermark: "2026-04-01T12:00:00Z",
			want: want{hours: []string{"13"}, through: "2026-04-01T13:00:00Z"},
		},
		"DeactivatedLongAgo": {
			reason: "A fully charged Subscription gets no more rows.",
			bill:   NewCalculator(hourly, between("2026-04-01T09:00:00Z", "2026-04-01T13:42:07Z"), false), run: run("2026-04-03T00:00:00Z"), watermark: "2026-04-01T13:00:00Z",
			want: want{},
		},
		"DeactivatedOnTheHour": {
			reason: "A boundary belongs to the hour it ends.",
			bill:   NewCalculator(hourly, between("2026-04-01T09:00:00Z", "2026-04-01T11:00:00Z"), false), run: run("2026-04-01T13:00:00Z"),
			want: want{hours: []string{"09", "10"}, through: "2026-04-01T10:00:00Z"},
		},
		"DeactivatedMonthly": {
			reason: "Hours are written until the closing tick, including the one in progress.",
			bill:   NewCalculator(monthly, between("2026-03-10T00:00:00Z", "2026-04-15T13:00:00Z"), false), run: run("2026-04-15T15:00:00Z"), watermark: "2026-04-15T12:00:00Z",
			want: want{hours: []string{"13", "14"}, current: true, through: "2026-04-15T14:00:00Z"},
		},
		"UsageOnlyDeactivated": {
			reason: "Without a fee, billing stops at the deactivation.",
			bill:   NewCalculator(usage, between("2026-04-01T09:20:00Z", "2026-04-01T10:30:00Z"), true), run: run("2026-04-01T13:00:00Z"),
			want: want{hours: []string{"09", "10"}, through: "2026-04-01T10:00:00Z"},
		},
		"MeteredBeyondTheBoundary": {
			reason: "Provisional allocations give provisional charges and do not advance the watermark.",
			bill:   NewCalculator(both, between("2026-04-01T09:00:00Z", "2026-04-01T13:42:07Z"), true), run: runWithBoundary("2026-04-01T14:00:00Z", "2026-04-01T13:00:00Z"), watermark: "2026-04-01T11:00:00Z",
			want: want{hours: []string{"12", "13*"}, through: "2026-04-01T12:00:00Z"},
		},
		"MeteredFinalized": {
			reason: "The hour is finalized once the boundary passes it.",
			bill:   NewCalculator(both, between("2026-04-01T09:00:00Z", "2026-04-01T13:42:07Z"), true), run: runWithBoundary("2026-04-01T15:00:00Z", "2026-04-01T14:00:00Z"), watermark: "2026-04-01T12:00:00Z",
			want: want{hours: []string{"13"}, through: "2026-04-01T13:00:00Z"},
		},
		"NothingMeasured": {
			reason: "Metered charges stay provisional until allocations exist.",
			bill:   NewCalculator(both, since("2026-04-01T12:10:00Z"), true), run: Run{Hour: at("2026-04-01T14:00:00Z")},
			want: want{hours: []string{"12*", "13*"}, current: true},
		},
		"SourcesWithoutMeters": {
			reason: "Usage sources without meters do not delay finalization.",
			bill:   NewCalculator(hourly, since("2026-04-01T12:10:00Z"), true), run: Run{Hour: at("2026-04-01T14:00:00Z")},
			want: want{hours: []string{"12", "13"}, current: true, through: "2026-04-01T13:00:00Z"},
		},
		"ActivatedInTheHour": {
			reason: "A newly activated Subscription has only the hour in progress.",
			bill:   NewCalculator(hourly, since("2026-04-01T14:10:00Z"), false), run: run("2026-04-01T14:00:00Z"),
			want: want{current: true},
		},
		"ActivatedLater": {
			reason: "A retry of an hour before the activation has nothing to write.",
			bill:   NewCalculator(hourly, since("2026-04-01T15:10:00Z"), false), run: run("2026-04-01T14:00:00Z"),
			want: want{},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var watermark time.Time
			if tc.watermark != none {
				watermark = at(tc.watermark)
			}
			windows := tc.bill.Windows(tc.run, watermark)
			got := want{current: windows.Current}
			windows.Each(func(start time.Time) bool {
				mark := "*"
				if tc.bill.Final(tc.run, start) {
					mark = ""
				}
				got.hours = append(got.hours, start.Format("15")+mark)
				return true
			})
			if through, some := tc.bill.FinalThrough(tc.run, windows); some {
				got.through = through.Format(time.RFC3339)
			}
			if windows.Count() != len(got.hours) {
				t.Errorf("%s\nCount(): want %d, got %d", tc.reason, len(got.hours), windows.Count())
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("%s\nWindows(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestWithin(t *testing.T) {
	w := Windows{First: at("2026-04-01T09:00:00Z"), End: at("2026-04-03T00:00:00Z"), Current: true}
	got := w.Within(at("2026-04-01T00:00:00Z"), at("2026-04-02T00:00:00Z"))
	if got.Count() != 15 || !got.Current {
		t.Errorf("Within(first day).Count() = %d, want 15 with Current set", got.Count())
	}
	if n := w.Within(at("2026-04-05T00:00:00Z"), at("2026-04-06T00:00:00Z")).Count(); n != 0 {
		t.Errorf("Within(later day).Count() = %d, want 0", n)
	}
}
