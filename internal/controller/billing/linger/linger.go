// Package linger delays a request that concurrent reconciles share, so that more of
// them can join it.
//
// Without a delay, a fast server answers before a third caller arrives, and a burst of
// reconciles sends nearly one request each.
package linger

import (
	"context"
	"time"
)

const (
	// maxDelay is the longest time that [Wait] blocks. It checks for callers every step.
	maxDelay = 40 * time.Millisecond
	step     = 2 * time.Millisecond

	// enough callers end the wait. It is small compared with the number of workers, so
	// that waiting does not limit the throughput on a fast API server.
	enough = 6
)

// Wait blocks until a request has enough callers, for at most 40 ms or until ctx is done.
// It returns at once if there is only one caller, so that sequential reconciles, such as a
// cascade down a chain of parents, are not delayed.
func Wait(ctx context.Context, callers func() int) {
	if callers() < 2 {
		return
	}
	for waited := time.Duration(0); waited < maxDelay && callers() < enough; waited += step {
		select {
		case <-time.After(step):
		case <-ctx.Done():
			return
		}
	}
}
