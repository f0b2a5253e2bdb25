// Package offer decides whether an Offering is ready, which price it publishes,
// and whether it can be deleted.
//
// An Offering is ready when all Offerings it requires are ready and its price is
// resolved. Requirements are checked on every reconcile; only the published price
// is immutable.
//
// Package pricing computes the price. Package gate enforces requirements on
// Subscriptions.
package offer
