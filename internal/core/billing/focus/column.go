package focus

import "slices"

// A Version is a release of FOCUS, the FinOps Open Cost and Usage Specification,
// which defines the columns of a billing export.
type Version string

// Supported versions.
const (
	V12 Version = "1.2"
	V13 Version = "1.3"
	V14 Version = "1.4"
)

// Versions returns the supported versions, oldest first.
func Versions() []Version { return []Version{V12, V13, V14} }

// Columns returns the version's columns in bytewise order, which puts the
// custom x_ columns last.
func (v Version) Columns() []Column {
	return slices.DeleteFunc(slices.Clone(columns), func(c Column) bool {
		return v < c.added || c.removed != "" && v >= c.removed
	})
}

// A Type is the data type of a column.
type Type int

// Column types.
const (
	String    Type = iota
	Decimal        // Fixed-point, with exactly Column.Scale decimal places.
	Timestamp      // RFC 3339 in UTC.
)

// A Column describes one column of the dataset.
type Column struct {
	Name  string
	Type  Type
	Scale int // Decimal places of a Decimal.

	field          field
	added, removed Version
}

// Value returns the column's value in a row, or "" for null. FOCUS does not
// allow empty strings.
func (c *Column) Value(r *Row) string { return r[c.field] }

// A Row holds the values of one row for all versions. Read it with [Column.Value].
type Row [fieldCount]string

// A field is an index into a [Row]. Columns that are always equal share one.
type field int

const (
	_ field = iota // Always null.
	fieldAccountID
	fieldAccountName
	fieldAccountType
	fieldBillingEnd
	fieldBillingStart
	fieldCategory
	fieldChargeEnd
	fieldChargeStart
	fieldClass
	fieldConsumedQuantity
	fieldConsumedUnit
	fieldContractedCost
	fieldContractedPrice
	fieldCost
	fieldCurrency
	fieldDescription
	fieldFrequency
	fieldInvoiceID
	fieldInvoiceLine
	fieldIssuer
	fieldListCost
	fieldPricingCategory
	fieldPricingQuantity
	fieldPricingUnit
	fieldProvisional
	fieldResourceName
	fieldResourceType
	fieldRootID
	fieldServiceCategory
	fieldServiceName
	fieldServiceSubcategory
	fieldSkuID
	fieldSkuMeter
	fieldSkuPriceDetails
	fieldSkuPriceID
	fieldSubAccountID
	fieldSubAccountName
	fieldSubAccountType
	fieldTags
	fieldTenant
	fieldUID
	fieldUnitPrice
	fieldCount
)

// columns includes those that are always null, because validators reject a
// file that lacks a column that one of their rules refers to.
var columns = []Column{
	{Name: "AvailabilityZone"},
	{Name: "BilledCost", Type: Decimal, Scale: amountScale, field: fieldCost},
	{Name: "BillingAccountId", field: fieldAccountID},
	{Name: "BillingAccountName", field: fieldAccountName},
	{Name: "BillingAccountType", field: fieldAccountType},
	{Name: "BillingCurrency", field: fieldCurrency},
	{Name: "BillingPeriodEnd", Type: Timestamp, field: fieldBillingEnd},
	{Name: "BillingPeriodStart", Type: Timestamp, field: fieldBillingStart},
	{Name: "CapacityReservationId"},
	{Name: "CapacityReservationStatus"},
	{Name: "ChargeCategory", field: fieldCategory},
	{Name: "ChargeClass", field: fieldClass},
	{Name: "ChargeDescription", field: fieldDescription},
	{Name: "ChargeFrequency", field: fieldFrequency},
	{Name: "ChargePeriodEnd", Type: Timestamp, field: fieldChargeEnd},
	{Name: "ChargePeriodStart", Type: Timestamp, field: fieldChargeStart},
	{Name: "CommitmentDiscountCategory"},
	{Name: "CommitmentDiscountId"},
	{Name: "CommitmentDiscountName"},
	{Name: "CommitmentDiscountQuantity", Type: Decimal, Scale: quantityScale},
	{Name: "CommitmentDiscountStatus"},
	{Name: "CommitmentDiscountType"},
	{Name: "CommitmentDiscountUnit"},
	{Name: "ConsumedQuantity", Type: Decimal, Scale: quantityScale, field: fieldConsumedQuantity},
	{Name: "ConsumedUnit", field: fieldConsumedUnit},
	{Name: "ContractedCost", Type: Decimal, Scale: productScale, field: fieldContractedCost},
	{Name: "ContractedUnitPrice", Type: Decimal, Scale: amountScale, field: fieldContractedPrice},
	{Name: "EffectiveCost", Type: Decimal, Scale: amountScale, field: fieldCost},
	{Name: "HostProviderName", field: fieldIssuer, added: V13},
	{Name: "InvoiceDetailId", field: fieldInvoiceLine, added: V14},
	{Name: "InvoiceId", field: fieldInvoiceID},
	{Name: "InvoiceIssuerName", field: fieldIssuer},
	{Name: "ListCost", Type: Decimal, Scale: productScale, field: fieldListCost},
	{Name: "ListUnitPrice", Type: Decimal, Scale: amountScale, field: fieldUnitPrice},
	{Name: "PricingCategory", field: fieldPricingCategory},
	{Name: "PricingCurrency", field: fieldCurrency},
	{Name: "PricingCurrencyContractedUnitPrice", Type: Decimal, Scale: amountScale, field: fieldContractedPrice},
	{Name: "PricingCurrencyEffectiveCost", Type: Decimal, Scale: amountScale, field: fieldCost},
	{Name: "PricingCurrencyListUnitPrice", Type: Decimal, Scale: amountScale, field: fieldUnitPrice},
	{Name: "PricingQuantity", Type: Decimal, Scale: quantityScale, field: fieldPricingQuantity},
	{Name: "PricingUnit", field: fieldPricingUnit},
	{Name: "ProviderName", field: fieldIssuer, removed: V14},
	{Name: "PublisherName", field: fieldIssuer, removed: V14},
	{Name: "RegionId"},
	{Name: "RegionName"},
	{Name: "ResourceId", field: fieldUID},
	{Name: "ResourceName", field: fieldResourceName},
	{Name: "ResourceType", field: fieldResourceType},
	{Name: "ServiceCategory", field: fieldServiceCategory},
	{Name: "ServiceName", field: fieldServiceName},
	{Name: "ServiceProviderName", field: fieldIssuer, added: V13},
	{Name: "ServiceSubcategory", field: fieldServiceSubcategory},
	{Name: "SkuId", field: fieldSkuID},
	{Name: "SkuMeter", field: fieldSkuMeter},
	{Name: "SkuPriceDetails", field: fieldSkuPriceDetails},
	{Name: "SkuPriceId", field: fieldSkuPriceID},
	{Name: "SubAccountId", field: fieldSubAccountID},
	{Name: "SubAccountName", field: fieldSubAccountName},
	{Name: "SubAccountType", field: fieldSubAccountType},
	{Name: "Tags", field: fieldTags},
	{Name: "x_Provisional", field: fieldProvisional},
	{Name: "x_RootId", field: fieldRootID},
	{Name: "x_Tenant", field: fieldTenant},
}
