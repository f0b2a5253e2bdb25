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
		callers  int
		canceled bool
		want     time.Duration
	}{
		"Alone":      {reason: "A single caller is not delayed.", callers: 1},
		"Shared":     {reason: "A second caller suggests that more will follow.", callers: 2, want: 40 * time.Millisecond},
		"AlmostFull": {reason: "There is room for one more caller.", callers: 23, want: 40 * time.Millisecond},
		"Full":       {reason: "A full request is not delayed.", callers: 24},
		"Canceled":   {reason: "Shutdown does not wait.", callers: 2, canceled: true},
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
				Wait(ctx, tc.callers)
				if got := virtual.Since(start); got != tc.want {
					t.Errorf("%s\nWait() took %s, want %s", tc.reason, got, tc.want)
				}
			})
		})
	}
}
