package subscription_test

import (
	"context"
	"errors"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestSlowClockDoesNotActivateBeforeCreation(t *testing.T) {
	// The API server is three hours ahead of the controller.
	offset := noon.Add(3 * time.Hour).Sub(time.Now().Truncate(time.Second)) //nolint:forbidigo // The API server uses the wall clock.
	r := startWith(t, subscription.Settings{BusinessTime: func(at time.Time) time.Time { return at.Add(offset) }})
	r.createOffering("plain", fee)
	s := r.subscribe("new", "", "plain")
	r.awaitState(s, billed)

	if got, want := s.Status.ActivatedAt.Time, s.CreationTimestamp.Add(offset); !got.Equal(want) {
		t.Errorf("activatedAt = %s, want the creation time %s", got, want)
	}
	apitest.Eventually(t, "a ClockSkew event", func(ctx context.Context) error {
		events := &corev1.EventList{}
		if err := r.List(ctx, events, client.InNamespace(r.ns), client.MatchingFields{"reason": "ClockSkew"}); err != nil || len(events.Items) > 0 {
			return err
		}
		return errors.New("not found")
	})
}

// A charge run (a Job that computes charges) makes past hours final, after which they
// never change. A deactivation must not fall into an hour that is or is about to be
// final. runs are the hours of the recorded charge runs, and watermark is the last
// final hour. No case sets status.costs, so only the database shows that progress.
func TestSlowClockDoesNotDeactivateInFinalHour(t *testing.T) {
	const year = 365 * 24 * time.Hour
	cases := map[string]struct {
		reason    string
		runs      []time.Duration // Offsets from the controller's clock, as are the next two.
		watermark time.Duration
		want      time.Duration
	}{
		"ClocksAgree":   {reason: "The controller's time applies.", runs: []time.Duration{0}, watermark: -time.Hour},
		"RunInProgress": {reason: "The run is about to finalize the previous hour.", runs: []time.Duration{time.Hour}, watermark: -time.Hour, want: time.Hour},
		"OlderRun":      {reason: "A retried Job does not lower the bound.", runs: []time.Duration{time.Hour, 0}, watermark: -time.Hour, want: time.Hour},
		"DaysBehind":    {reason: "A final hour is a bound at any distance.", runs: []time.Duration{72 * time.Hour}, watermark: 71 * time.Hour, want: 72 * time.Hour},
		"WrongRun":      {reason: "A run far ahead that finalized nothing is ignored.", runs: []time.Duration{year}, watermark: -time.Hour},
		"AfterWrongRun": {reason: "The next run replaces a wrong hour.", runs: []time.Duration{year, time.Hour}, watermark: -time.Hour, want: time.Hour},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			r := start(t)
			r.createOffering("plain", fee)
			s := r.subscribe("deleted", "", "plain")
			r.awaitState(s, billed)
			for _, run := range tc.runs {
				if err := postgres.RecordChargeRun(t.Context(), r.pool, "default", noon.Add(run), noon.Add(run)); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := r.pool.Exec(t.Context(), `
				INSERT INTO subscription_watermarks (cluster_id, subscription_uid, finalized_through, updated_at)
				VALUES ('default', $1::text::uuid, $2, $2)`, string(s.UID), noon.Add(tc.watermark)); err != nil {
				t.Fatal(err)
			}

			if err := r.Delete(t.Context(), s); err != nil {
				t.Fatal(err)
			}
			r.awaitState(s, terminating)
			if got, want := s.Status.DeactivatedAt.Time, noon.Add(tc.want); !got.Equal(want) {
				t.Errorf("%s\ndeactivatedAt = %s, want %s", tc.reason, got, want)
			}
		})
	}
}
