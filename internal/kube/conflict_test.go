package kube

import (
	"context"
	"errors"
	"fmt"
	"testing"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestRetryOnConflict(t *testing.T) {
	conflict := kerrors.NewConflict(schema.GroupResource{Resource: "costjobs"}, "hourly", errors.New("it has changed"))
	timedOut := fmt.Errorf("cannot write: %w", context.DeadlineExceeded)
	canceled := fmt.Errorf("cannot write: %w", context.Canceled)
	rejected := errors.New("refused")
	cases := map[string]struct {
		reason    string
		attempts  []error // The last result repeats.
		want      error
		wantCalls int
	}{
		"Success":             {reason: "A success is not retried.", attempts: []error{nil}, wantCalls: 1},
		"OneConflict":         {reason: "A conflict is retried.", attempts: []error{conflict, nil}, wantCalls: 2},
		"PersistentConflict":  {reason: "Retries stop after five attempts.", attempts: []error{conflict}, want: conflict, wantCalls: 5},
		"OtherError":          {reason: "Other errors are not retried.", attempts: []error{rejected}, want: rejected, wantCalls: 1},
		"Timeout":             {reason: "A timeout is returned as an error.", attempts: []error{timedOut}, want: timedOut, wantCalls: 1},
		"Canceled":            {reason: "A cancellation is returned as an error.", attempts: []error{canceled}, want: canceled, wantCalls: 1},
		"ConflictThenTimeout": {reason: "The last error is returned, not the conflict.", attempts: []error{conflict, timedOut}, want: timedOut, wantCalls: 2},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			calls := 0
			err := RetryOnConflict(func() error {
				calls++
				return tc.attempts[min(calls, len(tc.attempts))-1]
			})
			if !errors.Is(err, tc.want) || (err == nil) != (tc.want == nil) || calls != tc.wantCalls {
				t.Errorf("%s\nwant %v after %d attempts, got %v after %d", tc.reason, tc.want, tc.wantCalls, err, calls)
			}
		})
	}
}
