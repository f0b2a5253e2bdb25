package objects

import (
	"context"
	"iter"
	"maps"
	"math/big"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A CustomUsageStream reads the measured and declared usage of custom meters, for any number
// of Subscriptions, with at most three statements. Calls to Take must be ordered by index and hour.
type CustomUsageStream struct {
	subscriptions []postgres.CustomSubscription
	declarations  map[string][]charge.Declaration
	declaredBooks map[meterHour]int64

	next    func() (postgres.SelectedSeries, error, bool)
	stop    func()
	pending postgres.SelectedSeries // The next unconsumed row.
	done    bool
	err     error
}

type meterHour struct {
	meter meter.Name
	unix  int64
}

// OpenCustomUsage starts reading on db, which stays busy until Close. Without Subscriptions
// it does not use db. Check Err after Take. See also [postgres.ReadSelectedSeries].
func OpenCustomUsage(ctx context.Context, db postgres.DB, q postgres.SelectionQuery) *CustomUsageStream {
	u := &CustomUsageStream{subscriptions: q.Subscriptions, declaredBooks: map[meterHour]int64{}, stop: func() {}, done: true}
	if len(q.Subscriptions) > 0 {
		u.open(ctx, db, q)
	}
	return u
}

func (u *CustomUsageStream) open(ctx context.Context, db postgres.DB, q postgres.SelectionQuery) {
	uids := make([]string, len(q.Subscriptions))
	for i := range q.Subscriptions {
		uids[i] = q.Subscriptions[i].UID
	}
	if u.declarations, u.err = postgres.DeclarationsDuring(ctx, db, q.ClusterID, uids, q.Hours); u.err != nil {
		return
	}
	var hours []postgres.PricedHour
	hours, u.err = postgres.PricedHours(ctx, db, postgres.CustomQuery{ClusterID: q.ClusterID, Meters: q.Meters(), First: q.Hours.First, End: q.Hours.End})
	for _, h := range hours {
		if h.Declared {
			u.declaredBooks[meterHour{h.Meter, h.Hour.Unix()}] = h.BookID
		}
	}
	if len(u.declaredBooks) < len(hours) {
		u.next, u.stop = iter.Pull2(postgres.ReadSelectedSeries(ctx, db, q))
		u.advance()
	}
}

// Close ends the query and frees the connection.
func (u *CustomUsageStream) Close() { u.stop() }

// Err returns the error that ended the stream, if any.
func (u *CustomUsageStream) Err() error { return u.err }

func (u *CustomUsageStream) advance() {
	series, err, more := u.next()
	u.pending = series
	u.err = err
	u.done = !more || err != nil
}

// CustomUsage is one hour of a Subscription.
type CustomUsage struct {
	// Charged is the input of [charge.Calculator.ClosedRows], next to the built-in usage.
	Charged []charge.Usage

	// Uncharged are declared quantities of meters that the Offering does not charge, or
	// that are not of the declared kind.
	Uncharged []charge.Usage
}

// Take returns the usage of the Subscription at index in the hour that starts at window,
// and discards earlier rows. A negative index has none. An error means that stored minutes
// are malformed, and concerns only this Subscription.
func (u *CustomUsageStream) Take(index int, window time.Time) (CustomUsage, error) {
	if index < 0 {
		return CustomUsage{}, nil
	}
	s := &u.subscriptions[index]
	usage := u.declared(s, window)
	first, end := charge.ActiveMinutes(s.Active, window)
	for ; !u.done; u.advance() {
		series := &u.pending
		if series.SubscriptionIndex > index || series.SubscriptionIndex == index && series.Hour.After(window) {
			break
		}
		if series.SubscriptionIndex < index || series.Hour.Before(window) {
			continue
		}
		quantity, err := series.Quantity(first, end)
		if err != nil {
			return CustomUsage{}, err
		}
		quantity.Mul(quantity, big.NewRat(series.Copies, 1))
		usage.Charged = append(usage.Charged, charge.Usage{Meter: series.Source, BookID: series.BookID, Quantity: quantity})
	}
	return usage, nil
}

func (u *CustomUsageStream) declared(s *postgres.CustomSubscription, window time.Time) (usage CustomUsage) {
	history := u.declarations[s.UID]
	if len(history) == 0 {
		return usage
	}
	quantities := charge.Declared(history, s.Active, window)
	for _, source := range slices.Sorted(maps.Keys(quantities)) {
		if book, declared := u.declaredBooks[meterHour{source.Meter(), window.Unix()}]; declared && s.Meters.Cover(source) {
			usage.Charged = append(usage.Charged, charge.Usage{Meter: source, BookID: book, Quantity: quantities[source]})
		} else {
			usage.Uncharged = append(usage.Uncharged, charge.Usage{Meter: source, Quantity: quantities[source]})
		}
	}
	return usage
}
