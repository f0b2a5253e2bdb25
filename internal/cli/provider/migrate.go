package provider

import (
	"context"
	"errors"
	"fmt"
	"io"

	jobs "github.com/provider-finops/provider-finops/internal/billing/config"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

const migrateUsage = `provider-finops migrate [--timeout DURATION] [--fill-sums]

Upgrades the database schema to the version of this binary and exits. It needs
no cluster and is safe to repeat or interrupt. Exit code 0: the schema is up to
date; 1: the upgrade failed; 2: invalid arguments.

Reads POSTGRES_CONNECTION_STRING, FINOPS_DB_SCHEMA, CLUSTER_ID and FINOPS_MIGRATION_DIR.

`

// migrateSchema runs the migrate command and returns its exit code.
func migrateSchema(ctx context.Context, args []string, getenv func(string) string, stdout, stderr io.Writer) int {
	set := commandFlags("migrate", migrateUsage)
	timeout := set.Duration("timeout", 0, "time limit, including the wait for a migration in another process; 0: none")
	fill := set.Bool("fill-sums", false, "also add up the months in pending_charge_sums, which the controller otherwise does at startup")
	if code, done := parseCommand(set, args, 0, 0, stdout, stderr); done {
		return code
	}
	if *timeout < 0 {
		return exitUsage(stderr, fmt.Errorf("--timeout must not be negative, but is %s", *timeout))
	}
	variables := jobs.New(getenv)
	config := variables.Database("provider-finops migrate")
	config.Owner = variables.Owner()
	if err := variables.Err(); err != nil {
		return exitUsage(stderr, err)
	}
	if *timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, *timeout, fmt.Errorf("--timeout of %s exceeded", *timeout))
		defer cancel()
	}

	result := "the schema is up to date"
	config.OnMigrated = func(from, to uint) {
		result = fmt.Sprintf("upgraded the schema from version %d to %d", from, to)
	}
	if err := config.Validate(); err != nil {
		return exitUsage(stderr, fmt.Errorf("invalid POSTGRES_CONNECTION_STRING or FINOPS_DB_SCHEMA: %w", err))
	}
	location, _, err := postgres.Locate(ctx, config)
	if err != nil {
		return exitFailure(stderr, errors.Join(err, context.Cause(ctx)))
	}
	config.Schema = location.Schema
	// Avoid postgres.Open: it would register this process as the owner of CLUSTER_ID.
	pool, err := postgres.NewPool(ctx, config)
	if err != nil {
		return exitFailure(stderr, err)
	}
	defer postgres.Close(ctx, pool)
	if err := postgres.Migrate(ctx, pool, config); err != nil {
		return exitFailure(stderr, err)
	}
	fmt.Fprintln(stdout, result)
	if !*fill {
		return 0
	}
	months, err := postgres.FillSums(ctx, pool)
	if err != nil {
		return exitFailure(stderr, errors.Join(fmt.Errorf("%w; repeat the command to continue", err), context.Cause(ctx)))
	}
	fmt.Fprintln(stdout, "months whose charges were added up:", months)
	return 0
}
