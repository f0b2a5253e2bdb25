package postgres

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// initialTables are created by the first migrations and must not exist before them.
var initialTables = []string{
	"allocation_days", "allocation_hours", "mv_provider_allocations_summary", "offerings", "pricebooks",
	"provider_allocations", "subscription_charges", "subscription_watermarks", "subscriptions",
}

// schemaState describes the target schema before migration.
type schemaState struct {
	Home        string // current_schema(); empty if no schema in the search path exists.
	HasSchema   bool   // Home exists and is the configured schema, if any.
	HasVersions bool   // versionTable exists.
	Taken       string // The first of initialTables that exists.

	// Elsewhere lists the other schemas with a version table, if no schema is configured.
	Elsewhere []string

	Version uint
	Dirty   bool
}

func readState(ctx context.Context, db DB, schema string) (schemaState, error) {
	state, err := One[schemaState](ctx, db, NewQuery("read the state of the schema", sqlFile("schema_state"), pgx.StrictNamedArgs{
		"schema": schema, "version_table": versionTable, "tables": initialTables,
	}))
	if err != nil {
		return state, err
	}
	if state.Home == "" && schema == "" {
		return schemaState{}, errors.New("cannot select a schema: no schema in the search path exists")
	}
	if !state.HasSchema || !state.HasVersions {
		return state, nil
	}

	// An empty table means version 0: it is created before the first migration.
	q := NewQuery("read the schema's version", "SELECT version, dirty FROM "+versionTable+" ORDER BY version DESC LIMIT 1")
	err = Each(ctx, db, q, func(latest *schemaState) error {
		state.Version = latest.Version
		state.Dirty = latest.Dirty
		return nil
	})
	return state, err
}

// upToDate reports whether all migrations are applied. It returns an error if the
// schema must not be used.
func (s schemaState) upToDate(latest uint, allowNewer bool) (bool, error) {
	switch {
	case !s.HasVersions && len(s.Elsewhere) > 0:
		return false, fmt.Errorf("cannot create the tables in schema %q, the first in the search path: they already exist in %q, "+
			"and a second copy would charge every hour again; set FINOPS_DB_SCHEMA to the existing schema, or to %q for a separate installation",
			s.Home, s.Elsewhere, s.Home)
	case s.HasSchema && !s.HasVersions && s.Taken != "":
		return false, fmt.Errorf("cannot use schema %q: it contains a table %q created by another installation; "+
			"set FINOPS_DB_SCHEMA to use a separate schema", s.Home, s.Taken)
	case s.Dirty:
		return false, fmt.Errorf("cannot use schema %q: migration %d is marked dirty in %s, by hand or by another tool; "+
			"check whether its changes are applied, then set version to %d if they are or %d if not, and dirty to false",
			s.Home, s.Version, versionTable, s.Version, s.Version-1)
	case s.Version > latest && !allowNewer:
		return false, fmt.Errorf("cannot use schema %q: it is at version %d and this release supports up to %d; "+
			"run the release that upgraded it, or a newer one", s.Home, s.Version, latest)
	}
	return s.Version >= latest, nil
}
