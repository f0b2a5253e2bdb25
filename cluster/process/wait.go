package process

import (
	"context"
	"fmt"
	"time"
)

// The pause between polls is a multiple of the last poll's duration, within limits. A
// poll that runs kubectl would otherwise take a whole CPU from the servers that it waits for.
const (
	pauseFactor = 3
	minPause    = 50 * time.Millisecond
	maxPause    = time.Second
)

// WaitFor polls until done returns nil. It fails if one of the given processes
// exits, or if ctx is cancelled, in which case the error wraps done's last error.
func WaitFor(ctx context.Context, what string, done func(context.Context) error, on ...*Process) error {
	for {
		began := time.Now()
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
		pause := min(max(pauseFactor*time.Since(began), minPause), maxPause)
		select {
		case <-ctx.Done():
			return fmt.Errorf("stopped waiting for %s (%w); last error: %w", what, context.Cause(ctx), last)
		case <-time.After(pause):
		}
	}
}
