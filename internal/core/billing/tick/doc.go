// Package tick computes recurring subscription fees.
//
// A fee is a price per period, and a tick is one such period. The price is due at
// the end of each tick, its boundary. All boundaries are strictly after the
// Subscription's activation:
//
//	activation        b1             b2             b3
//	    |-------------|--------------|--------------|----- ...
//	      opening tick   full tick      full tick
//
// With the ActivatedAt alignment, boundaries are measured from the activation and
// every tick is full. The other alignments place them on hour, day or month
// boundaries, so the opening tick may be short and is prorated.
//
// The following rules apply:
//
//   - A window is charged for the boundaries in (start, end]. Adjacent windows
//     neither overlap nor leave gaps, so the parts of a span add up to its total.
//   - A deactivated Subscription is charged up to its snap: the first boundary at
//     or after the deactivation. The closing tick is charged in full.
//   - Exact terms prorate both the opening and the closing tick by the real length
//     of their periods. The closing tick is still due at the snap.
//   - minPeriods counts boundaries since the activation. It delays the removal of
//     a deleted Subscription and, if it is billed, is the earliest snap.
//
// All calculations take constant time. Times are UTC and truncated to seconds,
// counts and lengths are int64, products have arbitrary precision, and the result
// is rounded down once.
package tick
