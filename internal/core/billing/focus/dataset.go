package focus

import (
	"cmp"
	"math/big"
	"strconv"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// A Dataset builds the rows of one cluster's monthly billing export, in the format
// of the FinOps Open Cost and Usage Specification (FOCUS).
type Dataset struct {
	cluster string
	month   bill.Month
	shared  Row
}

// NewDataset returns the dataset of a month.
func NewDataset(cluster, issuer string, month bill.Month) *Dataset {
	return &Dataset{cluster: cluster, month: month, shared: Row{
		fieldBillingStart:       formatTime(month.Start()),
		fieldBillingEnd:         formatTime(month.End()),
		fieldIssuer:             issuer,
		fieldServiceCategory:    "Compute",
		fieldServiceSubcategory: "Containers",
		fieldProvisional:        "false",
	}}
}

// Charge returns the row of a charge.
func (d *Dataset) Charge(c *Charge) Row {
	r := d.row(&c.Entry)
	c, contracted := c.prices()
	quantity := c.pricingQuantity()
	unit := cmp.Or(c.Unit, meter.Lookup(c.Meter).Unit)
	r[fieldCategory] = category(c.Meter)
	r[fieldDescription] = string(c.Meter.Meter()) + " of " + c.Subscription.Offering
	if class := c.Meter.Class(); class != "" {
		r[fieldDescription] += ", class " + class
		r[fieldSkuPriceDetails] = Tags(map[string]string{"x_Class": class})
	}
	if c.Basis != pricing.BasisUsage {
		r[fieldDescription] += ", basis " + c.Basis.String()
	}
	r[fieldDescription] += c.discountNote()
	r.setPrices(c.OfferingUID+"/"+string(c.Meter), quantity, c.Block.unit(unit), c.UnitPrice, contracted)
	r[fieldSkuMeter] = string(c.Meter.Meter())
	r[fieldProvisional] = strconv.FormatBool(c.Provisional)
	if c.Meter == meter.Subscription {
		r[fieldFrequency] = "Recurring"
		return r
	}
	r[fieldFrequency] = "Usage-Based"
	r[fieldConsumedQuantity] = formatFixed(c.used(), quantityScale)
	r[fieldConsumedUnit] = unit
	return r
}

func (r *Row) setPrices(sku string, quantity *big.Int, unit string, list, contracted money.Micros) {
	r[fieldUnitPrice] = formatMicros(list)
	r[fieldListCost] = formatProduct(quantity, list)
	r[fieldContractedPrice] = r[fieldUnitPrice]
	r[fieldContractedCost] = r[fieldListCost]
	if contracted != list {
		r[fieldContractedPrice] = formatMicros(contracted)
		r[fieldContractedCost] = formatProduct(quantity, contracted)
	}
	r[fieldPricingCategory] = "Standard"
	r[fieldPricingQuantity] = formatFixed(quantity, quantityScale)
	r[fieldPricingUnit] = unit
	// FOCUS requires the latter to survive a change of price or currency.
	r[fieldSkuID] = sku
	r[fieldSkuPriceID] = sku
}

// discountNote names the discount in the description, because FOCUS has no column for it.
func (e *Entry) discountNote() string {
	if e.discount == nil {
		return ""
	}
	return ", discount " + e.discount.ID
}

// pricingQuantity derives the quantity of a fee from its amount, because the
// stored quantity counts a prorated billing interval as a whole one.
func (c *Charge) pricingQuantity() *big.Int {
	if c.Meter != meter.Subscription || c.UnitPrice == 0 {
		return c.Block.quantity(c.Quantity)
	}
	q := new(big.Int).Mul(big.NewInt(int64(c.Amount)), oneUnit)
	return q.Quo(q, big.NewInt(int64(c.UnitPrice)))
}

// Adjustment returns the row of an adjustment.
func (d *Dataset) Adjustment(a *Adjustment) Row {
	r := d.unpricedRow(&a.Entry, string(a.Kind)+": "+a.Reason+a.discountNote())
	if a.Kind == bill.KindCloud {
		r[fieldServiceName] = a.TermID
		r[fieldServiceCategory] = "Other"
		r[fieldServiceSubcategory] = "Other (Other)"
	}
	switch a.Kind.Definition().Category {
	case bill.AlwaysUsage:
		r.setUsage(a)
	case bill.AlwaysPurchase:
		r.setUnit(a, "Purchase")
	case bill.AlwaysCredit:
		r[fieldCategory] = "Credit"
	case bill.UsageOrCredit:
		if a.Amount > 0 {
			r.setUsage(a)
		} else {
			r[fieldCategory] = "Credit"
		}
	case bill.Unpriced:
		// FOCUS allows Usage and Purchase without a price only for corrections.
		if a.Meter != "" && r[fieldClass] != "" {
			r[fieldCategory] = category(a.Meter)
		}
	case bill.Priced: // Only a Charge is.
	}
	return r
}

// setUsage makes an adjustment a Usage row. Nothing is consumed.
func (r *Row) setUsage(a *Adjustment) {
	r.setUnit(a, "Usage")
	r[fieldConsumedQuantity] = formatFixed(new(big.Int), quantityScale)
	r[fieldConsumedUnit] = "Units"
}

// setUnit gives an adjustment a category that needs a price, so the amount is that of one unit.
func (r *Row) setUnit(a *Adjustment, category string) {
	kind := string(a.Kind)
	r[fieldCategory] = category
	r[fieldSkuMeter] = cmp.Or(string(a.Meter.Meter()), kind)
	quantity := new(big.Int).Mul(oneUnit, big.NewInt(int64(cmp.Compare(a.Amount, 0))))
	r.setPrices(strings.TrimSuffix(kind+"/"+string(a.Meter), "/"), quantity, "Units", magnitude(a.Amount), magnitude(a.Amount+a.reduction))
}

// Rounding returns the row for the difference between the rounded and the exact amount of
// a line on a monthly statement.
func (d *Dataset) Rounding(e *Entry) Row {
	r := d.unpricedRow(e, "rounding")
	r[fieldClass] = ""
	r[fieldTags] = ""
	return r
}

func (d *Dataset) unpricedRow(e *Entry, description string) Row {
	r := d.row(e)
	r[fieldCategory] = "Adjustment"
	r[fieldDescription] = description
	r[fieldFrequency] = "One-Time"
	r[fieldListCost] = formatProduct(oneUnit, e.Amount)
	r[fieldContractedCost] = formatProduct(oneUnit, e.Amount+e.reduction)
	return r
}

func (d *Dataset) row(e *Entry) Row {
	r := d.shared
	s := e.Subscription
	d.setAccounts(&r, e)
	r[fieldServiceName] = "Contract"
	if s.UID != "" {
		r[fieldUID] = s.UID
		r[fieldResourceName] = s.Namespace + "/" + s.Name
		r[fieldResourceType] = "Subscription"
		r[fieldServiceName] = s.Offering
	}
	r[fieldTags] = s.Tags
	r[fieldRootID] = s.RootID
	r[fieldTenant] = s.Tenant
	r[fieldChargeStart] = formatTime(e.Start)
	r[fieldChargeEnd] = formatTime(e.End)
	if bill.MonthOf(e.Start) < d.month {
		r[fieldClass] = "Correction"
	}
	r[fieldCost] = formatMicros(e.Amount + e.reduction)
	r[fieldCurrency] = e.Currency
	r[fieldInvoiceID] = e.Statement
	if e.Statement != "" { // FOCUS requires an ID with every invoice. Lines start at 1, so 0 stands for free usage.
		r[fieldInvoiceLine] = strconv.Itoa(e.Line)
	}
	return r
}

// setAccounts sets the addressee of the statement as the billing account, and the level below
// it as the sub-account.
func (d *Dataset) setAccounts(r *Row, e *Entry) {
	s := e.Subscription
	a := e.Account
	if a == nil {
		r[fieldAccountID] = d.cluster + "/" + s.Namespace
		r[fieldAccountName] = s.Namespace
		r[fieldAccountType] = "Namespace"
		if s.NamespaceUID != "" {
			r[fieldAccountID] += "/" + s.NamespaceUID
		}
		r[fieldSubAccountID] = s.UID
		r[fieldSubAccountName] = s.Name
		r[fieldSubAccountType] = "Subscription"
		return
	}
	r[fieldAccountID] = d.cluster + "/billingaccounts/" + a.Name + "/" + a.UID
	r[fieldAccountName] = cmp.Or(strings.TrimSpace(a.Customer), a.Name)
	r[fieldAccountType] = "BillingAccount"
	if s.UID != "" {
		r[fieldSubAccountID] = d.cluster + "/" + s.Namespace
		r[fieldSubAccountName] = s.Namespace
		r[fieldSubAccountType] = "Namespace"
	}
}

func category(m meter.Name) string {
	if m == meter.Subscription {
		return "Purchase"
	}
	return "Usage"
}

func formatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }
