package cloudimport

import (
	"context"
	"embed"
	"fmt"
	"maps"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/billing/focusfile"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

//go:embed sql
var sqlFiles embed.FS

var sqlFile = postgres.LoadSQL(sqlFiles)

// A Store changes the cloud bills of a cluster. Each method is one transaction.
type Store struct {
	Pool      *pgxpool.Pool
	ClusterID string
}

// A Source is the stored state of one.
type Source struct {
	Config

	Progress Progress
	Closed   map[bill.Month]focusfile.Settings // The settings that closed months keep.
}

// A session runs statements about one source.
type session struct {
	db              postgres.DB
	cluster, source string
	now             time.Time
}

func (s *session) query(purpose, sql string, args pgx.NamedArgs) postgres.Query {
	all := pgx.NamedArgs{"cluster_id": s.cluster, "source": s.source, "now": s.now}
	maps.Copy(all, args)
	return postgres.NewQuery(purpose, sql, all)
}

func (s *session) exec(ctx context.Context, purpose, sql string, args pgx.NamedArgs) error {
	if _, err := s.db.Exec(ctx, sql, s.query(purpose, sql, args).Args...); err != nil {
		return fmt.Errorf("cannot %s: %w", purpose, err)
	}
	return nil
}

func (s Store) session(source string, now time.Time) *session {
	return &session{db: s.Pool, cluster: s.ClusterID, source: source, now: now}
}

// write runs work under the lock that a close takes.
func (s Store) write(ctx context.Context, source string, now time.Time, work func(*session) error) error {
	return pgx.BeginTxFunc(ctx, s.Pool, pgx.TxOptions{IsoLevel: pgx.ReadCommitted}, func(tx pgx.Tx) error {
		if err := postgres.LockCloudBills(ctx, tx, s.ClusterID); err != nil {
			return err
		}
		// The statistics do not know the rows that the transaction adds.
		if _, err := tx.Exec(ctx, "SET LOCAL jit = off; SET LOCAL work_mem = '64MB'; SET LOCAL enable_nestloop = off"); err != nil {
			return fmt.Errorf("cannot prepare the transaction: %w", err)
		}
		return work(&session{db: tx, cluster: s.ClusterID, source: source, now: now})
	})
}

// Source returns a source. The error wraps store.ErrNotFound if there is none.
func (s Store) Source(ctx context.Context, name string) (Source, error) {
	return s.session(name, time.Time{}).load(ctx)
}

func (s *session) load(ctx context.Context) (Source, error) {
	type row struct {
		Source

		Seconds int64
	}
	rows, err := postgres.All[row](ctx, s.db, s.query("read the source", sqlFile("source"), nil))
	if err != nil {
		return Source{}, err
	}
	if len(rows) == 0 {
		return Source{}, fmt.Errorf("source %q %w: kubectl finops cloud-costs list shows the sources", s.source, store.ErrNotFound)
	}
	rows[0].CompleteAfter = time.Duration(rows[0].Seconds) * time.Second
	return rows[0].Source, nil
}

// Configure stores the settings of a source, and applies its exchange rates to the deliveries. A
// closed month only gets the rates that it lacks. It returns the months that have changed.
func (s Store) Configure(ctx context.Context, c Config, now time.Time) (changed []bill.Month, _ error) {
	err := s.write(ctx, c.Name, now, func(tx *session) (err error) {
		if err := tx.configure(ctx, c, c.CostJob); err != nil {
			return err
		}
		changed, err = tx.applyRates(ctx, c.Rates)
		return err
	})
	return changed, err
}

// Register records the source of a CostJob, or revives it, without changing any delivery.
func (s Store) Register(ctx context.Context, c Config, now time.Time) error {
	return s.session(c.Name, now).configure(ctx, c, true)
}

func (s *session) configure(ctx context.Context, c Config, revive bool) error {
	var firstMonth *time.Time
	if c.CostJob {
		firstMonth = new(bill.MonthOf(s.now).Start())
	}
	return s.exec(ctx, "store the source", sqlFile("configure"), pgx.NamedArgs{
		"first_month": firstMonth, "seconds": int64(c.CompleteAfter / time.Second), "settings": c.Settings.WithDefaults(),
		"rates": append(Rates{}, c.Rates...), "revive": revive,
	})
}

// SaveProgress stores what a run of a CostJob has read, and that it found no newer version of
// some months.
func (s Store) SaveProgress(ctx context.Context, source string, p Progress, checked []bill.Month, now time.Time) error {
	starts := make([]time.Time, len(checked))
	for i, month := range checked {
		starts[i] = month.Start()
	}
	return s.session(source, now).exec(ctx, "store the progress", sqlFile("save_progress"), pgx.NamedArgs{"progress": p, "checked": starts})
}

// Retire keeps a source's deliveries, but no close waits for it until it is imported again.
func (s Store) Retire(ctx context.Context, source string, now time.Time) error {
	return s.write(ctx, source, now, func(tx *session) error {
		if _, err := tx.load(ctx); err != nil {
			return err
		}
		const sql = "UPDATE cloud_sources SET retired_at = coalesce(retired_at, @now) WHERE cluster_id = @cluster_id AND source = @source"
		if err := tx.exec(ctx, "retire the source", sql, nil); err != nil {
			return err
		}
		return tx.forgetRefusals(ctx)
	})
}

// CostJobs returns the names of the sources of CostJobs that are not retired.
func (s Store) CostJobs(ctx context.Context) ([]string, error) {
	const sql = "SELECT source FROM cloud_sources WHERE cluster_id = $1 AND first_month IS NOT NULL AND retired_at IS NULL"
	return postgres.All[string](ctx, s.Pool, postgres.NewQuery("read the sources of cloud bills", sql, s.ClusterID))
}

// forgetRefusals makes the CostJobs read again what they could not store.
func (s *session) forgetRefusals(ctx context.Context) error {
	return s.exec(ctx, "reset the progress", sqlFile("forget_refusals"), nil)
}

// Remove deletes the export of a month, with its rows of other months. The delivery stays, even if
// it is empty, so that the next statement refunds a closed month. It returns the months that have changed.
func (s Store) Remove(ctx context.Context, source string, month bill.Month, now time.Time) (changed []bill.Month, _ error) {
	err := s.write(ctx, source, now, func(tx *session) (err error) {
		if changed, err = tx.remove(ctx, month); err != nil {
			return err
		}
		return tx.forgetRefusals(ctx)
	})
	return changed, err
}

func (s *session) remove(ctx context.Context, month bill.Month) ([]bill.Month, error) {
	source, err := s.load(ctx)
	if err != nil {
		return nil, err
	}
	removed, err := postgres.All[bill.Month](ctx, s.db, s.query("remove the export", sqlFile("remove_export"), pgx.NamedArgs{"period": month.Start(), "month": month.String()}))
	if err != nil {
		return nil, err
	}
	if len(removed) == 0 {
		return nil, fmt.Errorf("export of %s from source %q %w: kubectl finops cloud-costs list shows the months", month, s.source, store.ErrNotFound)
	}
	others, err := s.deleteCosts(ctx, month)
	if err != nil {
		return nil, err
	}
	return s.publishAll(ctx, append(others, month), source.Config)
}
