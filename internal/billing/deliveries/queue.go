package deliveries

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
)

// Start records a run of the CostJob with a uid, and returns the earliest month that it may close
// and deliver: first or, if that is zero, the month before the CostJob's first run.
func (s Store) Start(ctx context.Context, uid string, first, lastClosed bill.Period, now time.Time) (bill.Period, error) {
	start, err := postgres.One[time.Time](ctx, s.DB, s.query("record the first month", sqlFile("start"), pgx.NamedArgs{
		"uid": uid, "first_month": optional(first), "first_open": lastClosed.To, "previous_month": bill.MonthOf(now).From.AddDate(0, -1, 0),
	}))
	return bill.MonthOf(start), err
}

// Queue adds the deliveries of the months that were closed since the last call, by anyone, and
// returns the starts of those months. They have no destinations until [Store.Route].
func (s Store) Queue(ctx context.Context, channels []string) ([]time.Time, error) {
	return postgres.All[time.Time](ctx, s.DB, s.query("queue the deliveries", sqlFile("queue"), pgx.NamedArgs{"channels": channels}))
}

// Route applies [delivery.Route] to the items of a channel that have an open delivery or belong
// to the latest close. A corrected address thus gets its statement, but not those of past years.
func (s Store) Route(ctx context.Context, channel delivery.Channel, destinations func(delivery.Delivery) []string, fallback []string) error {
	all, err := postgres.All[delivery.Delivery](ctx, s.DB, s.query("read the deliveries", sqlFile("routable"), pgx.NamedArgs{"channel": string(channel)}))
	if err != nil {
		return err
	}
	items, open := map[delivery.Item][]delivery.Delivery{}, map[delivery.Item]bool{}
	for _, d := range all {
		items[d.Item], open[d.Item] = append(items[d.Item], d), open[d.Item] || d.State.Open()
	}
	var (
		periods        []time.Time
		numbers, to    []string
		added, wasOpen []bool
	)
	for item, existing := range items {
		add, supersede := delivery.Route(existing, destinations(existing[0]), fallback)
		for i, destination := range append(add, supersede...) {
			periods, numbers, to = append(periods, bill.MonthNamed(item.Period).From), append(numbers, item.Number), append(to, destination)
			added, wasOpen = append(added, i < len(add)), append(wasOpen, open[item])
		}
	}
	if len(to) == 0 {
		return nil
	}
	_, err = s.exec(ctx, s.query("address the deliveries", sqlFile("route"), pgx.NamedArgs{
		"channel": string(channel), "periods": periods, "numbers": numbers, "destinations": to, "added": added, "was_open": wasOpen,
	}))
	return err
}

// ReusedNamespaces returns the names that several namespaces with Subscriptions have had.
func (s Store) ReusedNamespaces(ctx context.Context) (map[string]bool, error) {
	reused := map[string]bool{}
	return reused, postgres.Each(ctx, s.DB, s.query("read the namespaces", sqlFile("reused_namespaces"), nil), func(name *string) error {
		reused[*name] = true
		return nil
	})
}

// BeginAttempt counts an attempt before it is made. It returns false if a user has canceled or
// resent the delivery since it was read.
func (s Store) BeginAttempt(ctx context.Context, d delivery.Delivery, now time.Time) (bool, error) {
	return s.update(ctx, sqlFile("begin_attempt"), d, now, "")
}

// Record stores the outcome of an attempt: a success if failure is nil.
func (s Store) Record(ctx context.Context, d delivery.Delivery, failure error, now time.Time) error {
	sql, text := sqlFile("succeed"), ""
	if failure != nil {
		sql, text = sqlFile("fail"), printable(failure.Error())
	}
	_, err := s.update(ctx, sql, d, now, text)
	return err
}

func (s Store) update(ctx context.Context, sql string, d delivery.Delivery, now time.Time, failure string) (bool, error) {
	return s.exec(ctx, s.query("record a delivery", sql, pgx.NamedArgs{
		"period": bill.MonthNamed(d.Period).From, "channel": string(d.Channel), "number": d.Number, "destination": d.Destination,
		"resends": d.Resends, "now": now, "error": failure,
	}))
}

// exec reports whether a statement changed a row.
func (s Store) exec(ctx context.Context, q postgres.Query) (bool, error) {
	tag, err := s.DB.Exec(ctx, q.SQL, q.Args...)
	if err != nil {
		return false, fmt.Errorf("cannot %s: %w", q.Purpose, err)
	}
	return tag.RowsAffected() > 0, nil
}
