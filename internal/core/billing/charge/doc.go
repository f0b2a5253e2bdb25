// Package charge computes a Subscription's hourly charges, the hours a charge run
// must write, the cost summary in the status, and when the finalizer of a deleted
// Subscription can be removed.
//
// A charge row covers one Subscription, one hour and one source: the fee, a usage
// meter or a class of a custom one. The fee depends only on the terms and the active period (see
// package tick). For usage, the collector sums allocations (OpenCost's usage
// records) exactly per Subscription, hour and PriceBook, and this package applies
// that PriceBook's rates and the Offering's margins.
//
// A row is provisional until its inputs can no longer change. It is then finalized
// and immutable. Rows depend on the hour for which a run was scheduled, its pinned
// hour, rather than on the clock, so runs are idempotent.
//
// The package does no I/O. [Source.Selects] defines which workloads a usage
// source selects; the collector's SQL implements the same rule and is tested
// against it.
package charge
