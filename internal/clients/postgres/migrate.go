package postgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"time"

	"github.com/golang-migrate/migrate/v4"
	"github.com/golang-migrate/migrate/v4/database"
	migratepgx "github.com/golang-migrate/migrate/v4/database/pgx/v5"
	"github.com/golang-migrate/migrate/v4/source"
	"github.com/golang-migrate/migrate/v4/source/iofs"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/provider-finops/provider-finops/migrations"
)

// versionTable stores the schema version. It avoids golang-migrate's default name,
// which another application may already use.
const versionTable = "finops_schema_migrations"

// libraryLockTimeout is long so that the caller's context limits the wait instead.
// golang-migrate's lock is normally free because migrationLock is taken first, but
// the session of a killed process holds it until its statement ends.
const libraryLockTimeout = time.Hour

// Migrate applies pending migrations, from cfg.MigrationDir if set. An up-to-date
// schema is only read and needs no lock or CREATE privilege. Among concurrent
// callers, one migrates and the others wait until it finishes or ctx is done.
//
// It fails if the schema is dirty, contains conflicting tables of another
// installation, or is newer than the migrations and cfg.AllowNewerSchema is false.
func Migrate(ctx context.Context, pool *pgxpool.Pool, cfg Config) error {
	err := upgrade(ctx, pool, cfg)
	if err == nil {
		return nil
	}
	if cause := context.Cause(ctx); cause != nil && !errors.Is(err, cause) {
		err = fmt.Errorf("%w (%w)", err, cause)
	}
	return redacted(err, pool.Config().ConnConfig.Password)
}

func upgrade(ctx context.Context, pool *pgxpool.Pool, cfg Config) error {
	files, latest, err := openMigrations(cfg.MigrationDir)
	if err != nil {
		return err
	}
	defer func() { _ = files.Close() }()

	state, err := readState(ctx, pool, cfg.Schema)
	if err != nil {
		return err
	}
	done, err := state.upToDate(latest, cfg.AllowNewerSchema)
	if err != nil {
		return err
	}
	if done {
		return nil
	}

	config := pool.Config().ConnConfig
	return withLock(ctx, config, migrationLock(cfg.Schema), -1, func(ctx context.Context) error {
		// The previous lock holder may already have migrated.
		state, err := readState(ctx, pool, cfg.Schema)
		if err != nil {
			return err
		}
		done, err := state.upToDate(latest, cfg.AllowNewerSchema)
		if err != nil {
			return err
		}
		if done {
			return nil
		}
		if err := prepareSchema(ctx, pool, cfg, state); err != nil {
			return err
		}
		if err := applyAll(ctx, config, files); err != nil {
			return err
		}
		if cfg.OnMigrated != nil {
			cfg.OnMigrated(state.Version, latest)
		}
		return nil
	})
}

// openMigrations returns the migrations and the version of the last one.
func openMigrations(dir string) (source.Driver, uint, error) {
	var from fs.FS = migrations.Files
	name := "the binary"
	if dir != "" {
		from = os.DirFS(dir)
		name = fmt.Sprintf("%q", dir)
	}
	files, err := iofs.New(from, ".")
	if err != nil {
		return nil, 0, fmt.Errorf("cannot read the migrations of %s: %w", name, err)
	}
	latest, err := files.First()
	if err != nil {
		return nil, 0, fmt.Errorf("cannot find any migration in %s: %w", name, err)
	}
	for {
		next, err := files.Next(latest)
		if errors.Is(err, fs.ErrNotExist) {
			return files, latest, nil
		}
		if err != nil {
			return nil, 0, fmt.Errorf("cannot read the migrations of %s: %w", name, err)
		}
		latest = next
	}
}

// applyAll runs the pending migrations on a dedicated connection.
func applyAll(ctx context.Context, config *pgx.ConnConfig, files source.Driver) error {
	ctx, done := context.WithCancel(ctx)
	defer done()

	db := openSQL(ctx, config)
	defer func() { _ = db.Close() }()

	driver, err := migratepgx.WithInstance(db, &migratepgx.Config{MigrationsTable: versionTable})
	if err != nil {
		return fmt.Errorf("cannot prepare table %q: %w", versionTable, err)
	}
	defer func() { _ = driver.Close() }()

	atomic := &atomicDriver{Driver: driver}
	m, err := migrate.NewWithInstance("files", files, "pgx5", atomic)
	if err != nil {
		return fmt.Errorf("cannot set up the migrations: %w", err)
	}
	m.LockTimeout = libraryLockTimeout
	context.AfterFunc(ctx, func() { m.GracefulStop <- true })

	if err := m.Up(); err != nil && !errors.Is(err, migrate.ErrNoChange) {
		return migrationError(atomic.next, err)
	}
	return ctx.Err()
}

// openSQL returns a database whose connections are closed when ctx is done, because
// golang-migrate does not accept a context.
func openSQL(ctx context.Context, config *pgx.ConnConfig) *sql.DB {
	config = config.Copy()
	config.Tracer = nil
	dial := config.DialFunc
	config.DialFunc = func(dialCtx context.Context, network, addr string) (net.Conn, error) {
		conn, err := dial(dialCtx, network, addr)
		if err != nil {
			return nil, err
		}
		context.AfterFunc(ctx, func() { _ = conn.Close() })
		return conn, nil
	}
	return stdlib.OpenDB(*config)
}

// migrationError shortens golang-migrate's error, which quotes the whole file.
func migrationError(version int, err error) error {
	var dbErr database.Error
	if !errors.As(err, &dbErr) {
		return fmt.Errorf("cannot apply the migrations: %w", err)
	}
	// The line number is valid only if PostgreSQL reported a position.
	var pgErr *pgconn.PgError
	if errors.As(dbErr.OrigErr, &pgErr) && pgErr.Position > 0 {
		return fmt.Errorf("cannot apply migration %d, line %d: %w", version, dbErr.Line, dbErr.OrigErr)
	}
	return fmt.Errorf("cannot apply migration %d: %w", version, dbErr.OrigErr)
}
