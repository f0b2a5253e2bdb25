package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/test/bench"
)

// A DB is a temporary database.
type DB struct {
	Name, DSN string

	// Drop removes the database, even after cancellation, and logs a failure.
	Drop func()
}

// EmptyDatabase creates a database without connecting to it or migrating it.
func EmptyDatabase(ctx context.Context, env *bench.Env, name string) (DB, error) {
	db := DB{Name: fmt.Sprintf("bench_%s_%d_%d", name, os.Getpid(), time.Now().UnixNano())}
	err := WithAdmin(ctx, env, func(c *pgx.Conn) error {
		config := c.Config()
		db.DSN = fmt.Sprintf("host=%s port=%d user=%s password='%s' dbname=%s sslmode=disable", config.Host, config.Port, config.User, config.Password, db.Name)
		_, err := c.Exec(ctx, "CREATE DATABASE "+db.Name)
		return err
	})
	if err != nil {
		return DB{}, fmt.Errorf("cannot create a database: %w", err)
	}
	db.Drop = func() {
		ctx := context.WithoutCancel(ctx)
		err := WithAdmin(ctx, env, func(c *pgx.Conn) error {
			_, err := c.Exec(ctx, "DROP DATABASE "+db.Name+" WITH (FORCE)")
			return err
		})
		if err != nil {
			env.Logf("cannot drop database %s: %v", db.Name, err)
		}
	}
	return db, nil
}

// Database creates a migrated database. drop closes the pool and removes it.
func Database(ctx context.Context, env *bench.Env, name string) (_ *pgxpool.Pool, drop func(), err error) {
	db, err := EmptyDatabase(ctx, env, name)
	if err != nil {
		return nil, nil, err
	}
	pool, err := postgres.Open(ctx, postgres.Config{DSN: db.DSN})
	if err != nil {
		db.Drop()
		return nil, nil, err
	}
	return pool, func() {
		pool.Close()
		db.Drop()
	}, nil
}

// WithAdmin calls use with a connection to the maintenance database, which does
// not affect the statistics of a measured database.
func WithAdmin(ctx context.Context, env *bench.Env, use func(*pgx.Conn) error) error {
	c, err := pgx.Connect(ctx, env.PostgresDSN)
	if err != nil {
		return errors.New("cannot connect to the PostgreSQL server") // The cause may quote the DSN.
	}
	return errors.Join(use(c), c.Close(ctx))
}

// Checkpoint flushes dirty buffers, so that a run does not pay for earlier writes.
func Checkpoint(ctx context.Context, pool *pgxpool.Pool) error {
	if _, err := pool.Exec(ctx, "CHECKPOINT"); err != nil {
		return fmt.Errorf("cannot write a checkpoint: %w", err)
	}
	return nil
}
