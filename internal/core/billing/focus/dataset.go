package focus

import (
	"cmp"
	"math/big"
	"strconv"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// A Dataset builds the rows of one cluster's monthly billing export, in the format
// of the FinOps Open Cost and Usage Specification (FOCUS).
type Dataset struct {
	cluster string
	month   time.Time
	shared  Row
}

// NewDataset returns the dataset of the UTC month that starts at month.
func NewDataset(cluster, issuer string, month time.Time) *Dataset {
	return &Dataset{cluster: cluster, month: month, shared: Row{
		fieldBillingStart:       formatTime(month),
		fieldBillingEnd:         formatTime(month.UTC().AddDate(0, 1, 0)),
		fieldIssuer:             issuer,
		fieldAccountType:        "Namespace",
		fieldResourceType:       "Subscription",
		fieldServiceCategory:    "Compute",
		fieldServiceSubcategory: "Containers",
		fieldProvisional:        "false",
	}}
}

// Charge returns the row of a charge.
func (d *Dataset) Charge(c *Charge) Row {
	r := d.row(&c.Entry)
	quantity, unit := c.pricingQuantity(), cmp.Or(c.Unit, meter.Lookup(c.Meter).Unit)
	r[fieldCategory] = category(c.Meter)
	r[fieldDescription] = string(c.Meter.Meter()) + " of " + c.Subscription.Offering
	if class := c.Meter.Class(); class != "" {
		r[fieldDescription] += ", class " + class
		r[fieldSkuPriceDetails] = Tags(map[string]string{"x_Class": class})
	}
	if c.Basis != pricing.BasisUsage {
		r[fieldDescription] += ", basis " + c.Basis.String()
	}
	r[fieldUnitPrice] = formatMicros(c.UnitPrice)
	r[fieldListCost] = formatFixed(new(big.Int).Mul(quantity, big.NewInt(int64(c.UnitPrice))), productScale)
	r[fieldPricingCategory] = "Standard"
	r[fieldPricingQuantity] = formatFixed(quantity, quantityScale)
	r[fieldPricingUnit] = c.Block.unit(unit)
	r[fieldSkuID] = c.OfferingUID + "/" + string(c.Meter)
	r[fieldSkuMeter] = string(c.Meter.Meter())
	r[fieldSkuPriceID] = r[fieldSkuID] // FOCUS requires it to survive a change of price or currency.
	r[fieldProvisional] = strconv.FormatBool(c.Provisional)
	if c.Meter == meter.Subscription {
		r[fieldFrequency] = "Recurring"
		return r
	}
	r[fieldFrequency] = "Usage-Based"
	r[fieldConsumedQuantity], r[fieldConsumedUnit] = formatFixed(c.used(), quantityScale), unit
	return r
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

// Adjustment returns the row of a credit or correction.
func (d *Dataset) Adjustment(a *Adjustment) Row {
	r := d.unpricedRow(&a.Entry, a.Kind+": "+a.Reason)
	switch {
	case a.Kind == "credit":
		r[fieldCategory] = "Credit"
	case a.Meter != "" && r[fieldClass] != "":
		// FOCUS allows Usage and Purchase without a price only for corrections.
		r[fieldCategory] = category(a.Meter)
	}
	return r
}

// Rounding returns the row for the difference between the rounded and the exact amount of
// a line on a monthly statement.
func (d *Dataset) Rounding(e *Entry) Row {
	r := d.unpricedRow(e, "rounding")
	r[fieldClass], r[fieldTags] = "", ""
	return r
}

func (d *Dataset) unpricedRow(e *Entry, description string) Row {
	r := d.row(e)
	r[fieldCategory] = "Adjustment"
	r[fieldDescription] = description
	r[fieldFrequency] = "One-Time"
	r[fieldListCost] = formatFixed(new(big.Int).Mul(big.NewInt(int64(e.Amount)), oneUnit), productScale)
	return r
}

func (d *Dataset) row(e *Entry) Row {
	r, s := d.shared, e.Subscription
	r[fieldAccountID] = d.cluster + "/" + s.Namespace
	if s.NamespaceUID != "" {
		r[fieldAccountID] += "/" + s.NamespaceUID
	}
	r[fieldUID], r[fieldNamespace], r[fieldName] = s.UID, s.Namespace, s.Name
	r[fieldResourceName] = s.Namespace + "/" + s.Name
	r[fieldServiceName] = s.Offering
	r[fieldTags], r[fieldRootID], r[fieldTenant] = s.Tags, s.RootID, s.Tenant
	r[fieldChargeStart], r[fieldChargeEnd] = formatTime(e.Start), formatTime(e.End)
	if e.Start.Before(d.month) {
		r[fieldClass] = "Correction"
	}
	r[fieldCost], r[fieldCurrency] = formatMicros(e.Amount), e.Currency
	r[fieldInvoiceID] = e.Statement
	if e.Statement != "" { // FOCUS requires an ID with every invoice. Lines start at 1, so 0 stands for free usage.
		r[fieldInvoiceLine] = strconv.Itoa(e.Line)
	}
	return r
}

func category(m meter.Name) string {
	if m == meter.Subscription {
		return "Purchase"
	}
	return "Usage"
}

func formatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }
