package idle

import (
	"math/big"
	"strings"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

const idPrefix = "idle:"

// ID returns the id of the adjustments that hold the shares of a month's close, such as
// idle:2027-01. Users cannot choose an id with a colon.
func ID(month bill.Month) string { return idPrefix + month.String() }

// MonthOf reverses [ID]. It returns false for any other id.
func MonthOf(id string) (bill.Month, bool) {
	name, isIdle := strings.CutPrefix(id, idPrefix)
	if !isIdle {
		return 0, false
	}
	month := bill.MonthNamed(name)
	return month, !month.IsZero()
}

// A Pool sums the hours of a month in which a meter's idle cost was shared in one currency.
type Pool struct {
	Meter    meter.Name
	Currency string
	Idle     money.Micros

	// Measured is the cluster's usage, and Billed the quantity charged to all
	// Subscriptions. Billed is larger if requests are charged or usage sources overlap.
	Measured, Billed *big.Rat
}

// A Share is what one Subscription pays of a month's idle cost of a meter.
type Share struct {
	UID       string
	VersionID int64 // The newest Subscription version that the charges name.
	Meter     meter.Name
	Currency  string
	Amount    money.Micros
}
