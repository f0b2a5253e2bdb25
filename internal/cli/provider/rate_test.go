package provider

import (
	"io"
	"testing"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"
)

// TestReconcileRate sends a burst of 10,000 reconciles through the shared limiter, as a
// change to a large family (a tree of parent and child Subscriptions) would.
func TestReconcileRate(t *testing.T) {
	const objects = 10_000
	cases := map[string]struct {
		reason string
		args   []string
		want   bool
	}{
		"Default": {
			reason: "The default does not throttle a large family.",
		},
		"One": {
			reason: "The flag limits all controllers.",
			args:   []string{"--max-reconcile-rate=1"},
			want:   true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			f, err := parse(tc.args, io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			limiter := controllerOptions(f, logr.Discard(), clock.RealClock{}).Limiter
			waits := false
			for range objects {
				waits = waits || limiter.When("subscription/red/blue") > 0
			}
			if waits != tc.want {
				t.Errorf("%s: throttled: want %t, got %t", tc.reason, tc.want, waits)
			}
		})
	}
}
