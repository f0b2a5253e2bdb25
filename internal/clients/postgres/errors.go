package postgres

import (
	"errors"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// IsDataError reports whether PostgreSQL rejected a statement because of its data:
// an invalid value, a constraint violation or an exceeded limit. Retrying with the
// same data fails again, but other data may succeed.
func IsDataError(err error) bool {
	pgErr := (*pgconn.PgError)(nil)
	if !errors.As(err, &pgErr) {
		return false
	}
	for _, class := range []string{"22", "23", "54"} { // Data exception, integrity, program limit.
		if strings.HasPrefix(pgErr.Code, class) {
			return true
		}
	}
	return false
}
