package statement

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// FormatVersion identifies the rules by which [Build] computes statements (monthly
// invoices). It is stored when a month's statements are issued, so that they can still
// be verified after the rules change.
const FormatVersion = 3

// DetailedFormat is the first format with [Details], [LineDetails] and number prefixes.
const DetailedFormat = 3

// MonthlyIdleFormat is the first format, which divided idle cost by month and not by hour.
const MonthlyIdleFormat = 1

// Optional is text whose empty value is null in JSON.
type Optional string

// MarshalJSON implements json.Marshaler.
func (o Optional) MarshalJSON() ([]byte, error) {
	if o == "" {
		return []byte("null"), nil
	}
	return json.Marshal(string(o))
}

// An Account is the addressee of a statement: a BillingAccount or, without one, a namespace.
// The uids, if known, distinguish those that have had the same name.
type Account struct {
	Namespace    string   `json:"namespace"`
	NamespaceUID Optional `json:"namespaceUid"`

	AccountName string `json:"account,omitempty"`
	AccountUID  string `json:"accountUid,omitempty"`
}

// Addressee returns the name of the BillingAccount or of the namespace.
func (a Account) Addressee() string { return cmp.Or(a.AccountName, a.Namespace) }

// BillTo holds the details of a BillingAccount's customer.
type BillTo struct {
	Name       string   `json:"name,omitempty"`
	Address    []string `json:"address,omitempty"`
	Reference  string   `json:"reference,omitempty"`
	CostCenter string   `json:"costCenter,omitempty"`
	Email      []string `json:"email,omitempty"`
}

// A Statement is what one account owes in one currency.
type Statement struct {
	Account
	Details

	Number   Optional    `json:"number"` // Unset in a preview, like ClosedAt.
	Period   bill.Month  `json:"period"`
	ClosedAt *time.Time  `json:"closedAt"`
	Issuer   string      `json:"issuer"`
	Currency string      `json:"currency"`
	Exact    bill.Micros `json:"exactMicros"`
	Total    string      `json:"total"` // Rounded, in currency units.
	Lines    []Line      `json:"lines"`
	BillTo   *BillTo     `json:"billTo,omitempty"`

	Detailed      bool          `json:"detailed,omitempty"` // False before [DetailedFormat].
	IssuerDetails IssuerDetails `json:"issuerDetails,omitzero"`
	Steps         []Step        `json:"steps,omitempty"` // In the order of the settlement; see [Statement.Describe].

	// ExamplePrices is set only in a draft that has charges at the rates of an example PriceBook.
	ExamplePrices bool `json:"examplePrices,omitempty"`

	Preview *Preview `json:"-"` // Set only in the drafts of kubectl finops preview.

	Serial  int64        `json:"-"`
	Digits  int          `json:"-"` // Decimals of the minor unit.
	Rounded money.Micros `json:"-"`
}

// A Preview describes a draft that was computed from Prometheus, without recorded charges.
type Preview struct {
	Period bill.Period // The part of the month that it covers.
}

// A LineKey identifies a line within a statement.
type LineKey struct {
	Name         string     `json:"name"`
	UID          string     `json:"uid"`
	Period       bill.Month `json:"period"` // The month concerned, which may precede the statement's.
	Kind         bill.Kind  `json:"kind"`
	Meter        Optional   `json:"meter"`
	AdjustmentID Optional   `json:"adjustmentId"`
	Class        string     `json:"class,omitempty"`
	TermID       string     `json:"termId,omitempty"` // See [bill.OfTerm].

	// LineNamespace is the Subscription's namespace on the statement of a BillingAccount. Like
	// Name and UID, it is empty in a line of the whole account.
	LineNamespace string `json:"namespace,omitempty"`
}

// Source returns the meter with its class.
func (k LineKey) Source() meter.Name { return meter.Name(k.Meter).WithClass(k.Class) }

// A Line is one adjustment, or the charges of one Subscription, month and meter.
type Line struct {
	LineKey
	LineDetails

	Position int         `json:"line"`
	Offering string      `json:"offering"`
	Exact    bill.Micros `json:"exactMicros"`
	Amount   string      `json:"amount"` // Rounded, in currency units.

	// Reason is the one given to adjust or rerate, and Reverses the id that the adjustment reverses.
	Reason   string `json:"reason,omitempty"`
	Reverses string `json:"reverses,omitempty"`

	// [Statement.Describe] derives these, for readers.
	Description string   `json:"description,omitempty"` // Such as CPU or Discount loyalty.
	Unit        string   `json:"unit,omitempty"`        // Of the quantities, such as core-hours.
	Notes       []string `json:"notes,omitempty"`       // The reason and the details, as sentences.

	VersionID int64        `json:"-"` // The newest Subscription version that it covers.
	Rounded   money.Micros `json:"-"`
}

// An Entry is an exact amount to bill.
type Entry struct {
	Account
	LineKey `json:"line"`

	Currency  string
	Offering  string
	VersionID int64
	Amount    money.Micros
}

// Build returns a statement for each account and currency that has a non-zero line,
// in the order in which they are numbered. It leaves number, period, time and issuer
// unset, and sorts entries. The only error is [money.ErrOverflow].
func Build(entries []Entry) ([]Statement, error) {
	slices.SortFunc(entries, compareEntries)
	all := []Statement{}
	var sum money.Micros
	for i, e := range entries {
		var err error
		if sum, err = money.Sum(sum, e.Amount); err != nil {
			return nil, fmt.Errorf("cannot add up the charges of %s/%s: %w", cmp.Or(e.LineNamespace, e.Addressee()), e.Name, err)
		}
		if sum == 0 || i+1 < len(entries) && e.sameLine(entries[i+1]) {
			continue
		}
		if n := len(all); n == 0 || all[n-1].Account != e.Account || all[n-1].Currency != e.Currency {
			all = append(all, Statement{Account: e.Account, Currency: e.Currency, Digits: MinorDigits(e.Currency)})
		}
		s := &all[len(all)-1]
		s.Lines = append(s.Lines, Line{LineKey: e.LineKey, Offering: e.Offering, VersionID: e.VersionID, Exact: bill.Micros(sum)})
		sum = 0
	}
	for i := range all {
		if err := all[i].Recompute(); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (e Entry) sameLine(other Entry) bool {
	return e.LineKey == other.LineKey && e.Account == other.Account && e.Currency == other.Currency
}

func compareEntries(a, b Entry) int {
	// These decide most comparisons; cmp.Or evaluates all of its arguments.
	if order := cmp.Or(strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.AccountName, b.AccountName)); order != 0 {
		return order
	}
	if order := cmp.Or(cmp.Compare(a.NamespaceUID, b.NamespaceUID), strings.Compare(a.AccountUID, b.AccountUID),
		strings.Compare(a.Currency, b.Currency), cmp.Compare(a.section(), b.section()), strings.Compare(a.LineNamespace, b.LineNamespace),
		strings.Compare(a.Name, b.Name)); order != 0 {
		return order
	}
	return cmp.Or(
		cmp.Compare(a.UID, b.UID), cmp.Compare(a.Period, b.Period), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Meter, b.Meter),
		cmp.Compare(a.Class, b.Class), cmp.Compare(a.TermID, b.TermID), cmp.Compare(a.AdjustmentID, b.AdjustmentID), cmp.Compare(a.VersionID, b.VersionID))
}

// section puts the lines of the account as a whole last, in the order of the settlement.
func (k LineKey) section() int {
	if k.Kind.OfAccount(k.UID) {
		return k.Kind.Step()
	}
	return 0
}

// Recompute derives the totals, line positions and rounded amounts from the lines'
// exact amounts. The only error is [money.ErrOverflow].
func (s *Statement) Recompute() error {
	exact := make([]money.Micros, len(s.Lines))
	for i, l := range s.Lines {
		exact[i] = money.Micros(l.Exact)
	}
	rounded, err := Round(exact, s.Digits)
	if err != nil {
		return fmt.Errorf("cannot add up the %s statement of %s: %w", s.Currency, s.Addressee(), err)
	}
	s.Exact = bill.Micros(rounded.Exact)
	s.Rounded = rounded.Total
	s.Total = Format(rounded.Total, s.Digits)
	for i, amount := range rounded.Amounts {
		s.Lines[i].Position = i + 1
		s.Lines[i].Rounded = amount
		s.Lines[i].Amount = Format(amount, s.Digits)
	}
	return nil
}
