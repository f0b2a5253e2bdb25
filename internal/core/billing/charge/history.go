package charge

import "time"

// A History selects the version of an object that applies at a time. Each version applies
// until the next one starts, and the first also covers all earlier time.
type History[V any] []Revision[V]

// A Revision is a version and the time from which it applies.
type Revision[V any] struct {
	From    time.Time
	Version V
}

// Index returns the position of the version that applies at t. h must not be empty.
func (h History[V]) Index(t time.Time) int {
	i := len(h) - 1
	for i > 0 && h[i].From.After(t) {
		i--
	}
	return i
}

// Span returns the part of [first, end) for which Index returns i. The versions must
// start within that range, in ascending order.
func (h History[V]) Span(i int, first, end time.Time) (from, to time.Time) {
	if i > 0 {
		first = h[i].From
	}
	if i+1 < len(h) {
		end = h[i+1].From
	}
	return first, end
}
