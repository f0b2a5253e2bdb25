package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// prepareSchema makes sure that the first migration creates its tables in the
// configured schema, and that they do not duplicate the cluster's existing ones.
func prepareSchema(ctx context.Context, pool *pgxpool.Pool, cfg Config, state schemaState) error {
	switch {
	case cfg.Schema == "" || state.HasSchema && state.HasVersions:
		return nil
	case state.HasSchema:
		return rejectIgnoredSchema(ctx, cfg)
	}
	if _, err := pool.Exec(ctx, "CREATE SCHEMA IF NOT EXISTS "+pgx.Identifier{cfg.Schema}.Sanitize()); err != nil {
		return fmt.Errorf("cannot create schema %q: %w", cfg.Schema, err)
	}
	state, err := readState(ctx, pool, cfg.Schema)
	if err == nil && !state.HasSchema {
		return fmt.Errorf("cannot use schema %q: current_schema() is %q; grant the role USAGE and CREATE on the schema", cfg.Schema, state.Home)
	}
	return err
}

// rejectIgnoredSchema fails if the connection goes through a pooler, such as PgBouncer,
// and the cluster already has rows in the role's default schema. Earlier releases set
// search_path as a startup parameter, which a pooler can drop, so they may have written
// there instead of to the configured schema.
func rejectIgnoredSchema(ctx context.Context, cfg Config) error {
	pool, err := NewPool(ctx, Config{DSN: cfg.DSN, Application: cfg.Application})
	if err != nil {
		return err
	}
	defer Close(ctx, pool)
	return pool.AcquireFunc(ctx, func(conn *pgxpool.Conn) error {
		if conn.Conn().PgConn().CustomData()[pooledKey] == nil {
			return nil
		}
		installed, err := One[bool](ctx, conn, NewQuery("", "SELECT coalesce(has_table_privilege(to_regclass($1), 'SELECT'), false)", versionTable))
		if err != nil {
			return err
		}
		if !installed {
			return nil
		}
		found, err := clusterIDs(ctx, conn, sqlFile("known_cluster"), cfg.Owner.ClusterID)
		if err != nil {
			return err
		}
		if len(found) == 0 {
			return nil
		}
		return fmt.Errorf("cannot create the tables in schema %q: cluster %q already has rows in the role's default schema, and a second copy would "+
			"charge every hour again; if the pooler used to ignore search_path, unset FINOPS_DB_SCHEMA; "+
			"for a separate installation, run provider-finops migrate on a direct connection", cfg.Schema, cfg.Owner.ClusterID)
	})
}
