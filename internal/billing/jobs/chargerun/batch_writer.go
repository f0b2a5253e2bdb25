package chargerun

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math/big"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

const (
	// batchWriterConns is the number of the pool's connections that a batchWriter holds at once.
	batchWriterConns = 2

	// closeTimeout limits closing the read connections.
	closeTimeout = 5 * time.Second
)

// A batchWriter computes and stores the batches of a plan. It streams usage from
// one connection while it copies the resulting charges to another.
type batchWriter struct {
	db        database
	plan      plan
	maxAmount money.Micros

	readConn, writeConn *pgxpool.Conn
	customConn          *pgx.Conn            // Nil without custom meters.
	metered             []*subscriptionState // In the order staged on readConn.
	payers              []charge.Meters      // See payerOf.
	rows                []charge.Row         // Buffer reused by computeRows.

	totals batchTotals
}

// batchTotals accumulate over the batches of a run.
type batchTotals struct {
	counts   rowCounts
	tally    usageTally
	unbilled unbilledUsage
}

// openBatchWriter acquires and prepares the connections. The caller must call close.
func openBatchWriter(ctx context.Context, db database, p plan, maxAmount money.Micros) (*batchWriter, error) {
	w := &batchWriter{db: db, plan: p, maxAmount: maxAmount}
	w.totals.tally.sum = charge.Claims{}
	for _, s := range p.subs {
		if s.chargeable() && s.calculator.Metered() {
			w.metered = append(w.metered, s)
		}
	}
	if err := w.connect(ctx); err != nil {
		w.close(ctx)
		return nil, err
	}
	return w, nil
}

func (w *batchWriter) connect(ctx context.Context) (err error) {
	if err := w.connectCustom(ctx); err != nil {
		return err
	}
	if w.readConn, err = w.db.pool.Acquire(ctx); err != nil {
		return fmt.Errorf("cannot connect to read usage: %w", err)
	}
	if w.writeConn, err = w.db.pool.Acquire(ctx); err != nil {
		return fmt.Errorf("cannot connect to write charges: %w", err)
	}
	if len(w.metered) > 0 {
		if err := postgres.StageUsage(ctx, w.readConn, w.db.clusterID, w.meteredSubscriptions()); err != nil {
			return err
		}
	}
	return postgres.PrepareCharges(ctx, w.writeConn)
}

func (w *batchWriter) close(ctx context.Context) {
	if w.writeConn != nil {
		w.writeConn.Release()
	}
	// The read sessions are configured for usage queries, so they must not return to the pool.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
	defer cancel()
	if w.readConn != nil {
		_ = w.readConn.Hijack().Close(ctx)
	}
	if w.customConn != nil {
		_ = w.customConn.Close(ctx)
	}
}

// write stores a batch in one transaction. If its hours have no charges yet, it
// copies directly into the table; the run's lock excludes other writers.
func (w *batchWriter) write(ctx context.Context, b batch) error {
	var written, deleted int64
	w.totals.tally.hours = map[time.Time]charge.Claims{}
	w.totals.unbilled.batch = map[postgres.UnbilledKey]*big.Rat{}
	err := pgx.BeginFunc(ctx, w.writeConn, func(tx pgx.Tx) error {
		hasRows, err := postgres.HasCharges(ctx, tx, w.db.clusterID, b.hours)
		if err != nil {
			return err
		}
		if hasRows {
			written, deleted, err = w.merge(ctx, tx, b)
		} else {
			written, err = postgres.AddCharges(ctx, tx, w.db.clusterID, w.db.now, w.charges(ctx, b))
		}
		if err != nil {
			return err
		}
		if !b.closed {
			return nil
		}
		if err := postgres.AddUsageClaims(ctx, tx, w.db.allocationScope(), w.db.now, w.totals.tally.hours); err != nil {
			return err
		}
		if err := postgres.AddCustomUnbilled(ctx, tx, w.db.clusterID, w.db.now, w.totals.unbilled.rows()); err != nil {
			return err
		}
		if err := w.advanceWatermarks(ctx, tx, b, hasRows); err != nil {
			return err
		}
		return w.recountUsage(ctx, tx, b)
	})
	if err != nil {
		return fmt.Errorf("cannot charge the hours from %s to %s: %w", b.hours.First.Format(time.RFC3339), b.hours.End.Format(time.RFC3339), err)
	}
	w.totals.counts.written += written
	w.totals.counts.deleted += deleted
	w.totals.tally.commitBatch()
	return nil
}

// merge stages the batch, deletes the provisional rows that it no longer contains
// and upserts the rest.
func (w *batchWriter) merge(ctx context.Context, tx pgx.Tx, b batch) (written, deleted int64, err error) {
	if _, err = postgres.StageCharges(ctx, tx, w.charges(ctx, b)); err != nil {
		return 0, 0, err
	}
	if err = postgres.StageWindows(ctx, tx, w.chargedWindows(b)); err != nil {
		return 0, 0, err
	}
	if err = postgres.DisableNestedLoops(ctx, tx); err != nil {
		return 0, 0, err
	}
	if deleted, err = postgres.DeleteVanishedCharges(ctx, tx, w.db.clusterID, b.hours); err != nil {
		return 0, 0, err
	}
	written, err = postgres.MergeCharges(ctx, tx, w.db.clusterID, b.hours, w.db.now)
	return written, deleted, err
}

// advanceWatermarks records each Subscription's latest final hour (its watermark), after
// which the next run continues.
func (w *batchWriter) advanceWatermarks(ctx context.Context, tx pgx.Tx, b batch, staged bool) error {
	if !staged {
		if err := postgres.StageWindows(ctx, tx, w.chargedWindows(b)); err != nil {
			return err
		}
	}
	return postgres.AdvanceWatermarks(ctx, tx, w.db.clusterID, w.db.now)
}

// charges yields the rows of a batch by Subscription, consuming the usage stream
// in the same order. If any row of a Subscription fails or is implausible, all of
// its rows in the batch are omitted.
func (w *batchWriter) charges(ctx context.Context, b batch) iter.Seq2[postgres.Charge, error] {
	return func(yield func(postgres.Charge, error) bool) {
		usage := w.openUsage(ctx, b)
		defer usage.Close()
		custom, customOrder := w.openCustomUsage(ctx, b)
		defer custom.Close()

		meteredOrder := streamOrder{subs: w.metered}
		for _, s := range w.plan.subs {
			index := meteredOrder.indexOf(s)
			customIndex := customOrder.indexOf(s)
			if !s.chargeable() {
				continue
			}
			rows, err := w.computeRows(s, b, func(window time.Time) ([]charge.Usage, objects.CustomUsage, error) {
				taken, err := custom.Take(customIndex, window)
				return usage.Take(index, window), taken, err
			})
			if err := errors.Join(usage.Err(), custom.Err()); err != nil {
				yield(postgres.Charge{}, err)
				return
			}
			if err != nil {
				s.parkOrFail(err)
				continue
			}
			for _, row := range rows {
				if !yield(s.record(row), nil) {
					return
				}
			}
		}
	}
}

// computeRows returns the rows of one Subscription in a batch. The slice is valid
// until the next call.
func (w *batchWriter) computeRows(
	s *subscriptionState, b batch, usage func(time.Time) ([]charge.Usage, objects.CustomUsage, error),
) (rows []charge.Row, err error) {
	w.rows = w.rows[:0]
	w.totals.unbilled.pending = w.totals.unbilled.pending[:0]
	windows := b.windows(s)
	windows.Each(func(window time.Time) bool {
		measured, custom, readErr := usage(window)
		if readErr != nil {
			err = readErr
			return false
		}
		measured = append(measured, custom.Charged...)
		w.countUnbilled(s, b, window, measured, custom.Uncharged)
		rows, err = b.rows(s, window, measured)
		w.rows = append(w.rows, rows...)
		return err == nil
	})
	if err != nil {
		return nil, err
	}
	if err := s.calculator.CheckPlausible(w.rows, windows.Count(), w.maxAmount); err != nil {
		return nil, err
	}
	w.totals.unbilled.accept()
	return w.rows, nil
}

// chargedWindows yields, for each Subscription that the batch charged, its first
// hour and the last hour that is now final.
func (w *batchWriter) chargedWindows(b batch) iter.Seq[postgres.ChargedWindow] {
	return func(yield func(postgres.ChargedWindow) bool) {
		for _, s := range w.plan.subs {
			if !s.chargeable() || !s.windows.First.Before(b.hours.End) {
				continue
			}
			window := postgres.ChargedWindow{SubscriptionUID: s.uid, First: s.windows.First}
			if through, ok := s.calculator.FinalThrough(w.plan.pinned, b.windows(s)); ok {
				window.FinalizedThrough = through
			}
			if !yield(window) {
				return
			}
		}
	}
}
