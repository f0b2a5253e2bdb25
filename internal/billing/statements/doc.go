// Package statements closes months, books adjustments and verifies the result. Closing a
// month issues its statements: one invoice per namespace and currency. An adjustment is
// a credit or correction that is billed in addition to the charges.
//
// A close bills each Subscription's final charges from its previous cut-off, the last
// hour that was billed, to the end of the month. Everything it writes is immutable.
// docs/design/billing.md#closing-a-month explains why each charge is billed exactly once.
package statements
