// Package postgres tests the provider's binaries in the setups of
// docs/guides/deploy-postgresql.md, against real PostgreSQL and PgBouncer processes.
package postgres
