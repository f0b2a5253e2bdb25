package objects

import (
	"context"
	"iter"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// A UsageStream reads the hourly usage of many Subscriptions from one SQL query. A
// Subscription is identified by its index in the list given to postgres.StageUsage.
// Rows are ordered by index and hour, and calls to Take must follow the same order.
type UsageStream struct {
	next  func() (postgres.Usage, error, bool)
	stop  func()
	count func(postgres.Usage)

	pending postgres.Usage // The next unconsumed row.
	taken   []charge.Usage
	done    bool
	err     error
}

// OpenUsage starts postgres.ReadUsage on db, which stays busy until Close. Before it
// returns, it passes the cluster's totals for the hours in q.TotalsFor to count.
func OpenUsage(ctx context.Context, db postgres.DB, q postgres.UsageQuery, count func(postgres.Usage)) *UsageStream {
	u := &UsageStream{count: count}
	u.next, u.stop = iter.Pull2(postgres.ReadUsage(ctx, db, q))
	u.advance()
	return u
}

// NoUsage returns an empty stream.
func NoUsage() *UsageStream { return &UsageStream{done: true, stop: func() {}} }

// Close ends the query and frees the connection.
func (u *UsageStream) Close() { u.stop() }

// Err returns the error that ended the stream, if any.
func (u *UsageStream) Err() error { return u.err }

// advance reads the next row into pending. Rows with a negative index are
// cluster totals, and go to count instead.
func (u *UsageStream) advance() {
	for {
		usage, err, more := u.next()
		u.pending = usage
		u.err = err
		u.done = !more || err != nil
		if u.done || usage.SubscriptionIndex >= 0 {
			return
		}
		u.count(usage)
	}
}

// Take returns the usage of the Subscription at index in the hour that starts at window,
// and discards earlier rows. A negative index has none. The result is valid until the next
// call.
func (u *UsageStream) Take(index int, window time.Time) []charge.Usage {
	u.taken = u.taken[:0]
	for !u.done && index >= 0 {
		a := u.pending
		if a.SubscriptionIndex > index || a.SubscriptionIndex == index && a.Hour.After(window) {
			break
		}
		if a.SubscriptionIndex == index && a.Hour.Equal(window) {
			u.taken = append(u.taken, a.Meters...)
		}
		u.advance()
	}
	return u.taken
}
