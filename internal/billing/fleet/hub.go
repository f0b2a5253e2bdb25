// Package fleet reads bills and exports across PostgreSQL servers, through a hub database
// with postgres_fdw.
//
// The hub has one schema of foreign tables per server, and stores no billing data. A report
// runs the queries of package billing in each of those schemas, so it is the sum of the
// clusters' own reports. A server that cannot be read fails the report.
package fleet

import (
	"context"
	"errors"
	"fmt"
	"regexp"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// The list of servers is a table rather than a naming convention, so that dropping a
// foreign server fails the reports instead of reducing their totals.
const createHubSQL = `
CREATE SCHEMA IF NOT EXISTS finops_hub;
CREATE TABLE IF NOT EXISTS finops_hub.servers (name TEXT COLLATE "C" PRIMARY KEY, schema_version BIGINT NOT NULL)`

// importedTables are the relations that bills and exports read.
const importedTables = `finops_schema_migrations, cluster_ids, billing_accounts, partition_spans, offerings, subscriptions, subscription_restores, restore_evidence,
subscription_namespaces, subscription_watermarks, subscription_charges, adjustments, billing_periods, billing_cutoffs, statements, statement_lines,
pricebooks, usage_claims, idle_hours, reratings, rerated_quantities, custom_meters,
allocation_hours, provider_allocations, custom_meter_hours, custom_usage, custom_doubts, charge_sums, stored_charge_sums, pending_charge_sums,
shared_costs, cloud_deliveries, cloud_costs, pooled_hours, pooled_usage`

// The limit keeps the schema's name within PostgreSQL's 63 bytes.
var validServer = regexp.MustCompile(`^[a-z_][a-z0-9_-]{0,51}$`)

// A Hub is a database whose foreign servers hold the clusters' billing data.
type Hub struct{ Pool *pgxpool.Pool }

// A server is a row of finops_hub.servers.
type server struct {
	Name          string
	SchemaVersion uint // When its tables were imported.
}

// schema returns the quoted name of the schema with the server's foreign tables.
func (s server) schema() string { return pgx.Identifier{"finops_hub_" + s.Name}.Sanitize() }

// Add imports the provider's tables from remoteSchema on an existing foreign server. It
// replaces an earlier import, and changes nothing on error. An invalid name is a
// *bill.InputError.
func (h Hub) Add(ctx context.Context, name, remoteSchema string) error {
	if !validServer.MatchString(name) {
		return bill.Invalidf("invalid server name %q: use up to 52 lower-case letters, digits, _ and -, such as eu_west", name)
	}
	latest, err := postgres.LatestVersion()
	if err != nil {
		return err
	}
	s := server{Name: name, SchemaVersion: latest}
	err = pgx.BeginFunc(ctx, h.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, createHubSQL+"; CREATE SCHEMA IF NOT EXISTS "+s.schema()); err != nil {
			return err
		}
		if err := s.importTables(ctx, tx, remoteSchema); err != nil {
			return err
		}
		if err := s.checkVersion(ctx, tx); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, "INSERT INTO finops_hub.servers VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET schema_version = $2", name, latest)
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot add server %q: %w", name, withDetail(err))
	}
	return nil
}

// Remove takes a server out of the reports, even if it is unreachable. It keeps the
// foreign server itself. It returns store.ErrNotFound if the server was not added.
func (h Hub) Remove(ctx context.Context, name string) error {
	s := server{Name: name}
	err := pgx.BeginFunc(ctx, h.Pool, func(tx pgx.Tx) error {
		deleted, err := tx.Exec(ctx, "DELETE FROM finops_hub.servers WHERE name = $1", name)
		if isUndefined(err) {
			return store.ErrNotFound
		}
		if err != nil {
			return err
		}
		if deleted.RowsAffected() == 0 {
			return store.ErrNotFound
		}
		_, err = tx.Exec(ctx, s.dropTablesSQL()+"; DROP SCHEMA IF EXISTS "+s.schema())
		return err
	})
	if err != nil {
		return fmt.Errorf("cannot remove server %q: %w", name, withDetail(err))
	}
	return nil
}

// dropTablesSQL does not cascade, so it fails rather than drop a user's view.
func (s server) dropTablesSQL() string {
	return "SET LOCAL search_path = " + s.schema() + "; DROP FOREIGN TABLE IF EXISTS " + importedTables
}

func (s server) importTables(ctx context.Context, tx pgx.Tx, remoteSchema string) error {
	_, err := tx.Exec(ctx, fmt.Sprintf("%s; IMPORT FOREIGN SCHEMA %s LIMIT TO (%s) FROM SERVER %s INTO %s",
		s.dropTablesSQL(), pgx.Identifier{remoteSchema}.Sanitize(), importedTables, pgx.Identifier{s.Name}.Sanitize(), s.schema()))
	return err
}

// checkVersion returns an error unless the server and its import have the schema version
// of this release. The search path must select the server.
func (s server) checkVersion(ctx context.Context, tx pgx.Tx) error {
	latest, err := postgres.LatestVersion()
	if err != nil {
		return err
	}
	var remote uint
	switch err := tx.QueryRow(ctx, "SELECT version FROM finops_schema_migrations WHERE NOT dirty").Scan(&remote); {
	case isUndefined(err) || errors.Is(err, pgx.ErrNoRows):
		return errors.New(`the provider's tables are missing: check the server's dbname and the hub's privileges, and run "kubectl finops fleet add" with the right --schema`)
	case err != nil:
		return err
	case remote != latest:
		return fmt.Errorf("its schema is at version %d and this release needs %d: use the same release for all clusters and the plugin", remote, latest)
	case s.SchemaVersion != latest:
		return fmt.Errorf(`it was added by another release: run "kubectl finops fleet add %s" again`, s.Name)
	}
	return nil
}
