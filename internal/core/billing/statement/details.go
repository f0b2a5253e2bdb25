package statement

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/decimal"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// IssuerDetails are printed below the issuer's name.
type IssuerDetails struct {
	Address []string `json:"address,omitempty"`
	Email   string   `json:"email,omitempty"`
	TaxID   string   `json:"taxId,omitempty"`
}

// Details are what a close stores about a statement besides its amounts. Statements before
// [DetailedFormat] have none.
type Details struct {
	Tenant       string         `json:"tenant,omitempty"`       // The tenant label of a namespace.
	CustomMeters []meter.Custom `json:"customMeters,omitempty"` // Those of the lines, by name.

	// ReplacedMeters override CustomMeters if the lines use one name for several units or types.
	ReplacedMeters []ReplacedMeter `json:"replacedMeters,omitempty"`
	Credits        []Balance       `json:"credits,omitempty"` // The prepaid credits of a BillingAccount.

	AccountDeleted bool `json:"accountDeleted,omitempty"` // At the close, so BillTo could not be corrected.
}

// A Balance is the state of a prepaid credit after a statement.
type Balance struct {
	ID      string      `json:"id"`
	Granted bill.Micros `json:"grantedMicros"`
	Left    bill.Micros `json:"leftMicros"`
	From    bill.Month  `json:"from,omitempty"`  // The first month that it can pay.
	Until   bill.Month  `json:"until,omitempty"` // The last one.

	// Recurring means that each month has the whole amount.
	Recurring bool `json:"recurring,omitempty"`

	// Expired is what was unused at the end of Until or, if Recurring, of the statement's month.
	// Left is then zero.
	Expired bill.Micros `json:"expiredMicros,omitempty"`
}

// After returns the balance on a statement, given all that was drawn through that statement. Of a
// recurring credit, only what the statement draws for its own month counts.
func (b Balance) After(s *Statement, drawn bill.Micros) Balance {
	if b.Recurring {
		drawn = 0
		for i := range s.Lines {
			if l := &s.Lines[i]; l.Kind == bill.KindPrepaid && l.TermID == b.ID && l.Period == s.Period {
				drawn -= l.Exact
			}
		}
	}
	b.Left = max(0, b.Granted-drawn)
	b.Expired = 0
	if b.Recurring || !b.Until.IsZero() && b.Until <= s.Period {
		b.Expired = b.Left
		b.Left = 0
	}
	return b
}

// LineDetails explain the amount of a line. Which fields are set depends on its kind.
// Statements before [DetailedFormat] have none.
type LineDetails struct {
	// Prices are the parts of a charge, one per unit price, oldest first. They add up to the line.
	Prices []Price `json:"prices,omitempty"`

	// MonthlyPrices has an element for each of Prices if any was divided from a price per month:
	// that price, in currency units and with any margin, or else nil.
	MonthlyPrices []*decimal.Decimal `json:"monthlyPrices,omitempty"`

	FeePeriod string    `json:"feePeriod,omitempty"` // What a fee's price pays for, such as 1mo, 7d or 90m.
	Proration Proration `json:"proration,omitempty"` // Set if a fee includes part of a period.
	Ended     Ending    `json:"ended,omitzero"`      // Set if a fee includes time after the deactivation.

	Terms *MonthlyTerms `json:"terms,omitempty"`

	DisplayName string `json:"displayName,omitempty"` // Replaces the term's id in the description.

	// A discount takes Percent off Base, the month's amounts of Meters and Offerings or, without
	// any, all. A surcharge adds it, and has a Minimum if that is more. A shortfall raises Base to Minimum.
	Percent   decimal.Decimal `json:"percent,omitzero"`
	Meters    []meter.Name    `json:"meters,omitempty"`
	Offerings []string        `json:"offerings,omitempty"`
	Base      bill.Micros     `json:"baseMicros,omitempty"`
	Minimum   bill.Micros     `json:"minimumMicros,omitempty"`

	// Earlier is what earlier statements billed for the same month and contract step, and OtherLines
	// what re-ratings and their reversals add to it on this one. The line is the difference from both.
	Earlier    bill.Micros `json:"earlierMicros,omitempty"`
	OtherLines bill.Micros `json:"otherLinesMicros,omitempty"`
}

// An Ending is the deactivation of a Subscription whose fee continues.
type Ending struct {
	At          time.Time `json:"at"`
	MinimumTerm bool      `json:"minimumTerm,omitempty"` // Otherwise the fee continues to the end of the period.
}

// A Price is the quantity that was charged at one unit price.
type Price struct {
	From time.Time `json:"from"` // The start of the service.
	To   time.Time `json:"to"`   // Its end, exclusive.

	// Quantity is in the line's unit. A prorated fee has a fraction of its period.
	Quantity  decimal.Decimal  `json:"quantity"`
	UnitPrice *decimal.Decimal `json:"unitPrice"` // In currency units, with any margin. Nil if it was not recorded.
	Exact     bill.Micros      `json:"exactMicros"`
}

// A Proration is the way in which part of a fee's period is priced.
type Proration string

// The prorations.
const (
	ByLength       Proration = "Length"       // By the real length of the period.
	ByAverageMonth Proration = "AverageMonth" // By a month of 30.4375 days.
)

// MonthlyTerms show how an Offering's monthly terms turned a quantity into the one that is paid for.
type MonthlyTerms struct {
	// Pooled is the number of Subscriptions that share the terms, if there are several. The
	// figures are then those of all, and the line is one Subscription's part.
	Pooled int `json:"pooled,omitempty"`

	// MonthHours is set if the terms count unit-months. The quantities are still in unit-hours.
	MonthHours int64 `json:"monthHours,omitempty"`

	Quantity decimal.Decimal `json:"quantity"`
	Charged  bill.Micros     `json:"chargedMicros"`    // For Quantity, before the terms.
	Rounded  decimal.Decimal `json:"rounded,omitzero"` // Set if Quantity was rounded up.
	Included decimal.Decimal `json:"included,omitzero"`
	Tiers    []Tier          `json:"tiers,omitempty"` // Those that were reached.
	Payable  decimal.Decimal `json:"payable"`         // The quantity whose full price is due.
	Due      bill.Micros     `json:"dueMicros"`       // For Payable.
}

// A Tier is a part of a quantity that costs a percentage of the unit price.
type Tier struct {
	Above    decimal.Decimal `json:"above,omitzero"`
	UpTo     decimal.Decimal `json:"upTo,omitzero"` // Zero in the last tier.
	Quantity decimal.Decimal `json:"quantity"`
	Percent  decimal.Decimal `json:"percent"`
}

// A Step is the sum of a statement's rounded lines of one kind.
type Step struct {
	Kind        bill.Kind `json:"kind"`
	Description string    `json:"description"`
	Amount      string    `json:"amount"`   // In currency units.
	Subtotal    string    `json:"subtotal"` // Of this step and those before it.
}

// A ReplacedMeter describes a custom meter as it was for one Subscription, before a CustomMeter
// with another unit or type took its name.
type ReplacedMeter struct {
	meter.Custom

	UID string `json:"uid"`
}
