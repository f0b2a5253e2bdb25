// Package pgtest creates test databases on a real PostgreSQL server. It uses the
// superuser DSN in FINOPS_TEST_POSTGRES, or starts a server for the lifetime of
// the test binary. If no server is available, tests fail rather than skip.
package pgtest

import (
	"context"
	"net"
	"net/url"
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// A DB is a database that exists for one test.
type DB struct {
	Pool *pgxpool.Pool

	// DSN is the POSTGRES_CONNECTION_STRING for a process under test.
	DSN string
}

// Database returns a new, migrated database. It is dropped when the test ends,
// even if sessions remain.
func Database(t testing.TB) DB {
	t.Helper()
	migrated, err := template()
	if err != nil {
		t.Fatalf("cannot prepare the template database: %v", err)
	}
	dsn := create(t, migrated)
	pool, err := postgres.Open(t.Context(), postgres.Config{DSN: dsn, Application: "pgtest"})
	if err != nil {
		t.Fatalf("cannot open the test's database: %v", err)
	}
	t.Cleanup(pool.Close)
	return DB{Pool: pool, DSN: dsn}
}

// Run executes one or more SQL statements and fails the test on error.
func (db DB) Run(t testing.TB, sql string) {
	t.Helper()
	err := db.Pool.AcquireFunc(t.Context(), func(conn *pgxpool.Conn) error {
		_, err := conn.Conn().PgConn().Exec(t.Context(), sql).ReadAll()
		return err
	})
	if err != nil {
		t.Fatalf("cannot run %q: %v", sql, err)
	}
}

// Empty returns the DSN of a new database with no migrations applied.
func Empty(t testing.TB) string {
	t.Helper()
	return create(t, "template0")
}

func create(t testing.TB, from string) string {
	t.Helper()
	admin := Admin(t)
	name := "finops_test_" + strings.ReplaceAll(uuid.NewString(), "-", "")[:20]
	quoted := pgx.Identifier{name}.Sanitize()
	if err := execOn(t.Context(), admin, "CREATE DATABASE "+quoted+" TEMPLATE "+from+" ENCODING 'UTF8'"); err != nil {
		t.Fatalf("cannot create database %q: %v", name, err)
	}
	t.Cleanup(func() {
		if err := execOn(context.Background(), admin, "DROP DATABASE IF EXISTS "+quoted+" WITH (FORCE)"); err != nil {
			t.Errorf("cannot drop database %q: %v", name, err)
		}
	})
	return urlOf(admin, name)
}

// Admin returns the superuser's connection config, for tests that alter roles,
// terminate sessions or inspect other databases.
func Admin(t testing.TB) *pgx.ConnConfig {
	t.Helper()
	dsn, err := server()
	if err != nil {
		t.Fatal(err)
	}
	config, err := pgx.ParseConfig(dsn)
	if err != nil {
		t.Fatalf("cannot parse the test server's DSN: %v", err)
	}
	return config
}

// urlOf returns the URL of another database on the same server.
func urlOf(config *pgx.ConnConfig, database string) string {
	u := url.URL{Scheme: "postgres", Path: "/" + database, User: url.User(config.User)}
	if config.Password != "" {
		u.User = url.UserPassword(config.User, config.Password)
	}
	query := url.Values{}
	if strings.HasPrefix(config.Host, "/") {
		query.Set("host", config.Host)
		query.Set("port", strconv.Itoa(int(config.Port)))
	} else {
		u.Host = net.JoinHostPort(config.Host, strconv.Itoa(int(config.Port)))
	}
	if config.TLSConfig == nil {
		query.Set("sslmode", "disable")
	}
	u.RawQuery = query.Encode()
	return u.String()
}
