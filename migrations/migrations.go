// Package migrations embeds the database schema as numbered pairs of up and down
// SQL files, one change per pair. Never edit a released file; add a migration.
//
// Each file runs in one transaction with its version update, so it must not contain
// BEGIN or statements that cannot run in a transaction. Names are unqualified, so
// objects are created in the first schema of the search path.
package migrations

import "embed"

// Files contains the migrations. The image also ships them in /migrations for
// reference.
//
//go:embed *.sql
var Files embed.FS
