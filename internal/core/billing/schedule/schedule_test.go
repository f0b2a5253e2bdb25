package schedule

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// TestOf checks the cron schedule for each CostJob interval.
func TestOf(t *testing.T) {
	type want struct {
		Spec       string
		Recognised bool
	}

	cases := map[string]struct {
		reason   string
		interval string
		want     want
	}{
		"Minute":         {reason: "A debugging aid.", interval: "1m", want: want{"* * * * *", true}},
		"FiveMinutes":    {reason: "A debugging aid.", interval: "5m", want: want{"*/5 * * * *", true}},
		"Hour":           {reason: "The recommended interval.", interval: "1h", want: want{hourly, true}},
		"SixtyMinutes":   {reason: "The parsed value is matched, not the text.", interval: "60m", want: want{hourly, true}},
		"SixHours":       {reason: "A supported interval.", interval: "6h", want: want{"0 */6 * * *", true}},
		"TwelveHours":    {reason: "A supported interval.", interval: "12h", want: want{"0 */12 * * *", true}},
		"Day":            {reason: "The default.", interval: "24h", want: want{"0 0 * * *", true}},
		"DayInMinutes":   {reason: "The parsed value is matched, not the text.", interval: "1440m", want: want{"0 0 * * *", true}},
		"TwoHours":       {reason: "An unsupported interval falls back to daily.", interval: "2h", want: want{"0 0 * * *", false}},
		"ThirtyMinutes":  {reason: "An unsupported interval falls back to daily.", interval: "30m", want: want{"0 0 * * *", false}},
		"EightHours":     {reason: "An unsupported interval falls back to daily.", interval: "8h", want: want{"0 0 * * *", false}},
		"AlmostAnHour":   {reason: "Intervals are not rounded.", interval: "59m59.999999999s", want: want{"0 0 * * *", false}},
		"Zero":           {reason: "A non-positive interval is unsupported.", interval: "0", want: want{"0 0 * * *", false}},
		"NegativeMinute": {reason: "A non-positive interval is unsupported.", interval: "-1m", want: want{"0 0 * * *", false}},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			interval, err := time.ParseDuration(tc.interval)
			if err != nil {
				t.Fatal(err)
			}
			var got want
			got.Spec, got.Recognised = Of(interval)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nOf(%s): -want +got:\n%s", tc.reason, tc.interval, diff)
			}
		})
	}
}
