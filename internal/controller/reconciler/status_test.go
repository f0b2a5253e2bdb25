package reconciler

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

func TestConcurrentWritesAreLimited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		statuses, respond := NewStatusWriter(nil), make(chan error)
		var sent atomic.Int32
		send := func() error {
			sent.Add(1)
			return <-respond
		}
		for range 20 {
			go func() {
				if err := statuses.write(t.Context(), &v1alpha1.Subscription{}, send); err != nil {
					t.Error(err)
				}
			}()
		}
		synctest.Wait()
		if got := sent.Load(); got != 16 {
			t.Errorf("%d writes are in flight, want 16", got)
		}

		canceled, cancel := context.WithCancel(t.Context())
		cancel()
		if err := statuses.write(canceled, &v1alpha1.Subscription{}, send); !errors.Is(err, context.Canceled) {
			t.Errorf("write() with a canceled context = %v, want %v", err, context.Canceled)
		}

		close(respond)
		synctest.Wait()
		if got := sent.Load(); got != 20 {
			t.Errorf("%d writes were sent, want 20", got)
		}
	})
}
