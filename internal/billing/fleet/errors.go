package fleet

import (
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// isUndefined reports whether a statement named a table that does not exist.
func isUndefined(err error) bool {
	const undefinedTable = "42P01"
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && e.Code == undefinedTable
}

// withDetail appends the detail of a PostgreSQL error, in which postgres_fdw reports why a
// connection failed.
func withDetail(err error) error {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Detail != "" {
		return fmt.Errorf("%w: %s", err, strings.Join(strings.Fields(e.Detail), " "))
	}
	return err
}
