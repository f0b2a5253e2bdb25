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
	var last error
	err := wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, eventuallyTimeout, true, func(ctx context.Context) (bool, error) {
		last = check(ctx)
		return last == nil, nil
	})
	if err != nil {
		t.Fatalf("timed out waiting for %s: %v", what, last)
	}
}
