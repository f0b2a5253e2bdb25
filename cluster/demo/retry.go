package demo

import (
	"context"
	"time"
)

const (
	waitTimeout   = 3 * time.Minute
	retryInterval = 300 * time.Millisecond // Each attempt starts a program.
)

// retry calls attempt until it succeeds. After waitTimeout, it returns the last error.
func retry(ctx context.Context, attempt func() error) error {
	deadline := time.Now().Add(waitTimeout)
	for {
		err := attempt()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(retryInterval):
		}
	}
}
