// Package idle divides the cost of unused node capacity among Subscriptions.
//
// OpenCost reports that cost per hour, without a quantity. When a month is closed, each
// meter's idle cost is divided in proportion to the billed quantities. Usage that is
// unbilled, or billed by an Offering that does not share idle cost, keeps its part, which
// the platform bears. The shares therefore never add up to more than the idle cost.
package idle
