package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// BillingAccountFinalizer delays the deletion of a BillingAccount until it is recorded.
const BillingAccountFinalizer = "billingaccounts.finops.stakater.com/finalizer"

// AnnotationNotRestoredFrom on a BillingAccount is the uid of an earlier account of the same name.
// It confirms that this one is a new account, whose credits start unused.
const AnnotationNotRestoredFrom = "finops.stakater.com/not-restored-from"

// AnnotationAppliesFrom on a BillingAccount or SharedCost is a month, such as 2027-01. The edit that sets or changes
// it applies from that month on, even to months that have ended but are not closed. Without another
// change in that edit, the whole spec does. A suffix, as in 2027-01/2, changes it without changing the month.
const AnnotationAppliesFrom = "finops.stakater.com/applies-from"

// TypeNamespaceConflict is True while another BillingAccount selects one of an account's
// namespaces, and absent otherwise.
const TypeNamespaceConflict = "NamespaceConflict"

// Reasons for the conditions of a BillingAccount.
const (
	// ReasonInvalidSpec on the Ready condition of a BillingAccount or SubscriptionSet means
	// that the spec is not applied. The message names the field.
	ReasonInvalidSpec = "InvalidSpec"

	// ReasonCreditBelowDrawn on Ready means that a credit that was drawn on has been
	// lowered too far, removed or given another currency, or that one was renamed while a month
	// that has ended can still draw on it. The spec is not applied.
	ReasonCreditBelowDrawn = "CreditBelowDrawn"

	// ReasonRestoreUnconfirmed on Ready means that an earlier account of this name was never
	// deleted, and nothing shows whether this one continues it. The spec is not applied.
	ReasonRestoreUnconfirmed = "RestoreUnconfirmed"

	// ReasonSelectedByOtherAccount is the reason of NamespaceConflict.
	ReasonSelectedByOtherAccount = "SelectedByOtherAccount"
)

// A Month is a UTC calendar month, such as 2027-01.
// +kubebuilder:validation:MaxLength=16
// +kubebuilder:validation:XValidation:rule="self.matches('^[2-9][0-9]{3}-(0[1-9]|1[0-2])$')",message="must be a month such as 2027-01"
type Month string

// A Currency is an ISO 4217 code, such as EUR.
// +kubebuilder:validation:MaxLength=16
// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Z]{3}$') && self != 'XXX'",message="must be an ISO 4217 code of three capital letters, such as EUR"
type Currency string

// An Amount is a sum of money in currency units.
// +kubebuilder:validation:MaxLength=37
// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9]{1,12}([.][0-9]{1,18})?$')",message=`must be a quoted plain decimal below a trillion, such as "800.00"`
type Amount string

// A TermID names a discount, a surcharge or a credit on statements.
// +kubebuilder:validation:MaxLength=63
// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9][-a-z0-9.]*$')",message="must be lowercase letters, digits, dots and hyphens, such as contract-2027"
type TermID string

// An AnyMeterName is subscription for the fee, a built-in meter or a CustomMeter. That of a
// CustomMeter can have a class, as in storage/ssd.
// +kubebuilder:validation:MaxLength=192
// +kubebuilder:validation:XValidation:rule="self in ['cpuHour', 'gpuHour', 'ramGbHour', 'pvGbHour', 'networkGb'] || self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?(/.+)?$')",message="must be subscription, a built-in meter such as cpuHour, or the name of a CustomMeter"
type AnyMeterName string

// An OfferingName is the namespace and name of an Offering, such as catalogue/business.
// +kubebuilder:validation:MaxLength=317
// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?/[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
type OfferingName string

// BillingAccountSpec defines a customer and its contract.
type BillingAccountSpec struct {
	// NamespaceSelector selects the namespaces whose Subscriptions are billed to the
	// account. It must not be empty.
	// +kubebuilder:validation:XValidation:rule="has(self.matchLabels) && size(self.matchLabels) > 0 || has(self.matchExpressions) && size(self.matchExpressions) > 0",message="must not be empty: select by label, such as matchLabels: {finops.stakater.com/account: acme}"
	NamespaceSelector metav1.LabelSelector `json:"namespaceSelector"`

	// BillTo is the addressee of the statements.
	// +optional
	BillTo *BillTo `json:"billTo,omitempty"`

	// Discounts reduce charges by a percentage. They do not stack: the largest that
	// applies to a meter and month is used.
	// +optional
	// +listType=map
	// +listMapKey=id
	// +kubebuilder:validation:MaxItems=100
	Discounts []Discount `json:"discounts,omitempty"`

	// Surcharges add a percentage of the charges after discounts. Each is a line of its own.
	// +optional
	// +listType=map
	// +listMapKey=id
	// +kubebuilder:validation:MaxItems=20
	Surcharges []Surcharge `json:"surcharges,omitempty"`

	// Minimum is the least that a month costs after discounts.
	// +optional
	Minimum *Minimum `json:"minimum,omitempty"`

	// Credits are prepaid amounts. They are drawn by earliest expiry, then id, and carry
	// over from month to month.
	// +optional
	// +listType=map
	// +listMapKey=id
	// +kubebuilder:validation:MaxItems=100
	Credits []Credit `json:"credits,omitempty"`

	// Budget is the amount planned for each month. Exceeding it deactivates nothing.
	// +optional
	Budget *AccountBudget `json:"budget,omitempty"`
}

// A TextLine is one line of text on a statement.
// +kubebuilder:validation:MaxLength=200
// +kubebuilder:validation:XValidation:rule="!self.matches('[\\\\p{Cc}\\\\p{Zl}\\\\p{Zp}\\\\x{202a}-\\\\x{202e}\\\\x{2066}-\\\\x{2069}]')",message="must be one line without control characters, such as Acme GmbH"
type TextLine string

// An EmailAddress is a mail address without a display name.
// +kubebuilder:validation:MaxLength=254
// +kubebuilder:validation:XValidation:rule="self.matches('^[-A-Za-z0-9.!#$%&*+/=?^_{|}~\\\\x27]+@[A-Za-z0-9][-A-Za-z0-9.]*$')",message="must be one mail address, such as billing@acme.example"
type EmailAddress string

// BillTo is the addressee of a statement.
type BillTo struct {
	// Name is the customer's legal name.
	// +optional
	Name TextLine `json:"name,omitempty"`

	// Address lists the lines of the postal address.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	Address []TextLine `json:"address,omitempty"`

	// Reference is the customer's own reference, such as a purchase order.
	// +optional
	Reference TextLine `json:"reference,omitempty"`

	// CostCenter is the customer's cost center.
	// +optional
	CostCenter TextLine `json:"costCenter,omitempty"`

	// Email lists the customer's billing contacts.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=20
	Email []EmailAddress `json:"email,omitempty"`
}

// Months limits a term to a range of months.
// +kubebuilder:validation:XValidation:rule="!has(self.from) || !has(self.until) || self.from <= self.until",message="until must not precede from, as in from: 2027-01, until: 2027-12"
type Months struct {
	// From is the first month.
	// +optional
	From Month `json:"from,omitempty"`

	// Until is the last month, inclusive.
	// +optional
	Until Month `json:"until,omitempty"`
}

// A Discount reduces charges by a percentage.
type Discount struct {
	Months `json:",inline"`

	// ID names the discount on statements.
	ID TermID `json:"id"`

	// Percent is the reduction, from "0" to "100".
	// +kubebuilder:validation:XValidation:rule="self.matches('^0*([0-9]{1,2}([.][0-9]+)?|100([.]0+)?)$')",message=`must be a percentage from 0 to 100, such as "10"`
	Percent Decimal `json:"percent"`

	// Meters limits the discount to these meters; subscription names the fee. If omitted,
	// it applies to all.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=106
	Meters []AnyMeterName `json:"meters,omitempty"`

	// Offerings limits the discount to the Subscriptions to these Offerings. If omitted, it
	// applies to all.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	Offerings []OfferingName `json:"offerings,omitempty"`
}

// A Surcharge adds a percentage of the charges after discounts, such as for a support plan.
type Surcharge struct {
	Months `json:",inline"`

	// ID identifies the surcharge.
	ID TermID `json:"id"`

	// DisplayName names the surcharge on statements. If omitted, the id does.
	// +optional
	DisplayName TextLine `json:"displayName,omitempty"`

	// Percent is the addition, from "0" to "1000".
	// +kubebuilder:validation:XValidation:rule="self.matches('^0*([0-9]{1,3}([.][0-9]+)?|1000([.]0+)?)$')",message=`must be a percentage from 0 to 1000, such as "15"`
	Percent Decimal `json:"percent"`

	// Meters limits the charges that count to these meters; subscription names the fee. If
	// omitted, all count.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=106
	Meters []AnyMeterName `json:"meters,omitempty"`

	// Offerings limits the surcharge to the Subscriptions to these Offerings. If omitted, it
	// applies to all.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	Offerings []OfferingName `json:"offerings,omitempty"`

	// Minimum is the least that the surcharge adds to a month.
	// +optional
	Minimum Amount `json:"minimum,omitempty"`

	// Currency of the minimum. If omitted, it is that of the account's charges.
	// +optional
	Currency Currency `json:"currency,omitempty"`
}

// A Minimum is the least that a month costs. A shortfall is billed as a line of its own.
type Minimum struct {
	Months `json:",inline"`

	// Amount is the minimum per month.
	Amount Amount `json:"amount"`

	// Currency of the amount. Charges in other currencies do not count.
	Currency Currency `json:"currency"`
}

// A Credit is a prepaid amount.
type Credit struct {
	Months `json:",inline"`

	// ID names the credit on statements. What was drawn is recorded under it.
	ID TermID `json:"id"`

	// Amount is the total granted. It cannot be lowered below what was drawn.
	Amount Amount `json:"amount"`

	// Currency of the amount. It pays only for charges in this currency.
	Currency Currency `json:"currency"`

	// Meters limits the credit to these meters; subscription names the fee. If omitted, it
	// pays for all, and for a shortfall to the minimum.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=106
	Meters []AnyMeterName `json:"meters,omitempty"`

	// Offerings limits the credit to the Subscriptions to these Offerings. If omitted, it
	// applies to all.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	Offerings []OfferingName `json:"offerings,omitempty"`

	// Recurring grants the amount again in each month. What a month leaves does not carry over.
	// +optional
	Recurring bool `json:"recurring,omitempty"`
}

// An AccountBudget is the amount planned for each UTC month.
type AccountBudget struct {
	// Amount is the budget.
	// +kubebuilder:validation:XValidation:rule="self.matches('[1-9]')",message=`must be above zero, such as "5000.00"`
	Amount Amount `json:"amount"`

	// Currency of the amount. Charges in other currencies do not count.
	Currency Currency `json:"currency"`

	// Thresholds are the percentages of the amount at which an event is emitted. If
	// omitted, there is one at 100.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=10
	// +kubebuilder:validation:items:Minimum=1
	// +kubebuilder:validation:items:Maximum=1000
	Thresholds []int32 `json:"thresholds,omitempty"`
}

// BillingAccountStatus is the observed state of a BillingAccount.
type BillingAccountStatus struct {
	// RecordedUID is the uid under which the account and its credits are recorded. After a
	// restore from a backup it is that of the original object.
	// +optional
	RecordedUID string `json:"recordedUID,omitempty"`

	// MonthToDate is the current month so far, with estimated terms, discounts and credits.
	// +optional
	MonthToDate *AccountTotal `json:"monthToDate,omitempty"`

	// LastMonth is the total of the previous month.
	// +optional
	LastMonth *AccountTotal `json:"lastMonth,omitempty"`

	// Credits lists the balance of each credit, including a drawn one that is no longer in the spec.
	// +optional
	// +listType=map
	// +listMapKey=id
	Credits []CreditBalance `json:"credits,omitempty"`

	// BudgetAlerts records the budget thresholds whose event was emitted.
	// +optional
	BudgetAlerts *BudgetAlerts `json:"budgetAlerts,omitempty"`

	// Conditions report whether the spec is applied (Ready), whether another account selects
	// one of the namespaces (NamespaceConflict), whether the month's cost
	// is above the budget (BudgetExceeded) and whether the last reconcile succeeded (Synced).
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.lastTransitionTime >= timestamp('1970-01-01T00:00:00Z'))",message="must be of times from 1970 on"
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// BudgetAlerts are the thresholds that the cost of one month has reached.
type BudgetAlerts struct {
	// Period is the month, such as 2027-01.
	Period string `json:"period"`

	// Thresholds are percentages of the budget.
	// +optional
	// +listType=atomic
	Thresholds []int32 `json:"thresholds,omitempty"`
}

// An AccountTotal is what an account owes for one UTC month.
type AccountTotal struct {
	// Period is the month, such as 2027-01.
	Period string `json:"period"`

	// Total maps each currency code to a decimal amount.
	// +optional
	// +mapType=atomic
	Total map[string]string `json:"total,omitempty"`

	// Provisional is true until the month is closed.
	// +optional
	Provisional bool `json:"provisional,omitempty"`
}

// A CreditBalance is the state of a prepaid credit, in decimal amounts.
type CreditBalance struct {
	// ID is the credit's id.
	ID string `json:"id"`

	// Currency of the amounts.
	Currency string `json:"currency"`

	// Drawn is what closes and re-ratings have booked.
	Drawn string `json:"drawn"`

	// Estimated is what the open months would draw.
	Estimated string `json:"estimated"`

	// Expired is what was left after the credit's last month.
	Expired string `json:"expired"`

	// Balance is the amount minus what is drawn, estimated or expired.
	Balance string `json:"balance"`
}

// A BillingAccount is a customer. It gets one statement for all of its namespaces.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories={finops}
// +kubebuilder:printcolumn:name="READY",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="SYNCED",type=string,JSONPath=`.status.conditions[?(@.type=='Synced')].status`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
type BillingAccount struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec selects the namespaces and sets the contract.
	Spec BillingAccountSpec `json:"spec"`

	// Status reports totals and credit balances.
	// +optional
	Status BillingAccountStatus `json:"status,omitempty"`
}

// BillingAccountList is a list of BillingAccounts.
// +kubebuilder:object:root=true
type BillingAccountList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []BillingAccount `json:"items"`
}
