package collection

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// Settled reports whether a custom meter's hour will never be collected again.
func Settled(s State, d Doubt) bool { return s == Final || s == Empty || d == Missed }

// HoldExpired reports whether a doubt about a namespace no longer keeps hour h provisional.
func (l Limits) HoldExpired(h, now time.Time) bool {
	return !now.Before(h.Add(hour.Length + l.ConfirmAfter))
}

// MeterState returns the state and doubt of a custom meter's hour after it was measured.
// As with allocations, a doubtful hour stays open until it is confirmed. An hour without
// usage is no reason for doubt.
func (l Limits) MeterState(before Entry, healthy bool, pinned, now time.Time) (State, Doubt) {
	state := l.NextState(before, FetchResult{Items: 1, NoUsage: !healthy, StartedAt: now}, pinned, now)
	if healthy || !Closed(before.Hour, pinned, now) {
		return state, ""
	}
	return state, Unhealthy
}
