package provider

import (
	"time"

	"k8s.io/utils/clock"
)

// offsetClock adds --clock-offset to the system time.
type offsetClock struct {
	clock.PassiveClock

	offset time.Duration
}

// businessClock returns the clock for all billing and lifecycle decisions.
func businessClock(offset time.Duration) clock.PassiveClock {
	if offset == 0 {
		return clock.RealClock{}
	}
	return offsetClock{PassiveClock: clock.RealClock{}, offset: offset}
}

// Now returns the system time plus the offset.
func (c offsetClock) Now() time.Time { return c.PassiveClock.Now().Add(c.offset) }

// Since returns the time from t to Now.
func (c offsetClock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }
