package apitest

import (
	"context"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// eventuallyTimeout can be long because only failing tests reach it.
const eventuallyTimeout = 2 * time.Minute

// Eventually polls until check returns nil. On timeout, it fails the test with the
// last error. Polling competes with the servers for CPU, so it slows down as the wait grows.
func Eventually(t testing.TB, what string, check func(ctx context.Context) error) {
	t.Helper()
	start := time.Now()
	poll(t, what, func() time.Duration { return min(10*time.Millisecond+time.Since(start)/8, time.Second/2) }, check)
}

// Poll is like Eventually with a fixed interval of 20 ms, for a check that counts its
// calls or injects a fault in each.
func Poll(t testing.TB, what string, check func(ctx context.Context) error) {
	t.Helper()
	poll(t, what, func() time.Duration { return 20 * time.Millisecond }, check)
}

func poll(t testing.TB, what string, delay wait.DelayFunc, check func(ctx context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), eventuallyTimeout)
	defer cancel()
	var last error
	err := delay.Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		last = check(ctx)
		return last == nil, nil
	})
	if err != nil {
		t.Fatalf("timed out waiting for %s: %v", what, last)
	}
}
