// Package chargerun is the collector that charges Subscriptions. The billing and
// release rules are in package charge; this package does the I/O.
//
// Releasing a deleted Subscription means removing its finalizer once its last charges
// are stored (closed out). A watermark is a Subscription's latest final hour. The mirror
// is the database's versioned copy of the objects.
//
// A run treats its scheduled (pinned) hour as the current one, holds a per-cluster
// database lock and has four steps:
//
//  1. The loader reads the Subscriptions and their terms and plans the hours to charge.
//  2. The writer stores the charges of the closed hours and the current hour, then
//     the closing charges of the deleted Subscriptions that can be released.
//  3. The publisher writes costs and conditions to each Subscription's status.
//  4. The releaser removes the finalizer from the closed-out Subscriptions.
//
// Each transaction covers a batch of hours for all Subscriptions. Usage is
// streamed, priced and copied in, so neither the statement count nor the memory
// of a batch grows with the number of Subscriptions. A Subscription that cannot
// be charged is skipped and keeps its finalizer; the others are unaffected.
//
// An hour of a Subscription becomes final when the allocations and each custom meter that
// it pays for have settled that hour.
//
// An object restored under a new uid is charged under its original record. A
// Subscription that disappeared before its release is charged from its record.
//
// Runs are idempotent. Charges and watermarks are committed together, so a
// repeated run writes nothing and an interrupted run is continued by the next.
//
// [Release] and [SettleMissing] run the same steps with a narrower scope, for
// installations without a charge collector.
package chargerun
