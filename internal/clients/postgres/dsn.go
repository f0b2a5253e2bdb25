package postgres

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

const unknownForm = "it is neither a URL (postgres://user:password@host:5432/database) nor a list of key=value pairs; " +
	"in a URL, special characters of the password are percent-encoded"

var (
	settingName    = regexp.MustCompile(`^[\pL_][\pL\d_.$]*$`)
	base64Text     = regexp.MustCompile(`^[A-Za-z0-9+/\n]{14,}={1,2}$`)
	embeddedSecret = regexp.MustCompile(`(?i)postgres(ql)?://|://[^/]*:.*@|(^|[^\w.])(password|pwd)\s*=`)
)

// parseDSN parses a libpq connection string. Its errors quote no part of the
// string: in a malformed one, any part may be the password.
func parseDSN(dsn string) (*pgxpool.Config, error) {
	config, err := parseConnectionString(dsn)
	if err != nil {
		return nil, fmt.Errorf("cannot parse the PostgreSQL connection string: %w", err)
	}
	if !strings.Contains(dsn, "pool_max_conns") {
		config.MaxConns = defaultMaxConns
	}
	redactLoginErrors(&config.ConnConfig.Config, dsn)
	return config, nil
}

func parseConnectionString(dsn string) (*pgxpool.Config, error) {
	if err := checkForm(dsn); err != nil {
		return nil, err
	}
	// One pass for each of the two implied parameters, and one for the result.
	for range 3 {
		config, err := pgxpool.ParseConfig(dsn)
		if err != nil {
			return nil, errors.New(parseErrorMessage(err))
		}
		conn := &config.ConnConfig.Config
		if err := checkValues(conn); err != nil {
			return nil, err
		}
		expanded := withImpliedParameters(dsn, conn)
		if expanded == dsn {
			return config, applyClientParameters(conn)
		}
		dsn = expanded
	}
	return nil, errors.New("hostaddr or requiressl cannot be applied; use host and sslmode")
}

// checkForm rejects common mistakes that pgx would parse as something else.
func checkForm(dsn string) error {
	switch {
	case strings.TrimSpace(dsn) == "":
		return errors.New("it is empty")
	case strings.ContainsAny(dsn[:1], `"'`):
		return errors.New("it is enclosed in quotes; remove them (kubectl create secret --from-env-file keeps quotes)")
	case strings.HasPrefix(dsn, "jdbc:"):
		return errors.New("it is a JDBC URL; use one that begins with postgresql://, such as the key uri of a CloudNativePG Secret")
	case base64Text.MatchString(dsn):
		return errors.New("it looks like base64; check that the Secret is not encoded twice")
	case hasUnescapedUserinfo(dsn):
		return errors.New("the user name or password contains an unescaped URL delimiter; " +
			"write /, ?, # and @ as %2F, %3F, %23 and %40")
	}
	return nil
}

// checkValues rejects a string whose password may have been parsed into a field
// that the driver, the resolver or the server repeats in errors.
func checkValues(c *pgconn.Config) error {
	misplaced := embeddedSecret.MatchString(c.User) || embeddedSecret.MatchString(c.Database)
	for name, value := range c.RuntimeParams {
		if !settingName.MatchString(name) {
			return errors.New(unknownForm)
		}
		misplaced = misplaced || embeddedSecret.MatchString(value)
	}
	for _, e := range endpoints(c) {
		misplaced = misplaced || embeddedSecret.MatchString(e.Host) || !isSocket(e) && strings.ContainsAny(e.Host, "@=;")
	}
	if misplaced {
		return errors.New("a URL or password is inside another value; give a URL alone, with ? before its parameters and & between them, " +
			"or separate key=value pairs with spaces")
	}
	return nil
}

// hasUnescapedUserinfo reports whether the user name or password of a URL contains
// an unescaped delimiter. The remainder would be parsed as a host, path or query
// and appear in errors. A valid URL has at most one @ before its path and none in it.
func hasUnescapedUserinfo(dsn string) bool {
	_, rest, isURL := strings.Cut(dsn, "://")
	if !isURL {
		return false
	}
	authority := rest
	tail := ""
	if end := strings.IndexAny(rest, "/?#"); end >= 0 {
		authority = rest[:end]
		tail = rest[end:]
	}
	if strings.Count(authority, "@") > 1 {
		return true
	}
	// An @ is valid in a query value, as in user=name@server.
	path, query, _ := strings.Cut(tail, "?")
	name, _, found := strings.Cut(query, "@")
	return strings.Contains(path, "@") || found && !strings.Contains(name, "=") ||
		found && !strings.Contains(authority, "@") && !strings.HasPrefix(tail, "/")
}

// parseErrorMessage maps a pgx parse error to a fixed message, so that no part of
// the connection string can leak.
func parseErrorMessage(err error) string {
	// Match the cause only: the quoted string also names parameters that are fine.
	text := err.Error()
	if end := strings.LastIndex(text, "`: "); end >= 0 {
		text = text[end:]
	}
	for _, c := range parseErrorMessages {
		if strings.Contains(text, c.match) {
			return c.message
		}
	}
	return unknownForm
}

var parseErrorMessages = []struct{ match, message string }{
	{"sslmode is invalid", "sslmode must be one of disable, allow, prefer, require, verify-ca, verify-full"},
	{"unable to read CA file", "the file named by sslrootcert cannot be read"},
	{"unable to add CA to cert pool", "the file named by sslrootcert contains no certificate"},
	{"sslcertmode", "sslcertmode must be disable, allow or require"},
	{"channel_binding", "channel_binding must be disable, prefer or require"},
	{"require_auth", "require_auth is not a list of authentication methods"},
	{"_protocol_version", "min_protocol_version and max_protocol_version are not a valid range"},
	{"sslkey", "sslcert and sslkey must name a readable certificate and its key"},
	{" cert:", "sslcert and sslkey must name a readable certificate and its key"},
	{"failed to configure TLS", "its TLS settings cannot be used"},
	{"invalid port", "the port must be a number between 1 and 65535"},
	{"port numbers to", "the number of ports must match the number of hosts"},
	{"connect_timeout", "connect_timeout must be a number of seconds"},
	{"target_session_attrs", "target_session_attrs has an unknown value"},
	{"failed to read service", "the service file or the service it names cannot be read"},
	{"pool_", "one of its pool_ settings cannot be used"},
}
