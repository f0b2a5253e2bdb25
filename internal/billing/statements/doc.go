// Package statements closes months, books adjustments and verifies the result.
//
// A close bills each Subscription's final charges from its previous cut-off, the last
// hour that was billed, to the end of the month. Everything it writes is immutable.
// docs/design/statements.md explains why each charge is billed exactly once.
package statements
