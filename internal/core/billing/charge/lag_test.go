package charge

import (
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// TestLag checks how far final charges trail the clock at 14:15. at(n) is n
// minutes after 12:00, and final holds the start of each Subscription's last final
// hour: at(60) means final until 14:00, a lag of 15 minutes.
func TestLag(t *testing.T) {
	noon := time.Date(2026, time.April, 1, 12, 0, 0, 0, time.UTC)
	at := func(minutes int) time.Time { return noon.Add(time.Duration(minutes) * time.Minute) }
	active := tick.ActivePeriod{ActivatedAt: noon}

	cases := map[string]struct {
		reason  string
		periods map[string]tick.ActivePeriod
		final   map[string]time.Time
		want    time.Duration
	}{
		"NoSubscriptions": {reason: "There is no lag without Subscriptions."},
		"NeverFinalized": {
			reason:  "Without a final hour, the lag starts at the activation.",
			periods: map[string]tick.ActivePeriod{"a": active}, want: 135 * time.Minute,
		},
		"UpToDate": {
			reason:  "Only the hour in progress is not final.",
			periods: map[string]tick.ActivePeriod{"a": active}, final: map[string]time.Time{"a": at(60)}, want: 15 * time.Minute,
		},
		"LargestLag": {
			reason:  "The Subscription that is furthest behind determines the lag.",
			periods: map[string]tick.ActivePeriod{"a": active, "b": active, "c": active},
			final:   map[string]time.Time{"a": at(60), "b": at(0), "c": at(60)}, want: 75 * time.Minute,
		},
		"ActivatedWithinTheHour": {
			reason:  "Time before the activation does not count.",
			periods: map[string]tick.ActivePeriod{"a": {ActivatedAt: at(125)}}, want: 10 * time.Minute,
		},
		"NotActivated": {
			reason:  "A pending Subscription has no charges.",
			periods: map[string]tick.ActivePeriod{"a": {}},
		},
		"Deactivated": {
			reason:  "A deactivated Subscription counts until its last hour is final.",
			periods: map[string]tick.ActivePeriod{"a": {ActivatedAt: noon, DeactivatedAt: at(90)}}, final: map[string]time.Time{"a": at(0)}, want: 75 * time.Minute,
		},
		"DeactivatedAndFinal": {
			reason:  "A fully charged Subscription does not count.",
			periods: map[string]tick.ActivePeriod{"a": {ActivatedAt: noon, DeactivatedAt: at(60)}}, final: map[string]time.Time{"a": at(0)},
		},
		"ClockSetBack": {
			reason:  "The lag is never negative.",
			periods: map[string]tick.ActivePeriod{"a": active}, final: map[string]time.Time{"a": at(180)},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := Lag(at(135), tc.periods, tc.final); got != tc.want {
				t.Errorf("%s Want %s, got %s", tc.reason, tc.want, got)
			}
		})
	}
}
