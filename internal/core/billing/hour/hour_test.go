package hour

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// TestPin checks which hour a run processes (is pinned to). A CronJob names its
// Jobs after the scheduled minute since the Unix epoch: 29584140 is 13:00 on 1
// April 2026.
func TestPin(t *testing.T) {
	now := at("2026-04-01T13:20:00Z")

	type want struct {
		hour   time.Time
		source Source
		err    error
	}

	cases := map[string]struct {
		reason string
		hint   Schedule
		now    time.Time
		want   want
	}{
		"Scheduled": {
			reason: "The scheduled hour is used even if the run starts late.",
			hint:   Schedule{Scheduled: "2026-03-30T07:59:59Z"},
			want:   want{hour: at("2026-03-30T07:00:00Z"), source: FromSchedule},
		},
		"ScheduledWestOfGreenwich": {
			reason: "A timestamp in the CronJob's time zone is converted to UTC.",
			hint:   Schedule{Scheduled: "2026-04-01T05:00:00-07:00"},
			want:   want{hour: at("2026-04-01T12:00:00Z"), source: FromSchedule},
		},
		"ScheduledInAHalfHourZone": {
			reason: "The time is converted to UTC before it is truncated.",
			hint:   Schedule{Scheduled: "2026-04-01T13:00:00+05:30"},
			want:   want{hour: at("2026-04-01T07:00:00Z"), source: FromSchedule},
		},
		"ScheduledInRepeatedDSTHour": {
			reason: "The offset disambiguates a repeated local hour.",
			hint:   Schedule{Scheduled: "2025-10-26T02:00:00+02:00"},
			want:   want{hour: at("2025-10-26T00:00:00Z"), source: FromSchedule},
		},
		"ScheduledBeforeJob": {
			reason: "SCHEDULED_TIMESTAMP takes precedence over the Job name.",
			hint:   Schedule{Scheduled: "2026-04-01T11:00:00Z", Job: "hourly-cronjob-29584140", CronJob: "hourly-cronjob"},
			want:   want{hour: at("2026-04-01T11:00:00Z"), source: FromSchedule},
		},
		"JobName": {
			reason: "The Job name's suffix is minutes since the Unix epoch.",
			hint:   Schedule{Job: "hourly-cronjob-29584140", CronJob: "hourly-cronjob"},
			want:   want{hour: at("2026-04-01T13:00:00Z"), source: FromJobName},
		},
		"JobNameAfterInvalidSchedule": {
			reason: "An invalid timestamp is ignored.",
			hint:   Schedule{Scheduled: "13 o'clock", Job: "hourly-cronjob-29584085", CronJob: "hourly-cronjob"},
			want:   want{hour: at("2026-04-01T12:00:00Z"), source: FromJobName},
		},
		"JobOfOtherCronJob": {
			reason: "A Job of a CronJob with the same name prefix is ignored.",
			hint:   Schedule{Job: "hourly-cronjob-b-29584080", CronJob: "hourly-cronjob"},
			want:   want{hour: at("2026-04-01T13:00:00Z"), source: FromClock},
		},
		"ManualJob": {
			reason: "A manually created Job has no timestamp suffix.",
			hint:   Schedule{Job: "hourly-cronjob-manual", CronJob: "hourly-cronjob"},
			want:   want{hour: at("2026-04-01T13:00:00Z"), source: FromClock},
		},
		"JobTooOld": {
			reason: "A suffix more than seven days old is ignored.",
			hint:   Schedule{Job: "hourly-cronjob-29574059", CronJob: "hourly-cronjob"},
			want:   want{hour: at("2026-04-01T13:00:00Z"), source: FromClock},
		},
		"JobInTheFuture": {
			reason: "A suffix in the future is ignored.",
			hint:   Schedule{Job: "hourly-cronjob-29584240", CronJob: "hourly-cronjob"},
			want:   want{hour: at("2026-04-01T13:00:00Z"), source: FromClock},
		},
		"JobWithoutCronJob": {
			reason: "The Job name is ignored without the CronJob's name.",
			hint:   Schedule{Job: "-29584140"},
			want:   want{hour: at("2026-04-01T13:00:00Z"), source: FromClock},
		},
		"NoHint": {
			reason: "A manual run uses the current hour.",
			want:   want{hour: at("2026-04-01T13:00:00Z"), source: FromClock},
		},
		"WithinClockSkew": {
			reason: "Five minutes of clock skew are tolerated.",
			hint:   Schedule{Scheduled: "2026-04-01T14:00:00Z"},
			now:    at("2026-04-01T13:55:00Z"),
			want:   want{hour: at("2026-04-01T14:00:00Z"), source: FromSchedule},
		},
		"TooFarAhead": {
			reason: "An hour more than five minutes ahead is rejected.",
			hint:   Schedule{Scheduled: "2026-04-01T14:00:00Z"},
			now:    at("2026-04-01T13:54:59Z"),
			want:   want{source: FromSchedule, err: ErrFutureHour},
		},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.now.IsZero() {
				tc.now = now
			}

			got, source, err := Pin(tc.hint, tc.now)
			if diff := cmp.Diff(tc.want, want{got, source, err}, cmp.AllowUnexported(want{}), cmpopts.EquateErrors()); diff != "" {
				t.Errorf("%s\nPin(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func at(s string) time.Time {
	t, err := time.Parse(time.RFC3339, s)
	if err != nil {
		panic(err)
	}
	return t.UTC()
}

func TestInvalidSchedule(t *testing.T) {
	cases := map[string]struct {
		reason string
		hint   Schedule
		want   string
	}{
		"Absent":  {reason: "An empty value is normal on a pod."},
		"Valid":   {reason: "A valid timestamp is not reported.", hint: Schedule{Scheduled: "2026-04-01T05:00:00-07:00"}},
		"Invalid": {reason: "An invalid timestamp is reported.", hint: Schedule{Scheduled: "yesterday"}, want: "yesterday"},
		"NoZone":  {reason: "The time zone is required.", hint: Schedule{Scheduled: "2026-04-01T05:00:00"}, want: "2026-04-01T05:00:00"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, tc.hint.InvalidSchedule()); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestClampToNow(t *testing.T) {
	cases := map[string]struct {
		reason      string
		pinned, now string
		want        string
	}{
		"OnTime": {"The pinned hour has just started.", "2026-04-01T05:00:00Z", "2026-04-01T05:00:07Z", "2026-04-01T05:00:00Z"},
		"Late":   {"A late retry keeps its pinned hour.", "2026-04-01T05:00:00Z", "2026-04-01T09:30:00Z", "2026-04-01T05:00:00Z"},
		"Ahead":  {"The previous hour has not ended, so it must not be closed.", "2026-04-01T05:00:00Z", "2026-04-01T04:59:58Z", "2026-04-01T04:00:00Z"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			parse := func(text string) time.Time {
				at, err := time.Parse(time.RFC3339, text)
				if err != nil {
					t.Fatal(err)
				}
				return at
			}
			if diff := cmp.Diff(parse(tc.want), ClampToNow(parse(tc.pinned), parse(tc.now))); diff != "" {
				t.Errorf("%s\nClampToNow(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
