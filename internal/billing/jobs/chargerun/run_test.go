package chargerun_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// TestHourlyFeeLifecycle follows a Subscription at 40 EUR an hour from its first charge
// to the removal of its finalizer (release). A row is "name day hour source micros
// currency", with ~ while it is provisional. The watermark is the day and hour of the
// latest final row.
func TestHourlyFeeLifecycle(t *testing.T) {
	s := newScenario(t)
	s.createActivePriceBook()
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	s.createSubscription("sub", "hourly", "2026-04-01T09:00:00Z")

	steps := []struct {
		reason    string
		hour      string
		before    func()
		rows      []string
		watermark string
	}{
		{
			reason: "The first run charges the closed hour and the current hour.",
			hour:   "2026-04-01T10:00:00Z", watermark: "01 09",
			rows: []string{"sub 01 09 subscription 40000000 EUR", "sub 01 10 subscription 0 EUR ~"},
		},
		{
			reason: "The next run finalizes the provisional hour.",
			hour:   "2026-04-01T11:00:00Z", watermark: "01 10",
			rows: []string{"sub 01 09 subscription 40000000 EUR", "sub 01 10 subscription 40000000 EUR", "sub 01 11 subscription 0 EUR ~"},
		},
		{
			reason: "After a missed run, the next one charges both hours.",
			hour:   "2026-04-01T13:00:00Z", watermark: "01 12",
			rows: []string{
				"sub 01 09 subscription 40000000 EUR", "sub 01 10 subscription 40000000 EUR", "sub 01 11 subscription 40000000 EUR",
				"sub 01 12 subscription 40000000 EUR", "sub 01 13 subscription 0 EUR ~",
			},
		},
		{
			reason: "A deleted Subscription is finalized once its deactivation hour has closed.",
			hour:   "2026-04-01T14:00:00Z", watermark: "01 13",
			before: func() { s.deleteAndDeactivate("sub", "2026-04-01T13:42:07Z") },
			rows: []string{
				"sub 01 09 subscription 40000000 EUR", "sub 01 10 subscription 40000000 EUR", "sub 01 11 subscription 40000000 EUR",
				"sub 01 12 subscription 40000000 EUR", "sub 01 13 subscription 40000000 EUR",
			},
		},
	}
	for _, step := range steps {
		if step.before != nil {
			step.before()
		}
		s.mustRun(step.hour)
		if diff := cmp.Diff(step.rows, s.charges()); diff != "" {
			t.Errorf("%s\nRun of %s: -want, +got:\n%s", step.reason, step.hour, diff)
		}
		if diff := cmp.Diff([]string{step.watermark}, s.watermarks()); diff != "" {
			t.Errorf("%s\nWatermark after %s: -want, +got:\n%s", step.reason, step.hour, diff)
		}
	}
	if !s.gone("sub") {
		t.Error("Subscription was not released after its last fee")
	}
	if diff := cmp.Diff([]string{"sub Released"}, s.events()); diff != "" {
		t.Errorf("Events: -want, +got:\n%s", diff)
	}
	if deleted := s.queryStrings("SELECT name FROM subscriptions WHERE deleted_at IS NOT NULL"); len(deleted) != 1 {
		t.Errorf("stored versions marked deleted = %v, want one", deleted)
	}
}
