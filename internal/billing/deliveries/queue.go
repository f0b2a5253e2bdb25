package deliveries

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/delivery"
)

// Start records a run of the CostJob with a uid, and returns the earliest month that it may close
// and deliver: first or, if that is zero, the month before the CostJob's first run. It also
// reports whether the CostJob has replaced another.
func (s Store) Start(ctx context.Context, uid string, first, lastClosed bill.Month, now time.Time) (bill.Month, bool, error) {
	type row struct {
		FirstMonth bill.Month
		Replaced   bool
	}
	start, err := postgres.One[row](ctx, s.DB, s.query("record the first month", sqlFile("start"), pgx.NamedArgs{
		"uid": uid, "first_month": optional(first), "first_open": lastClosed.End(), "previous_month": bill.MonthOf(now).Start().AddDate(0, -1, 0),
	}))
	if err != nil {
		return 0, false, err
	}
	return start.FirstMonth, start.Replaced, nil
}

// Queue adds the deliveries of the months that were closed since the last call, by anyone, and
// returns the starts of those months. They have no destinations until [Store.Route].
func (s Store) Queue(ctx context.Context, channels []string) ([]bill.Month, error) {
	return postgres.All[bill.Month](ctx, s.DB, s.query("queue the deliveries", sqlFile("queue"), pgx.NamedArgs{"channels": channels}))
}

// Route applies [delivery.Route] to the items of a channel that have an open delivery.
func (s Store) Route(ctx context.Context, channel delivery.Channel, destinations func(delivery.Delivery) []string, fallback []string) error {
	all, err := postgres.All[delivery.Delivery](ctx, s.DB, s.query("read the deliveries", sqlFile("routable"), pgx.NamedArgs{"channel": string(channel)}))
	if err != nil {
		return err
	}
	items := map[delivery.Item][]delivery.Delivery{}
	for _, d := range all {
		items[d.Item] = append(items[d.Item], d)
	}
	var (
		periods     []time.Time
		numbers, to []string
		added       []bool
	)
	for item, existing := range items {
		add, supersede := delivery.Route(existing, destinations(existing[0]), fallback)
		for i, destination := range append(add, supersede...) {
			periods = append(periods, item.Period.Start())
			numbers = append(numbers, item.Number)
			to = append(to, destination)
			added = append(added, i < len(add))
		}
	}
	if len(to) == 0 {
		return nil
	}
	_, err = s.exec(ctx, s.query("address the deliveries", sqlFile("route"), pgx.NamedArgs{
		"channel": string(channel), "periods": periods, "numbers": numbers, "destinations": to, "added": added,
	}))
	return err
}

// Namespaces returns the history of the names of namespaces with Subscriptions.
func (s Store) Namespaces(ctx context.Context) (map[string]delivery.NamespaceHistory, error) {
	all := map[string]delivery.NamespaceHistory{}
	return all, postgres.Each(ctx, s.DB, s.query("read the namespaces", sqlFile("namespaces"), nil), func(h *delivery.NamespaceHistory) error {
		all[h.Name] = *h
		return nil
	})
}

// CloseIDs returns, by month, an ID for each close with an open upload. It differs between
// installations, and between two closes of a month.
func (s Store) CloseIDs(ctx context.Context) (map[bill.Month]string, error) {
	type row struct {
		Period bill.Month
		ID     string
	}
	ids := map[bill.Month]string{}
	return ids, postgres.Each(ctx, s.DB, s.query("read the closes", sqlFile("close_ids"), nil), func(r *row) error {
		ids[r.Period] = r.ID
		return nil
	})
}

// BeginAttempt counts an attempt before it is made. It returns false if a user has canceled or
// resent the delivery since it was read.
func (s Store) BeginAttempt(ctx context.Context, d delivery.Delivery, now time.Time) (bool, error) {
	return s.update(ctx, sqlFile("begin_attempt"), d, pgx.NamedArgs{"now": now})
}

// Record stores a success if failure is nil, and otherwise the failure and how far it got.
func (s Store) Record(ctx context.Context, d delivery.Delivery, stage delivery.Stage, failure error, now time.Time) error {
	sql := sqlFile("succeed")
	args := pgx.NamedArgs{"now": now}
	if failure != nil {
		sql = sqlFile("fail")
		args = pgx.NamedArgs{
			"error":     Printable(failure.Error()),
			"backs_off": stage == delivery.NotAccepted || stage == delivery.Unconfirmed,
			"not_sent":  stage == delivery.NotSent || stage == delivery.NotAccepted,
		}
	}
	_, err := s.update(ctx, sql, d, args)
	return err
}

func (s Store) update(ctx context.Context, sql string, d delivery.Delivery, args pgx.NamedArgs) (bool, error) {
	maps.Copy(args, pgx.NamedArgs{
		"period": d.Period.Start(), "channel": string(d.Channel), "number": d.Number, "destination": d.Destination, "resends": d.Resends,
	})
	return s.exec(ctx, s.query("record a delivery", sql, args))
}

// exec reports whether a statement changed a row.
func (s Store) exec(ctx context.Context, q postgres.Query) (bool, error) {
	tag, err := s.DB.Exec(ctx, q.SQL, q.Args...)
	if err != nil {
		return false, fmt.Errorf("cannot %s: %w", q.Purpose, err)
	}
	return tag.RowsAffected() > 0, nil
}
