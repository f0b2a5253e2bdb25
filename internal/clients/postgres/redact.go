package postgres

import (
	"errors"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

const mask = "xxxxx"

// afterPassword captures the name that follows an unquoted password. It is the
// rest of the password if that contains an unescaped separator.
var afterPassword = regexp.MustCompile(`password\s*=\s*[^'\s]\S*?[&\s]+([^&\s=]+)\s*=`)

// redactLoginErrors masks the password in the errors with which a server refuses
// a connection, whichever statement triggered the attempt.
func redactLoginErrors(c *pgconn.Config, dsn string) {
	var pairs []string
	if match := afterPassword.FindStringSubmatch(dsn); match != nil {
		pairs = append(pairs, `unrecognized configuration parameter "`+match[1]+`"`,
			`unrecognized configuration parameter "`+mask+`" after the password; correct its name, or escape the password`)
	}
	if c.Password != "" {
		pairs = append(pairs, c.Password, mask)
	}
	replacer := strings.NewReplacer(pairs...)
	next := c.OnPgError
	c.OnPgError = func(conn *pgconn.PgConn, err *pgconn.PgError) bool {
		// A connection has no process ID until it is accepted.
		if conn.PID() != 0 {
			return next(conn, err)
		}
		err.Message = replacer.Replace(err.Message)
		return false
	}
}

// redacted masks the password in err. A masked error wraps nothing, because the
// wrapped errors would show the password again.
func redacted(err error, password string) error {
	if err == nil || password == "" || !strings.Contains(err.Error(), password) {
		return err
	}
	return errors.New(strings.ReplaceAll(err.Error(), password, mask))
}
