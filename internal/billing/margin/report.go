// Package margin compares what a cluster bills with OpenCost's cost of running it and with the
// cloud's bill. It covers all tenants, so only platform operators may read it.
package margin

import (
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// A Report holds the revenue and cost of a period, in total and by keys.
type Report struct {
	bill.Period

	Cluster string     `json:"cluster"`
	By      []bill.Key `json:"by"` // Any of meter, month, account, tenant and namespace.

	Accrued bool `json:"accrued,omitempty"`

	Total Figures `json:"total"`
	Items []Item  `json:"items"`

	// Prepaid is the part of the revenue that is drawn from prepaid credit. The bill lacks it.
	Prepaid bill.Sums `json:"prepaid,omitempty"`

	// Provisional is the part of the revenue that may change.
	Provisional bill.Sums `json:"provisional"`
	Gaps        []Gap     `json:"gaps"`

	ClusterBills []ClusterBill `json:"clusterBills,omitempty"` // Oldest first.
}

// A ClusterBill is the sum of a month's rows that are excluded from the cloud costs as the cluster's own.
type ClusterBill struct {
	Month bill.Month `json:"month"`
	Cost  bill.Sums  `json:"cost"`

	// Counted means that OpenCost has no cost of the month, so that this one is a part of
	// [Figures.Cloud]. Otherwise it is only for comparison, because OpenCost's is for the same resources.
	Counted bool `json:"counted"`
}

// An Item holds the figures of one combination of the keys. Values in parentheses stand for
// what has no such key, as in (idle), (no subscription) and (load balancers).
type Item struct {
	Figures

	Keys map[bill.Key]string `json:"keys"`
}

// Figures are amounts by currency. Nil, or null in JSON, means that the amount is unknown or
// does not apply, whereas an empty object is zero.
type Figures struct {
	Coverage

	Revenue bill.Sums `json:"revenue"` // As on the bill or accrued, before prepaid credit.

	Cost     *bill.Sums `json:"cost"`     // OpenCost's cost of the workloads.
	Unbilled *bill.Sums `json:"unbilled"` // The part of Cost that neither a Subscription nor a SharedCost pays a meter for.
	Idle     *bill.Sums `json:"idle"`     // The cost of unused node capacity. Cost excludes it.

	// These are set only if there is a cloud's bill: its costs without any factor, and the part of
	// them that neither a Subscription nor a SharedCost pays. See also [ClusterBill].
	Cloud         *bill.Sums `json:"cloud,omitempty"`
	CloudUnbilled *bill.Sums `json:"cloudUnbilled,omitempty"`

	// Margin is Revenue - Cost - Idle - Cloud. It is nil if none of the Hours has a cost or a cloud's
	// bill, or if the cost's currency is in doubt (see OwnPrices). It is too high if some hours lack
	// a cost or an idle cost, too low if some lack revenue, and no bound if both apply.
	Margin *bill.Sums `json:"margin"`

	// Percent is Margin's share of Revenue, such as "12.5". It is empty unless all amounts
	// have one currency and the revenue is positive.
	Percent string `json:"marginPercent,omitempty"`
}

// Coverage counts the hours behind some Figures: those of the period or month that have
// ended, since the cluster's first record. Figures that cannot have an idle cost or a cost, such
// as those of the fee, do not lack it.
type Coverage struct {
	Hours            int `json:"hours"`
	HoursWithoutCost int `json:"hoursWithoutCost"` // Also those with only a part of it.
	HoursWithoutIdle int `json:"hoursWithoutIdle"`

	// HoursWithoutRevenue counts those for which any Subscription of the cluster is not charged yet.
	HoursWithoutRevenue int `json:"hoursWithoutRevenue"`
}

// A GapReason says what is unknown about some hours.
type GapReason string

// The reasons.
const (
	NoCost        GapReason = "NoCost"
	PartialCost   GapReason = "PartialCost"
	NoIdleCost    GapReason = "NoIdleCost"
	NotAttributed GapReason = "NotAttributed"
	NoRevenue     GapReason = "NoRevenue"
	OwnPrices     GapReason = "OwnPrices" // OpenCost used no PriceBook, so the cost's currency is assumed.
)

// A Gap is a range of hours whose cost or revenue is not fully known.
type Gap struct {
	bill.Period

	Reason  GapReason `json:"reason"`
	Message string    `json:"message"`
}
