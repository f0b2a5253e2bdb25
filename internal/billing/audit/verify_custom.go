package audit

import (
	"context"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// customCheck is the state of a verification for custom meters.
type customCheck struct {
	conn    *pgxpool.Conn   // Nil if no span has a custom meter.
	sources []charge.Source // Of the selected Subscription, if only one is.

	// Of the current batch.
	usage        *objects.CustomUsageStream
	dropped      postgres.DroppedSeries
	droppedBooks map[meterHour]int64 // The ID of each hour's PriceBook. Read only if series were dropped.
}

// A meterHour identifies one hour of a custom meter.
type meterHour struct {
	meter meter.Name
	unix  int64 // The start of the hour.
}

// connectCustom acquires the connection that streams the usage of custom meters, if a span
// has one. It uses its own pool, so that a cluster without custom meters needs no further connection.
func (v *verification) connectCustom(ctx context.Context, uid string) (release func(), err error) {
	var versions []int64
	for _, t := range v.spans {
		if len(t.calculator.Custom()) > 0 {
			versions = append(versions, t.versionID)
		}
	}
	if len(versions) == 0 {
		return func() {}, nil
	}
	if uid != "" {
		err := eachSources(ctx, v.pool, v.ClusterID, versions, func(_ int64, all []charge.Source) { v.custom.sources = append(v.custom.sources, all...) })
		if err != nil {
			return nil, err
		}
	}
	pool, err := open(ctx, v.Settings)
	if err != nil {
		return nil, err
	}
	if v.custom.conn, err = pool.Acquire(ctx); err != nil {
		pool.Close()
		return nil, fmt.Errorf("cannot connect to read the usage of custom meters: %w", err)
	}
	return func() {
		v.custom.conn.Release()
		pool.Close()
	}, nil
}

// openCustom checks the series of a batch, and opens v.custom.usage.
func (v *verification) openCustom(ctx context.Context, uid string, hours postgres.Hours) error {
	c := &v.custom
	q := postgres.SelectionQuery{ClusterID: v.ClusterID, Hours: hours}
	for _, t := range v.spans {
		t.custom = -1
		if w := t.windows(hours); len(t.calculator.Custom()) > 0 && w.First.Before(w.End) {
			t.custom = len(q.Subscriptions)
			q.Subscriptions = append(q.Subscriptions, postgres.CustomSubscription{
				UID: t.uid, VersionID: t.versionID, Active: t.active, Hours: postgres.Hours{First: w.First, End: w.End}, Meters: t.calculator.Custom(),
			})
		}
	}
	c.dropped = nil
	if len(q.Subscriptions) > 0 {
		stored := postgres.CustomQuery{ClusterID: v.ClusterID, Meters: q.Meters(), First: hours.First, End: hours.End}
		if err := c.readDropped(ctx, stored); err != nil {
			return err
		}
		if err := v.checkSeries(ctx, uid, stored); err != nil {
			return err
		}
		if err := postgres.PrepareInlineUsage(ctx, c.conn); err != nil {
			return err
		}
	}
	c.usage = objects.OpenCustomUsage(ctx, c.conn, q)
	return nil
}

// readDropped reads the hours whose series retention has dropped, and their PriceBooks.
func (c *customCheck) readDropped(ctx context.Context, q postgres.CustomQuery) error {
	dropped, err := postgres.ReadDroppedSeries(ctx, c.conn, q)
	if err != nil {
		return err
	}
	c.dropped = dropped
	if len(dropped) == 0 {
		return nil
	}
	hours, err := postgres.PricedHours(ctx, c.conn, q)
	if err != nil {
		return err
	}
	c.droppedBooks = make(map[meterHour]int64, len(hours))
	for _, h := range hours {
		c.droppedBooks[meterHour{meter: h.Meter, unix: h.Hour.Unix()}] = h.BookID
	}
	return nil
}

// checkSeries reports each series whose minutes do not add up to its total. A charge reads
// only one of the two.
func (v *verification) checkSeries(ctx context.Context, uid string, q postgres.CustomQuery) error {
	var namespaces []string
	if uid != "" {
		namespaces = namespacesOf(v.custom.sources)
	}
	return postgres.EachSeries(ctx, v.custom.conn, q, namespaces, func(s *charge.Series) error {
		if uid != "" && !s.SelectedBy(v.custom.sources) {
			return nil
		}
		if err := checkTotal(s); err != nil {
			v.reportf("series %q %s %s: %v", seriesName(s.Workload), instant(s.Hour), s.Source, err)
		}
		return nil
	})
}

// checkTotal returns an error unless the minutes of a series add up to its total.
func checkTotal(s *charge.Series) error {
	sum, err := s.Minutes.Sum(0, charge.MinutesPerHour)
	if err != nil {
		return err
	}
	if sum.Rat().Cmp(s.Total) != 0 {
		return fmt.Errorf("its minutes add up to %s, but its total is %s", sum, exact(s.Total))
	}
	return nil
}

// namespacesOf returns the namespaces in which sources can select a workload, or nil for all.
func namespacesOf(sources []charge.Source) []string {
	namespaces := map[string]bool{}
	for _, s := range sources {
		if s.Namespace == "" {
			return nil
		}
		namespaces[s.Namespace] = true
	}
	return slices.AppendSeq([]string{}, maps.Keys(namespaces))
}

// lastDigit is the precision of a stored quantity.
var lastDigit = new(big.Rat).SetFrac(big.NewInt(1), charge.DecimalQuantity(big.NewRat(1, 1)))

// take returns the usage of a span's hour. Where retention has dropped it, the quantities
// of the stored rows stand in, so that their prices are still checked.
func (c *customCheck) take(t *versionSpan, window time.Time, stored []postgres.RecordedCharge) ([]charge.Usage, error) {
	usage, err := c.usage.Take(t.custom, window)
	if err != nil {
		return nil, err
	}
	for _, row := range stored {
		if !c.dropped.Has(row.Source.Meter(), window) {
			continue
		}
		// Stored quantities are truncated. Half of the last digit keeps one that was stored
		// as zero above zero, so that it still yields a row.
		quantity := new(big.Rat).Quo(lastDigit, big.NewRat(2, 1))
		quantity.Add(quantity, row.Quantity)
		book := c.droppedBooks[meterHour{meter: row.Source.Meter(), unix: window.Unix()}]
		usage.Charged = append(usage.Charged, charge.Usage{Meter: row.Source, BookID: book, Quantity: quantity})
	}
	return usage.Charged, nil
}

// nearestAmount returns the amount to expect for a row whose usage was dropped. Its stored
// quantity is truncated, so a range of amounts is correct at the recomputed price. The result
// is the amount in that range that is closest to the stored one, or want.Amount on overflow.
func nearestAmount(want charge.Row, got postgres.RecordedCharge) money.Micros {
	least, err := money.Floor(new(big.Rat).Mul(got.Quantity, want.ExactPrice))
	if err != nil {
		return want.Amount
	}
	above := new(big.Rat).Add(got.Quantity, lastDigit)
	most, err := money.Floor(above.Mul(above, want.ExactPrice))
	if err != nil {
		return want.Amount
	}
	return min(max(got.Amount, least), most)
}
