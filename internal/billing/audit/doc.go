// Package audit verifies and explains charges. It needs only the database and does not
// modify it.
//
// Verify recomputes every final charge from the stored Subscription and Offering
// versions, usage and rates. Explain prints the steps of that computation. Both
// use package charge, as the charge run does. An allocation is one of OpenCost's usage
// records.
//
// Completeness reports what was never charged, was charged twice or is overdue.
//
// The currency of a fee is compared only if the Offering sets it. Otherwise it
// came from the PriceBook that was active at the time, which is not recorded.
package audit
