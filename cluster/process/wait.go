package process

import (
	"context"
	"fmt"
	"time"
)

const pollInterval = 50 * time.Millisecond

// WaitFor polls until done returns nil. It fails if one of the given processes
// exits, or if ctx is cancelled, in which case the error wraps done's last error.
func WaitFor(ctx context.Context, what string, done func(context.Context) error, on ...*Process) error {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		last := done(ctx)
		if last == nil {
			return nil
		}
		for _, p := range on {
			select {
			case <-p.Done():
				return fmt.Errorf("cannot wait for %s: %w", what, p.Ended())
			default:
			}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("stopped waiting for %s (%w); last error: %w", what, context.Cause(ctx), last)
		case <-tick.C:
		}
	}
}
