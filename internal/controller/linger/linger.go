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
	// Delay is the longest time that [Wait] blocks.
	Delay = 40 * time.Millisecond

	// Full is the number of callers from which a request is sent at once.
	Full = 24
)

// Wait blocks for [Delay] or until ctx is done, unless the request has only one
// caller or is [Full]. Sequential callers, such as a cascade down a chain of parents,
// are therefore never delayed.
func Wait(ctx context.Context, callers int) {
	if callers < 2 || callers >= Full {
		return
	}
	timer := time.NewTimer(Delay)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}
