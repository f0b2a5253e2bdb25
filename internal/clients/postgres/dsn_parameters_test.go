package postgres_test

import (
	"crypto/tls"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// testServer points the driver's defaults at the test server and returns a
// function that fills in the placeholders of a connection string.
func testServer(t *testing.T) func(string) string {
	t.Helper()
	admin := pgtest.Admin(t)
	t.Setenv("PGHOST", admin.Host)
	t.Setenv("PGPORT", fmt.Sprint(admin.Port))
	t.Setenv("PGUSER", admin.User)
	t.Setenv("PGPASSWORD", admin.Password)
	t.Setenv("PGDATABASE", admin.Database)
	return strings.NewReplacer("HOST", admin.Host, "ADDRESS", fmt.Sprintf("%s:%d", admin.Host, admin.Port), "DIR", t.TempDir()).Replace
}

func TestDSNRejectedBeforeConnecting(t *testing.T) {
	fill := testServer(t)
	for dsn, want := range map[string]string{
		"jdbc:postgresql://ADDRESS/finops?password=S3cret&user=app":       "JDBC",
		`"postgresql://app:S3cret@ADDRESS/finops?sslmode=disable"`:        "quotes",
		`'host=HOST password=S3cret'`:                                     "quotes",
		"postgresql+psycopg2://app:S3cret@ADDRESS/finops?sslmode=disable": "neither a URL",
		"POSTGRES://app:S3cret@ADDRESS/finops?sslmode=disable":            "neither a URL",
		"app:S3cret@ADDRESS/finops?sslmode=disable":                       "neither a URL",
		"DATABASE_URL=postgres://app:S3cret@ADDRESS/finops":               "inside another value",
		"dbname=postgres://app:S3cret@ADDRESS/finops":                     "inside another value",
		"host=app:S3cret@HOST":                                            "inside another value",
		"Host=HOST;Username=app;Password=S3cret":                          "inside another value",
		"host=HOST,user=app,password=S3cret":                              "inside another value",
		"host=HOST user= password=S3cret":                                 "inside another value",
		"postgres://ADDRESS/finops&password=S3cret":                       "inside another value",
		"UzNjcmV0S3cret==":                                                "base64",
		"gssencmode=require":                                              "gssencmode",
		"sslcrl=DIR/root.crl":                                             "sslcrl is not supported",
		"sslcrldir=DIR":                                                   "sslcrldir is not supported",
		"host=DIR requirepeer=postgres":                                   "requirepeer is not supported",
		"oauth_client_secret=S3cret":                                      "oauth_client_secret is not supported",
		"scram_client_key=S3cret":                                         "scram_client_key is not supported",
		"replication=database":                                            "replication",
		"keepalives_idle=S3cret":                                          "keepalives_idle must be",
		"hostaddr=S3cret":                                                 "hostaddr must be",
		"ssl_min_protocol_version=S3cret":                                 "ssl_min_protocol_version must be",
		"ssl_max_protocol_version=TLSv1.1":                                "ssl_max_protocol_version is below",
		"channel_binding=S3cret":                                          "channel_binding",
		"sslcertmode=S3cret":                                              "sslcertmode",
		"sslcertmode=allow sslmode=require sslrootcert=DIR/none":          "sslrootcert",
		"connect_timeout=5 require_auth=S3cret":                           "require_auth",
	} {
		pool, err := postgres.NewPool(t.Context(), postgres.Config{DSN: fill(dsn)})
		if err == nil {
			pool.Close()
			t.Errorf("%s was accepted", dsn)
		} else if text := err.Error(); !strings.Contains(text, want) || !strings.Contains(text, "connection string") || strings.Contains(text, "S3cret") {
			t.Errorf("%s: want %q and no password, got %v", dsn, want, err)
		}
	}
}

// Reconnects and the read-only commands use the pool without Prepare.
func TestServerErrorsAreRedacted(t *testing.T) {
	testServer(t)
	for suffix, message := range map[string]string{
		"password=S3cret":         "no entry for password S3cret",
		"password=first S3cret=x": `unrecognized configuration parameter "S3cret"`,
	} {
		dsn := "host=127.0.0.1 sslmode=disable port=" + port(rejectingServer(t, "42704", message)) + " " + suffix
		pool, err := postgres.NewPool(t.Context(), postgres.Config{DSN: dsn})
		if err != nil {
			t.Fatal(err)
		}
		if err := pool.Ping(t.Context()); err == nil || strings.Contains(err.Error(), "S3cret") || !strings.Contains(err.Error(), "xxxxx") {
			t.Errorf("%s: got %v", suffix, err)
		}
		pool.Close()
	}
}

func TestClientParametersConnect(t *testing.T) {
	fill := testServer(t)
	for _, dsn := range []string{
		"postgres://ADDRESS?gssencmode=disable",
		"postgres://ADDRESS?keepalives=1&keepalives_idle=30&keepalives_interval=5&keepalives_count=3&tcp_user_timeout=9000",
		"postgres://ADDRESS?ssl_min_protocol_version=TLSv1.2&ssl_max_protocol_version=tlsv1.3",
		"keepalives=0 gssencmode=prefer gsslib=gssapi gssdelegation=0 sslcompression=1 requiressl=0 sslcrl='' requirepeer=postgres",
		"client_encoding=auto load_balance_hosts=random replication=false fallback_application_name=x sslkeylogfile=DIR/keys",
		"host=DIR hostaddr=HOST",
		"postgres://?host=DIR&hostaddr=HOST",
		"host=localhost hostaddr=HOST",
		"statement_timeout=5s custom.setting=1",
	} {
		pool, err := postgres.NewPool(t.Context(), postgres.Config{DSN: fill(dsn)})
		if err == nil {
			err = pool.Ping(t.Context())
			pool.Close()
		}
		if err != nil {
			t.Errorf("%s: %v", dsn, err)
		}
	}
}

func TestClientParametersTakeEffect(t *testing.T) {
	testServer(t)
	for dsn, holds := range map[string]func(*pgx.ConnConfig) bool{
		"sslmode=allow ssl_min_protocol_version=TLSv1.3": func(c *pgx.ConnConfig) bool { return c.Fallbacks[0].TLSConfig.MinVersion == tls.VersionTLS13 },
		"ssl_max_protocol_version=TLSv1.2":               func(c *pgx.ConnConfig) bool { return c.TLSConfig.MaxVersion == tls.VersionTLS12 },
		"requiressl=1":                                   func(c *pgx.ConnConfig) bool { return c.TLSConfig != nil && len(c.Fallbacks) == 0 },
		"requiressl=1 sslmode=verify-full":               func(c *pgx.ConnConfig) bool { return !c.TLSConfig.InsecureSkipVerify },
		"fallback_application_name=billing":              func(c *pgx.ConnConfig) bool { return c.RuntimeParams["application_name"] == "billing" },
		"host=localhost hostaddr=127.0.0.9 sslmode=verify-full": func(c *pgx.ConnConfig) bool {
			addresses, _ := c.LookupFunc(t.Context(), c.Host)
			return fmt.Sprint(addresses) == "[127.0.0.9]" && c.TLSConfig.ServerName == "localhost"
		},
	} {
		pool, err := postgres.NewPool(t.Context(), postgres.Config{DSN: dsn})
		if err != nil {
			t.Fatalf("%s: %v", dsn, err)
		}
		if !holds(pool.Config().ConnConfig) {
			t.Errorf("%s had no effect", dsn)
		}
		pool.Close()
	}
}
