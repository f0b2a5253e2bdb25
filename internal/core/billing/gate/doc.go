// Package gate decides when a Subscription is activated and deactivated.
//
// Every reconcile evaluates five preconditions, called gates, in order: the
// Offering is ready, the parent is ready, relatives subscribe to all required
// Offerings (coverage), the target exists, and the start date is reached. The
// Subscription is activated, and billing starts, when all of them first pass. It is
// permanently deactivated at its end date, or when its parent is deactivated, its coverage
// is lost or its target is deleted. Other failures are reported but do not stop billing.
//
// [Decide] is a pure function of its [Input], which includes the time. A [Read]
// distinguishes a missing object from a failed read, and a failed read never
// causes a deactivation. [Decision.Irreversible] identifies the decisions that
// callers must confirm with uncached reads.
//
// Package family resolves ancestry and coverage; packages charge and tick compute
// the charges.
package gate
