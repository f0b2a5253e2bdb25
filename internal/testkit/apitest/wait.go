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
// last error.
func Eventually(t testing.TB, what string, check func(ctx context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), eventuallyTimeout)
	defer cancel()
	// Polling competes with the servers for CPU, so it slows down as the wait grows.
	start := time.Now()
	delay := wait.DelayFunc(func() time.Duration { return min(10*time.Millisecond+time.Since(start)/8, time.Second/2) })
	var last error
	err := delay.Until(ctx, true, true, func(ctx context.Context) (bool, error) {
		last = check(ctx)
		return last == nil, nil
	})
	if err != nil {
		t.Fatalf("timed out waiting for %s: %v", what, last)
	}
}
