package linger

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"
)

func TestWait(t *testing.T) {
	cases := map[string]struct {
		reason   string
		callers  int           // At the start.
		arrival  time.Duration // The interval at which more arrive.
		canceled bool
		want     time.Duration
	}{
		"Alone":        {reason: "A single caller is not delayed.", callers: 1, arrival: time.Millisecond},
		"SlowArrivals": {reason: "The delay is limited.", callers: 2, arrival: time.Second, want: 40 * time.Millisecond},
		"FastArrivals": {reason: "The sixth caller ends the wait.", callers: 2, arrival: time.Millisecond, want: 4 * time.Millisecond},
		"Enough":       {reason: "Six callers are not delayed.", callers: 6, arrival: time.Second},
		"Canceled":     {reason: "Shutdown does not wait.", callers: 2, arrival: time.Second, canceled: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				if tc.canceled {
					cancel()
				}
				virtual := clock.RealClock{}
				start := virtual.Now()
				Wait(ctx, func() int { return tc.callers + int(virtual.Since(start)/tc.arrival) })
				if got := virtual.Since(start); got != tc.want {
					t.Errorf("%s\nWait() took %s, want %s", tc.reason, got, tc.want)
				}
			})
		})
	}
}
