package main

import (
	"time"

	"k8s.io/utils/clock"
)

// offsetClock is business time at a distance from the machine's.
type offsetClock struct {
	clock.PassiveClock

	offset time.Duration
}

// businessClock returns the one clock a process takes business time from.
func businessClock(offset time.Duration) clock.PassiveClock {
	if offset == 0 {
		return clock.RealClock{}
	}
	return offsetClock{PassiveClock: clock.RealClock{}, offset: offset}
}

// Now is the machine's time, moved.
func (c offsetClock) Now() time.Time { return c.PassiveClock.Now().Add(c.offset) }

// Since is the moved time that has passed since t.
func (c offsetClock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }
