package statement

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// An Adjustment is a signed amount that is billed in addition to the charges.
type Adjustment struct {
	ID            string      `json:"id"`
	Kind          bill.Kind   `json:"kind"`
	UID           string      `json:"uid"`
	Namespace     string      `json:"namespace"`
	Name          string      `json:"name"`
	Meter         Optional    `json:"meter"`
	Period        bill.Month  `json:"period"`        // The month concerned.
	BillingPeriod bill.Month  `json:"billingPeriod"` // The month whose statement carries it.
	Currency      string      `json:"currency"`
	Amount        bill.Micros `json:"amountMicros"`
	Reason        string      `json:"reason"`
	Reverses      Optional    `json:"reverses"`
	CreatedAt     *time.Time  `json:"createdAt"` // Unset in a preview, like DatabaseRole.
	DatabaseRole  Optional    `json:"databaseRole"`
	VersionID     int64       `json:"-"`

	Class  string `json:"class,omitempty"`
	TermID string `json:"termId,omitempty"` // See [bill.OfTerm].

	// These are set if it follows from a BillingAccount. An amount of the whole account
	// has no Subscription.
	AccountName string `json:"account,omitempty"`
	AccountUID  string `json:"accountUid,omitempty"`

	Quantity decimal.Decimal `json:"-"` // What a re-rating adds to the month's quantity.
	Late     bill.Micros     `json:"-"` // The part of Amount that follows from late charges.
}

// Source returns the meter with its class.
func (a *Adjustment) Source() meter.Name { return meter.Name(a.Meter).WithClass(a.Class) }

// ContractID returns the id under which the close of a month books what contracts add.
func ContractID(month bill.Month) string { return "contract:" + month.String() }
