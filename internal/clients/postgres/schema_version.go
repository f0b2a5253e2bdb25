package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgxpool"
)

// LatestVersion returns the schema version of this release.
func LatestVersion() (uint, error) {
	files, latest, err := openMigrations("")
	if err != nil {
		return 0, err
	}
	return latest, files.Close()
}

// RequireCurrentSchema returns an error unless exactly the embedded migrations are
// applied. It writes nothing.
func RequireCurrentSchema(ctx context.Context, pool *pgxpool.Pool, schema string) error {
	latest, err := LatestVersion()
	if err != nil {
		return err
	}
	state, err := readState(ctx, pool, schema)
	if err != nil {
		return redacted(err, pool.Config().ConnConfig.Password)
	}
	if state.Version == 0 {
		return fmt.Errorf("cannot find the provider's tables in database %q: check POSTGRES_CONNECTION_STRING and FINOPS_DB_SCHEMA",
			pool.Config().ConnConfig.Database)
	}
	current, err := state.upToDate(latest, false)
	if err != nil {
		return err
	}
	if current {
		return nil
	}
	return fmt.Errorf("cannot use schema %q: it is at version %d and this release needs %d; "+
		"upgrade the provider or run \"provider-finops migrate\"", state.Home, state.Version, latest)
}
