package focus

import (
	"cmp"
	"encoding/json"
	"math/big"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// A Subscription holds the fields that a billing export shows, from one version of the
// object stored in the database. Unknown values are empty.
type Subscription struct {
	Version                 int64
	UID, Name               string
	Namespace, NamespaceUID string
	Offering                string // NAMESPACE/NAME.
	RootID                  string // The uid of the topmost ancestor.
	Tenant                  string
	Tags                    string // See [Tags].
}

// An Account is a BillingAccount.
type Account struct {
	UID, Name string
	Customer  string // Its billTo.name, if it has one.
}

// Tags returns labels as a JSON object with sorted keys, or "" if there are none.
func Tags(labels map[string]string) string {
	if len(labels) == 0 {
		return ""
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(labels) //nolint:errchkjson // Neither a map of strings nor the Builder can fail.
	return strings.TrimSuffix(text.String(), "\n")
}

// An Entry is the part that charges, adjustments and rounding differences have in common.
type Entry struct {
	Subscription *Subscription // Empty for an amount of the Account as a whole.
	Account      *Account      // Nil if the namespace is billed. An account has one pointer.
	Start, End   time.Time     // End is exclusive.
	Meter        meter.Name
	Currency     string
	Amount       money.Micros // Before a discount.

	// Statement and Line locate the entry on an issued monthly invoice, or are zero.
	// Usage that costs nothing has no line.
	Statement string
	Line      int

	// These are set by [Entries.ApplyDiscounts]. The reduction is added to Amount.
	discount  *contract.Discount
	reduction money.Micros
}

// A Charge is a sum of hourly charges with the same unit price. A recurring fee is
// counted in ticks (fee periods). A provisional charge may still change.
type Charge struct {
	Entry

	OfferingUID string
	Basis       pricing.Basis
	Unit        string // Of a custom meter.
	Block       Block
	UnitPrice   money.Micros // Of the Block. Includes the Offering's margin.
	Quantity    *big.Int     // In 10^-12 of the meter's unit; ticks for a fee.
	Used        *big.Int     // The measured usage, which differs from Quantity on another basis. Nil means Quantity.
	Provisional bool
}

func (c *Charge) used() *big.Int { return cmp.Or(c.Used, c.Quantity) }

// An Adjustment is an amount of any other kind than a charge. Its meter is optional.
type Adjustment struct {
	Entry

	Kind       bill.Kind
	ID, Reason string
	TermID     string // See [bill.OfTerm].
}
