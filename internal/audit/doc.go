// Package audit checks and explains what was charged. It reads the database
// alone and changes nothing.
//
// Verify computes every final row again from what is stored: the life and the
// sources of the Subscription's version that the row names, the terms of the
// Offering's version, the allocation rows, the recorded rates. Explain does the
// same for one row and shows its working. How a row is computed is decided by
// package finops/charge, as for the collector.
//
// Completeness reports what was never charged, was charged twice or is overdue.
//
// The currency of a fee is compared only if the Offering pins it. Otherwise it
// came from the PriceBook that was active at the time, which is not recorded.
package audit
