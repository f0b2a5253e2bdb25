package hour

import (
	"errors"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
)

// FuzzPin checks the hour that a run is assigned (pinned to). It must be a whole
// UTC hour, not in the future and independent of the time zone. It comes from the
// first valid source: the scheduled timestamp, the Job name or the clock.
func FuzzPin(f *testing.F) {
	now := time.Date(2026, time.March, 29, 1, 30, 0, 0, time.UTC)
	minute := "29579130" // Minutes from the Unix epoch to now.
	for _, seed := range [][3]string{
		{"2026-03-29T01:00:00Z", "", ""},
		{"2026-03-29T03:00:00+02:00", "hourly-" + minute, "hourly"},
		{"2026-03-29T06:30:00+05:30", "", ""},
		{"", "hourly-" + minute, "hourly"},
		{"", "hourly-99999999", "hourly"},
		{"2026-03-29 01:00:00", "hourly-+1", "hourly"},
		{"0000-01-01T00:00:00Z", "-1", ""},
		{"0000-01-01T00:00:00+06:00", "", ""},
		{"9999-12-31T23:59:59.999999999-23:59", "-", "-"},
	} {
		fuzztest.Add(f, seed[0], seed[1], seed[2])
	}
	f.Fuzz(func(t *testing.T, scheduled, job, cronJob string) {
		hint := Schedule{Scheduled: scheduled, Job: job, CronJob: cronJob}
		pinned, source, err := Pin(hint, now)
		if err != nil {
			if !errors.Is(err, ErrFutureHour) || !pinned.IsZero() {
				t.Fatalf("Pin(%+v) = %s, %v", hint, pinned, err)
			}
			return
		}
		if pinned.Location() != time.UTC || pinned.Unix()%3600 != 0 || pinned.Nanosecond() != 0 || pinned.After(now.Add(maxLead)) {
			t.Fatalf("Pin(%+v) = %s, want a whole UTC hour that has started", hint, pinned)
		}

		at, err := time.Parse(time.RFC3339, scheduled)
		if (err == nil) != (source == FromSchedule) || (hint.InvalidSchedule() == "") != (err == nil || scheduled == "") {
			t.Fatalf("Pin(%+v) used source %s with InvalidSchedule() = %q; parse error: %v", hint, source, hint.InvalidSchedule(), err)
		}
		if source != FromSchedule {
			if source == FromClock && !pinned.Equal(Of(now)) || now.Sub(pinned) > maxJobAge+Length {
				t.Fatalf("Pin(%+v) = %s by %s", hint, pinned, source)
			}
			return
		}
		if d := at.Sub(pinned); d < 0 || d >= Length {
			t.Fatalf("Pin(%+v) = %s, want the hour that contains %s", hint, pinned, at)
		}
		local := at.In(time.FixedZone("", 5*3600+1800))
		if local.Year() < 0 { // RFC 3339 cannot express it.
			return
		}
		hint.Scheduled = local.Format(time.RFC3339Nano)
		if elsewhere, _, err := Pin(hint, now); err != nil || !elsewhere.Equal(pinned) {
			t.Fatalf("Pin(%+v) = %s, %v; in another zone it was %s", hint, elsewhere, err, pinned)
		}
	})
}
