package postgres

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	// defaultMaxConns limits the pool unless the DSN sets pool_max_conns. The
	// controllers and jobs send few statements; many pods share one server.
	defaultMaxConns = 4

	// pingAfterIdle is the idle time after which a connection is pinged before
	// reuse. Back-to-back statements skip the ping, and a connection that
	// PostgreSQL has closed is replaced instead of failing a statement.
	pingAfterIdle = 50 * time.Millisecond

	pingTimeout     = 5 * time.Second
	shutdownTimeout = 2 * time.Second
	connectTimeout  = 10 * time.Second

	// lockTimeout applies unless the DSN sets lock_timeout. A run that waited
	// indefinitely would appear healthy while blocking other runs.
	lockTimeout = "60s"

	maxConnIdleTime = 5 * time.Minute
)

// Config configures the connection pool and schema migration.
type Config struct {
	// DSN is the connection string as the user gave it: a postgres:// or
	// postgresql:// URL, or key=value pairs. It is a secret.
	DSN string

	// Schema contains all of the provider's tables (FINOPS_DB_SCHEMA) and is
	// created if missing. If empty, the connection's search path is used.
	Schema string

	// Owner identifies this cluster. See [ClaimCluster].
	Owner Owner

	// CheckLocation makes Prepare fail with ErrWrongLocation unless Schema and
	// Owner.ClusterID are what Locate returns.
	CheckLocation bool

	// MigrationDir replaces the embedded migrations (FINOPS_MIGRATION_DIR).
	MigrationDir string

	// RequiredConns is the number of connections that the caller holds at once.
	// A lower pool_max_conns would deadlock and is raised to this value.
	RequiredConns int32

	// Application is the application_name, unless the DSN sets one. It defaults
	// to provider-finops.
	Application string

	// Tracer, if set, is called for every statement.
	Tracer pgx.QueryTracer

	// AllowNewerSchema accepts a schema migrated by a newer release. Collectors set
	// it because their pods can outlive a controller upgrade. Migrations are
	// backward compatible with them.
	AllowNewerSchema bool

	// OnMigrated, if set, is called after this process has migrated the schema.
	// from is 0 for an empty database.
	OnMigrated func(from, to uint)
}

// Validate checks the connection string and the schema name without connecting.
func (c Config) Validate() error {
	c.Schema = TrimSetting(c.Schema)
	_, err := parse(c)
	return err
}

// Open connects, applies pending migrations and claims the cluster ID, all within
// the deadline of ctx. Its errors never contain the password.
func Open(ctx context.Context, cfg Config) (*pgxpool.Pool, error) {
	pool, err := NewPool(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if err := Prepare(ctx, pool, cfg); err != nil {
		Close(ctx, pool)
		return nil, err
	}
	return pool, nil
}

// Close closes a pool and waits for its sessions to end. Once ctx is done, it waits
// at most shutdownTimeout: with an unresponsive server, pgx would outlast the
// termination grace period, and exiting closes the connections anyway.
func Close(ctx context.Context, pool *pgxpool.Pool) {
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		pool.Close()
	}()
	select {
	case <-closed:
		return
	case <-ctx.Done():
	}
	select {
	case <-closed:
	case <-time.After(shutdownTimeout):
	}
}

// Prepare applies pending migrations and claims the cluster ID.
func Prepare(ctx context.Context, pool *pgxpool.Pool, cfg Config) error {
	if cfg.CheckLocation {
		if err := checkLocation(ctx, cfg); err != nil {
			return err
		}
	}
	if err := Migrate(ctx, pool, cfg); err != nil {
		return err
	}
	return redacted(ClaimCluster(ctx, pool, cfg.Owner), pool.Config().ConnConfig.Password)
}

// NewPool returns a pool that connects lazily, so a process can start while the
// database is unavailable. Call [Prepare] before using it.
func NewPool(ctx context.Context, cfg Config) (*pgxpool.Pool, error) {
	config, err := parse(cfg)
	if err != nil {
		return nil, err
	}
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, redacted(fmt.Errorf("cannot set up the connection pool: %w", err), config.ConnConfig.Password)
	}
	return pool, nil
}

func parse(cfg Config) (*pgxpool.Config, error) {
	config, err := parseDSN(cfg.DSN)
	if err != nil {
		return nil, err
	}
	config.MaxConns = max(config.MaxConns, cfg.RequiredConns)
	config.MaxConnIdleTime = maxConnIdleTime
	config.PingTimeout = pingTimeout
	config.ShouldPing = func(_ context.Context, p pgxpool.ShouldPingParams) bool {
		return p.IdleDuration > pingAfterIdle
	}
	config.AfterConnect = readInUTC

	conn := config.ConnConfig
	conn.Tracer = cfg.Tracer
	if conn.ConnectTimeout == 0 {
		conn.ConnectTimeout = connectTimeout
	}
	if conn.RuntimeParams["application_name"] == "" {
		conn.RuntimeParams["application_name"] = "provider-finops"
		if cfg.Application != "" {
			conn.RuntimeParams["application_name"] = cfg.Application
		}
	}
	if conn.RuntimeParams["lock_timeout"] == "" && !strings.Contains(conn.RuntimeParams["options"], "lock_timeout") {
		conn.RuntimeParams["lock_timeout"] = lockTimeout
	}
	if cfg.Schema != "" {
		if err := checkSchemaName(cfg.Schema); err != nil {
			return nil, err
		}
		conn.RuntimeParams["search_path"] = pgx.Identifier{cfg.Schema}.Sanitize()
	}
	// These modes guess parameter types and return text, which breaks JSON parameters
	// and row checksums. The replacement avoids named prepared statements too.
	if mode := conn.DefaultQueryExecMode; mode == pgx.QueryExecModeExec || mode == pgx.QueryExecModeSimpleProtocol {
		conn.DefaultQueryExecMode = pgx.QueryExecModeDescribeExec
	}
	setUpSessions(&conn.Config)
	return config, nil
}

// readInUTC scans timestamps as UTC regardless of the local time zone.
func readInUTC(_ context.Context, conn *pgx.Conn) error {
	conn.TypeMap().RegisterType(&pgtype.Type{
		Name:  "timestamptz",
		OID:   pgtype.TimestamptzOID,
		Codec: &pgtype.TimestamptzCodec{ScanLocation: time.UTC},
	})
	return nil
}

// checkSchemaName rejects names that PostgreSQL reserves or would silently truncate.
func checkSchemaName(name string) error {
	const longest = 63 // NAMEDATALEN - 1
	switch {
	case len(name) > longest:
		return fmt.Errorf("cannot use schema %q: the name is longer than %d bytes", name, longest)
	case strings.HasPrefix(name, "pg_") || name == "information_schema":
		return fmt.Errorf("cannot use schema %q: the name is reserved by PostgreSQL", name)
	case strings.ContainsRune(name, 0):
		return errors.New("cannot use a schema whose name contains a NUL byte")
	}
	return nil
}
