package chargerun

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/finops/charge"
	"github.com/provider-finops/provider-finops/internal/finops/hour"
	"github.com/provider-finops/provider-finops/internal/finops/pricing"
)

// maxBatchHours is how many closed hours one transaction holds at most. It is below
// the 168 of OPEN-CJ-18, so that a run that is cut off keeps most of its work.
const maxBatchHours = 24

// charge writes the closed hours, oldest first, and then the hour in progress.
// What goes wrong with a batch is recorded against everybody in it; the others
// go on.
func (r *run) charge(ctx context.Context) error {
	desk, err := r.openDesk(ctx)
	if err != nil {
		return err
	}
	defer desk.close(ctx)

	for _, b := range append(r.closedPasses(), r.current()) {
		if err := desk.write(ctx, b); err != nil {
			r.fail(b, err)
		}
		if ctx.Err() != nil {
			return fmt.Errorf("cannot go on charging: %w", context.Cause(ctx))
		}
	}
	desk.checkSources(ctx)
	return nil
}

// closedPasses cuts the closed hours into batches, leaving out those in which
// nobody has any.
func (r *run) closedPasses() []batch {
	first := r.pinned.Hour
	for _, s := range r.world.subs {
		if s.chargeable() && s.windows.Count() > 0 && s.windows.First.Before(first) {
			first = s.windows.First
		}
	}
	var passes []batch
	for ; first.Before(r.pinned.Hour); first = first.Add(maxBatchHours * hour.Length) {
		end := first.Add(maxBatchHours * hour.Length)
		if end.After(r.pinned.Hour) {
			end = r.pinned.Hour
		}
		b := r.closed(postgres.Hours{First: first, End: end})
		for _, s := range r.world.subs {
			if s.chargeable() && b.windows(s).Count() > 0 {
				passes = append(passes, b)
				break
			}
		}
	}
	return passes
}

// fail records an error of a batch against everybody who has an hour in it.
func (r *run) fail(b batch, err error) {
	for _, s := range r.world.subs {
		if s.chargeable() && b.windows(s).Count() > 0 {
			s.fail(err)
		}
	}
}

// write writes one batch, in one transaction. Hours that nobody has a row in
// take the short way into the table; the lock of the run keeps them so.
func (d *batchWriter) write(ctx context.Context, b batch) error {
	var written, deleted int64
	d.tally.hours = map[time.Time]charge.Claims{}
	err := pgx.BeginFunc(ctx, d.writeConn, func(tx pgx.Tx) error {
		hasRows, err := postgres.HasCharges(ctx, tx, d.ClusterID, b.hours)
		if err != nil {
			return err
		}
		if hasRows {
			written, deleted, err = d.merge(ctx, tx, b)
		} else {
			written, err = postgres.AddCharges(ctx, tx, d.ClusterID, d.now, d.charges(ctx, b))
		}
		if err != nil || !b.closed {
			return err
		}
		if err := d.storeTally(ctx, tx); err != nil {
			return err
		}
		return d.advanceWatermarks(ctx, tx, b, hasRows)
	})
	if err != nil {
		return fmt.Errorf("cannot settle the hours from %s to %s: %w", b.hours.First.Format(time.RFC3339), b.hours.End.Format(time.RFC3339), err)
	}
	d.written += written
	d.deleted += deleted
	d.tally.commitBatch()
	return nil
}

// merge brings the batch together with the rows that stand.
func (d *batchWriter) merge(ctx context.Context, tx pgx.Tx, b batch) (written, deleted int64, err error) {
	if _, err = postgres.StageCharges(ctx, tx, d.charges(ctx, b)); err != nil {
		return 0, 0, err
	}
	if err = postgres.StageWindows(ctx, tx, d.chargedWindows(b)); err != nil {
		return 0, 0, err
	}
	if err = postgres.ExpectMany(ctx, tx); err != nil {
		return 0, 0, err
	}
	if deleted, err = postgres.DeleteVanishedCharges(ctx, tx, d.ClusterID, b.hours); err != nil {
		return 0, 0, err
	}
	written, err = postgres.MergeCharges(ctx, tx, d.ClusterID, b.hours, d.now)
	return written, deleted, err
}

// advanceWatermarks raises the watermarks to what the batch has made final.
func (d *batchWriter) advanceWatermarks(ctx context.Context, tx pgx.Tx, b batch, staged bool) error {
	if !staged {
		if err := postgres.StageWindows(ctx, tx, d.chargedWindows(b)); err != nil {
			return err
		}
	}
	return postgres.AdvanceWatermarks(ctx, tx, d.ClusterID, d.now)
}

// charges computes the rows of a batch, Subscription by Subscription, while the
// usage they need arrives in the same order. A Subscription with a row that
// cannot be computed, or is not believed, has none in the batch.
func (d *batchWriter) charges(ctx context.Context, b batch) iter.Seq2[postgres.Charge, error] {
	return func(yield func(postgres.Charge, error) bool) {
		usage := d.openUsage(ctx, b)
		defer usage.Close()

		nextMetered := 0 // The place of the Subscription among the metered ones.
		for _, s := range d.world.subs {
			index := -1
			if nextMetered < len(d.metered) && d.metered[nextMetered] == s {
				index = nextMetered
				nextMetered++
			}
			if !s.chargeable() {
				continue
			}
			rows, err := d.computeRows(s, b, func(window time.Time) []charge.Usage { return usage.Take(index, window) })
			if err := usage.Err(); err != nil {
				yield(postgres.Charge{}, err)
				return
			}
			if err != nil {
				s.parkOrFail(err)
				continue
			}
			for _, row := range rows {
				c, err := s.toRecord(row)
				if !yield(c, err) || err != nil {
					return
				}
			}
		}
	}
}

// computeRows computes the rows of one Subscription in a batch. They are good until it
// is asked for the next one's.
func (d *batchWriter) computeRows(s *subscriptionState, b batch, usage func(time.Time) []charge.Usage) ([]charge.Row, error) {
	all := d.rows[:0]
	var rowErr error
	windows := b.windows(s)
	windows.Each(func(window time.Time) bool {
		measured := usage(window)
		d.countUnrated(s, b, window, measured)
		rows, err := b.rows(s, window, measured)
		all, rowErr = append(all, rows...), err
		return err == nil
	})
	d.rows = all
	if rowErr != nil {
		return nil, rowErr
	}
	return all, s.bill.Plausible(all, windows.Count(), d.MaxAmount)
}

// chargedWindows says what the batch speaks for: the hours of everybody who was not
// left out, and how far they are final now.
func (d *batchWriter) chargedWindows(b batch) iter.Seq[postgres.ChargedWindow] {
	return func(yield func(postgres.ChargedWindow) bool) {
		for _, s := range d.world.subs {
			if !s.chargeable() || !s.windows.First.Before(b.hours.End) {
				continue
			}
			window := postgres.ChargedWindow{SubscriptionUID: s.uid, First: s.windows.First}
			if through, ok := s.bill.FinalThrough(d.pinned, b.windows(s)); ok {
				window.FinalizedThrough = through
			}
			if !yield(window) {
				return
			}
		}
	}
}

// toRecord is a row as the database stores it.
func (s *subscriptionState) toRecord(row charge.Row) (postgres.Charge, error) {
	c := postgres.Charge{
		SubscriptionUID:       s.uid,
		WindowStart:           row.Window,
		Source:                string(row.Source),
		AmountMicros:          int64(row.Amount),
		QuantityCoefficient:   charge.DecimalQuantity(row.Quantity),
		QuantityDigits:        charge.QuantityDigits,
		Currency:              row.Currency,
		Finalized:             row.Finalized,
		OfferingVersionID:     s.offeringVersionID,
		SubscriptionVersionID: s.versionID,
		PricebookID:           row.BookID,
	}
	if row.Source == pricing.MeterSubscription {
		c.QuantityCoefficient, c.QuantityDigits = row.Quantity.Num(), 0 // Ticks are whole.
	}
	if row.UnitPrice != nil {
		price := int64(*row.UnitPrice)
		c.UnitPriceMicros = &price
	}
	if row.Details.IsZero() {
		return c, nil
	}
	details, err := json.Marshal(row.Details)
	if err != nil {
		return postgres.Charge{}, fmt.Errorf("cannot encode the details of a charge: %w", err)
	}
	c.Details = details
	return c, nil
}
