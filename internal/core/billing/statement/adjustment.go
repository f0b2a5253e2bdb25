package statement

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// An Adjustment is a signed amount that is billed in addition to the charges.
type Adjustment struct {
	ID            string      `json:"id"`
	Kind          Kind        `json:"kind"`
	UID           string      `json:"uid"`
	Namespace     string      `json:"namespace"`
	Name          string      `json:"name"`
	Meter         Optional    `json:"meter"`
	Period        string      `json:"period"`        // The month concerned.
	BillingPeriod string      `json:"billingPeriod"` // The month whose statement carries it.
	Currency      string      `json:"currency"`
	Amount        bill.Micros `json:"amountMicros"`
	Reason        string      `json:"reason"`
	Reverses      Optional    `json:"reverses"`
	CreatedAt     *time.Time  `json:"createdAt"` // Unset in a preview, like DatabaseRole.
	DatabaseRole  Optional    `json:"databaseRole"`
	VersionID     int64       `json:"-"`
}
