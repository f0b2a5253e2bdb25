// Package postgres tests the provider's binaries in the setups of
// docs/operations/postgresql.md, against real PostgreSQL and PgBouncer processes.
package postgres
