package catalogapitest

import (
	"sync/atomic"
	"time"
)

// A Clock runs in real time, as settle periods require, and can also skip ahead. That
// does not wake the controllers: their work queues use the system clock.
type Clock struct{ offset atomic.Int64 }

// Now implements clock.PassiveClock.
func (c *Clock) Now() time.Time { return time.Now().Add(time.Duration(c.offset.Load())) }

// Since implements clock.PassiveClock.
func (c *Clock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

// Skip moves the clock forward.
func (c *Clock) Skip(d time.Duration) { c.offset.Add(int64(d)) }
