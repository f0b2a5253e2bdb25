package process

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitForPausesInProportion(t *testing.T) {
	cases := map[string]struct {
		reason      string
		poll, pause time.Duration
	}{
		"Instant":  {reason: "A cheap poll notices a change soon.", pause: 50 * time.Millisecond},
		"Kubectl":  {reason: "Polling takes a quarter of the time.", poll: 100 * time.Millisecond, pause: 300 * time.Millisecond},
		"Blocking": {reason: "A poll that waits is not expensive.", poll: time.Minute, pause: time.Second},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var ended time.Time
				err := WaitFor(t.Context(), "the second poll", func(context.Context) error {
					if !ended.IsZero() {
						return nil
					}
					ended = <-time.After(tc.poll)
					return errors.New("not yet")
				})
				if got := time.Since(ended); err != nil || got != tc.pause {
					t.Errorf("%s\ngot a pause of %s and error %v, want %s", tc.reason, got, err, tc.pause)
				}
			})
		})
	}
}
