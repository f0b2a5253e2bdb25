package hour

import "time"

// Earlier returns the earlier of two times, or a if they are equal. The zero time
// has no special meaning: it is earlier than any real time.
func Earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// Later returns the later of two times, or a if they are equal. The zero time
// has no special meaning: any real time is later.
func Later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
