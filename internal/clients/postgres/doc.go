// Package postgres is the storage layer: the connection pool, schema migration and
// typed wrappers for the statements in sql/. Billing decisions are left to callers.
//
// An allocation is one of OpenCost's usage records. The mirror is the database's versioned
// copy of Offerings and Subscriptions. A watermark is a Subscription's latest final hour.
//
// Amounts are int64 micros and times are UTC. Quantities are NUMERIC and are never
// converted to floats. Callers pass the current time; billing never depends on
// PostgreSQL's clock.
package postgres
