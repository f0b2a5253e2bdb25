// Package idle divides the cost of unused node capacity among Subscriptions.
//
// OpenCost reports that cost per hour, without a quantity. Each hour's cost of a meter is
// divided among everything that ran in that hour. Usage that is unbilled, or billed by an
// Offering that does not share idle cost, keeps its part, which the platform bears. The
// shares therefore never add up to more than the hour's idle cost.
package idle
