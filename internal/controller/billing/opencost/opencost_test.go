package opencost

import (
	"testing"
	"time"
)

// TestUntilNext checks the delay before the next OpenCost restart, at 07:00:00.5. A
// restart is allowed one interval plus one second after the recorded time.
func TestUntilNext(t *testing.T) {
	now := time.Date(2026, 4, 1, 7, 0, 0, 500_000_000, time.UTC)
	cases := map[string]struct {
		reason   string
		last     string
		interval time.Duration
		want     time.Duration
	}{
		"Never": {
			reason: "The first restart is not delayed.",
		},
		"SameSecond": {
			reason: "Writing the same value again would not trigger a rollout.",
			last:   "2026-04-01T07:00:00Z",
			want:   1500 * time.Millisecond,
		},
		"SecondBefore": {
			reason: "The last restart may have been at 06:59:59.999, half a second ago.",
			last:   "2026-04-01T06:59:59Z",
			want:   500 * time.Millisecond,
		},
		"LongEnough": {
			reason: "The last restart was at least a second ago.",
			last:   "2026-04-01T06:59:58Z",
		},
		"Interval": {
			reason:   "Truncation of the timestamp must not shorten the interval.",
			last:     "2026-04-01T06:55:00Z",
			interval: 5 * time.Minute,
			want:     500 * time.Millisecond,
		},
		"IntervalBelowASecond": {
			reason:   "The interval is at least one second.",
			last:     "2026-04-01T06:59:59Z",
			interval: time.Millisecond,
			want:     500 * time.Millisecond,
		},
		"OtherZone": {
			reason: "Other tools may write a time zone offset.",
			last:   "2026-04-01T09:00:00+02:00",
			want:   1500 * time.Millisecond,
		},
		"Ahead": {
			reason: "A future timestamp must not block restarts.",
			last:   "2031-01-01T00:00:00Z",
		},
		"NoTime": {
			reason: "An invalid timestamp must not block restarts.",
			last:   "yesterday",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := untilNext(tc.last, now, tc.interval); got != tc.want {
				t.Errorf("\n%s\nuntilNext(%q, …): want %s, got %s", tc.reason, tc.last, tc.want, got)
			}
		})
	}
}
