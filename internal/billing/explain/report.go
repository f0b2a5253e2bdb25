package explain

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// A Report lists the charges of one Subscription. Its sums exclude adjustments, such as
// idle shares.
type Report struct {
	bill.Period

	UID              string               `json:"uid"`
	Namespace        string               `json:"namespace"`
	Name             string               `json:"name"`
	ActivatedAt      *time.Time           `json:"activatedAt"`
	DeactivatedAt    *time.Time           `json:"deactivatedAt"`
	Total            bill.Sums            `json:"total"`
	Provisional      bill.Sums            `json:"provisional"` // The part of Total that may change.
	Meters           map[string]bill.Sums `json:"meters"`      // Each adds up its classes.
	IncompleteHours  []IncompleteHours    `json:"incompleteHours"`
	UnmatchedSources []string             `json:"unmatchedSources"` // Usage sources that selected no workload.
	Charges          []Charge             `json:"charges"`
	IdleShares       []IdleShare          `json:"idleShares"` // Empty unless the period is a closed month.

	// Terms are set only for a month. They are estimates while it is open.
	Terms          []MonthlyTerms `json:"terms,omitempty"`
	TermsEstimated bool           `json:"termsEstimated,omitempty"`

	// These too are set only for a month, and only without a selected meter.
	CloudCosts        []CloudCost  `json:"cloudCosts,omitempty"`
	SharedCosts       []SharedCost `json:"sharedCosts,omitempty"`
	PlatformEstimated bool         `json:"platformEstimated,omitempty"`

	Holders int `json:"-"` // How many Subscriptions have had the requested name.
}

// An IdleShare is the part of the cluster's idle cost that the close of the month billed.
type IdleShare struct {
	Meter    string       `json:"meter"`
	Quantity string       `json:"quantity"` // The Subscription's own.
	Currency string       `json:"currency"`
	Amount   bill.Micros  `json:"amountMicros"`
	Cluster  *ClusterIdle `json:"cluster,omitempty"` // Left out in namespace scope.
}

// ClusterIdle is the month's idle cost, which is divided by the larger of the quantities.
type ClusterIdle struct {
	Idle     bill.Micros `json:"idleMicros"`
	Measured string      `json:"measured"`
	Billed   string      `json:"billed"`
}

// IncompleteHours are hours whose usage is not fully charged.
type IncompleteHours struct {
	bill.Period

	Meter   string `json:"meter,omitempty"` // A custom meter. Empty for the built-in ones.
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

// A Charge is the amount for one hour, meter and class. Quantities are truncated decimals.
type Charge struct {
	Hour       time.Time    `json:"hour"`
	Meter      string       `json:"meter"`
	Class      string       `json:"class,omitempty"`
	Quantity   string       `json:"quantity"`
	UnitPrice  *bill.Micros `json:"unitPriceMicros"`     // Nil if several prices apply, and for a custom meter.
	ExactPrice string       `json:"unitPrice,omitempty"` // A custom meter's, in currency units.
	Currency   *string      `json:"currency"`            // Nil if several currencies apply.
	Amount     bill.Sums    `json:"amount"`
	Final      bool         `json:"final"`
	Steps      *Steps       `json:"steps"` // Nil unless the period is one hour.
}

// Source returns the meter with its class.
func (c Charge) Source() string { return string(meter.Name(c.Meter).WithClass(c.Class)) }

// Steps show how a charge follows from what is stored now.
type Steps struct {
	Offering   string `json:"offering"`
	Reproduced bool   `json:"reproduced"` // The steps give the stored amount.
	Fee        *Fee   `json:"fee"`
	Usage      *Usage `json:"usage"`
}

// A Fee is charged once for each of its periods that ends in the hour.
type Fee struct {
	Period          string      `json:"period"`
	Alignment       string      `json:"alignment"`
	DueAt           []time.Time `json:"dueAt"`           // The first ten.
	ProratedSeconds int64       `json:"proratedSeconds"` // The length of a short first period, or 0.
	CloseOut        bool        `json:"closeOut"`        // Charged in advance, after the deletion.

	// With exact proration, PeriodSeconds is the real length of a prorated period, and
	// ClosingSeconds the part that is charged if it is the last.
	PeriodSeconds  int64 `json:"periodSeconds,omitempty"`
	ClosingSeconds int64 `json:"closingSeconds,omitempty"`

	// MinPeriods is set if the charge is for the rest of a billed minimum term.
	MinPeriods int64 `json:"minPeriods,omitempty"`
}

// Usage lists the allocations behind a charge. Namespace scope leaves out Margin, Cluster
// and the rates.
type Usage struct {
	Basis           string        `json:"basis"` // Usage, Request or Max.
	Margin          *Margin       `json:"margin,omitempty"`
	Cluster         *ClusterUsage `json:"cluster,omitempty"`
	Custom          *Custom       `json:"custom,omitempty"`
	AllocationCount int           `json:"allocationCount"`
	Allocations     []Allocation  `json:"allocations"` // The first 200.
}

// Custom holds the steps that only a custom meter has. Prices and amounts are decimals in
// currency units.
type Custom struct {
	Type          meter.Kind `json:"type"`
	Unit          string     `json:"unit"`
	ActiveMinutes *int       `json:"activeMinutes,omitempty"` // Nil for a declared meter.
	Divisor       string     `json:"divisor,omitempty"`
	Rate          string     `json:"rate,omitempty"`       // Left out in namespace scope.
	MonthHours    int64      `json:"monthHours,omitempty"` // They divide a rate that is per month.
	Exact         string     `json:"exactAmount"`          // Before it is rounded down.
}

// A Margin turns a PriceBook's rate into the unit price. At most one field is set.
type Margin struct {
	Absolute    *bill.Micros `json:"absoluteMicros"`
	FactorMilli *int64       `json:"factorMilli"`
}

// ClusterUsage is the whole cluster's usage of a meter in the hour.
type ClusterUsage struct {
	Measured  string `json:"measured"`
	Unclaimed string `json:"unclaimed"` // No Subscription selects it.
	Unrated   string `json:"unrated"`   // It has no rate.
}

// An Allocation is the usage of one workload. For a custom meter it is a series or a declared
// value, and the prices are in the Charge and in Custom.
type Allocation struct {
	Workload        *string      `json:"workload"` // Nil if its namespace is out of scope.
	From            time.Time    `json:"from"`
	To              time.Time    `json:"to"`
	BillableSeconds int64        `json:"billableSeconds"`
	Quantity        string       `json:"quantity"`
	Rate            *bill.Micros `json:"rateMicros,omitempty"`
	UnitPrice       *bill.Micros `json:"unitPriceMicros"` // Nil if it is not charged.
	Currency        *string      `json:"currency"`
	Amount          bill.Micros  `json:"amountMicros"` // Rounded down. The charge rounds only the sum.

	// Value is the sum of a series' active minutes, or the declared value.
	Value string `json:"value,omitempty"`

	// Quantity is one of these. They are omitted for the basis Usage, and Requested
	// also if no request was recorded.
	Used      *string `json:"used,omitempty"`
	Requested *string `json:"requested,omitempty"`
}
