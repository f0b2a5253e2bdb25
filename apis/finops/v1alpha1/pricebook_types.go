package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AnnotationActive gives a PriceBook priority in the election when its value is
// exactly "true". A label with this key has no effect.
const AnnotationActive = "finops.stakater.com/active"

// A ValuationMode determines how the rates of a PriceBook are interpreted.
// +kubebuilder:validation:Enum=currency;percent
type ValuationMode string

const (
	// ValuationModeCurrency rates are amounts of money per unit.
	ValuationModeCurrency ValuationMode = "currency"

	// ValuationModePercent is accepted but not implemented.
	ValuationModePercent ValuationMode = "percent"
)

// PriceBookSpec defines a price list. Edits do not affect finalized hours.
type PriceBookSpec struct {
	// Currency is the ISO 4217 code of the rates, for example EUR. Amounts are never
	// converted between currencies.
	// +kubebuilder:validation:Pattern=`^[A-Z]{3}$`
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Z]{3}$')",message="must be an ISO 4217 code of three capital letters, such as EUR"
	Currency string `json:"currency"`

	// ValuationMode determines how the rates are interpreted. Only currency (an amount
	// per unit) is implemented. A percent PriceBook can become active, but it prices
	// no usage and is not sent to OpenCost.
	ValuationMode ValuationMode `json:"valuationMode"`

	// Rates are the unit prices. A PriceBook in currency mode is not ready without
	// this field. An empty object sets all OpenCost prices to zero and bills no usage.
	// +optional
	Rates *PriceRates `json:"rates,omitempty"`

	// CustomRates are the unit prices of CustomMeters.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=1000
	CustomRates []CustomRate `json:"customRates,omitempty"`

	// Scheduled lists dated changes. Each overrides the rates that it lists from its hour
	// on, whenever that hour is collected.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=36
	Scheduled []ScheduledRates `json:"scheduled,omitempty"`

	// Example marks the rates as placeholders. Usage is charged with them, but a month with
	// such charges does not close until it is re-rated.
	// +optional
	Example bool `json:"example,omitempty"`
}

// A RatePeriod is the time for which a price buys one unit.
// +kubebuilder:validation:Enum=Hour;Month
type RatePeriod string

const (
	// RatePeriodHour prices a unit-hour.
	RatePeriodHour RatePeriod = "Hour"

	// RatePeriodMonth divides the price by the hours of the calendar month.
	RatePeriodMonth RatePeriod = "Month"
)

// A CustomRate is the unit price of a CustomMeter.
type CustomRate struct {
	// Meter is the name of the CustomMeter.
	Meter CustomMeterName `json:"meter"`

	// Class limits the rate to one class. If omitted, the rate applies to every class
	// that has none of its own.
	// +optional
	Class Class `json:"class,omitempty"`

	// Price is the price of one unit, such as "0.10".
	Price Decimal `json:"price"`

	// Per is Hour, the default, or Month to divide the price by the hours of each calendar
	// month. Month suits only unit-hours: a Gauge, a declared meter, or a Counter whose
	// unit ends in Hours.
	// +optional
	Per RatePeriod `json:"per,omitempty"`
}

// ScheduledRates change rates from a given hour on.
type ScheduledRates struct {
	// From is the first hour of the rates.
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z') && int(self) % 3600 == 0 && self.getMilliseconds() == 0",message="must be a full UTC hour, such as 2027-06-01T00:00:00Z"
	From metav1.Time `json:"from"`

	// Rates replace the built-in rates of the same name.
	// +optional
	Rates *ScheduledPriceRates `json:"rates,omitempty"`

	// CustomRates replace those of the same meter and class, or are added.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=1000
	CustomRates []CustomRate `json:"customRates,omitempty"`
}

// ScheduledPriceRates are the fields of PriceRates, exact to six decimal places. An
// omitted rate stays as it is.
type ScheduledPriceRates struct {
	// CPUHour replaces rates.cpuHour.
	// +optional
	CPUHour Decimal `json:"cpuHour,omitempty"`

	// SpotCPUHour replaces rates.spotCPUHour.
	// +optional
	SpotCPUHour Decimal `json:"spotCPUHour,omitempty"`

	// RAMGbHour replaces rates.ramGbHour.
	// +optional
	RAMGbHour Decimal `json:"ramGbHour,omitempty"`

	// SpotRAMGbHour replaces rates.spotRAMGbHour.
	// +optional
	SpotRAMGbHour Decimal `json:"spotRAMGbHour,omitempty"`

	// PVGbHour replaces rates.pvGbHour.
	// +optional
	PVGbHour Decimal `json:"pvGbHour,omitempty"`

	// GPUHour replaces rates.gpuHour.
	// +optional
	GPUHour Decimal `json:"gpuHour,omitempty"`

	// NetworkGiB replaces rates.networkGiB.
	// +optional
	NetworkGiB Decimal `json:"networkGiB,omitempty"`
}

// PriceRates are unit prices as plain decimals, such as "0.025", exact to six
// decimal places. Usage with an omitted or empty rate is not billed, whereas usage
// with the rate "0" is billed at zero.
type PriceRates struct {
	// CPUHour is the price per vCPU-hour.
	// +optional
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?)?$`
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?)?$')",message=`must be a plain decimal such as "0.031"`
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('-')",message=`must not be negative: remove the sign, as in "0.031"`
	CPUHour string `json:"cpuHour,omitempty"`

	// SpotCPUHour is the price per vCPU-hour on spot nodes. It is sent to OpenCost but
	// not used for charges.
	// +optional
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?)?$`
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?)?$')",message=`must be a plain decimal such as "0.031"`
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('-')",message=`must not be negative: remove the sign, as in "0.031"`
	SpotCPUHour string `json:"spotCPUHour,omitempty"`

	// RAMGbHour is the price per GiB-hour of memory.
	// +optional
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?)?$`
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?)?$')",message=`must be a plain decimal such as "0.031"`
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('-')",message=`must not be negative: remove the sign, as in "0.031"`
	RAMGbHour string `json:"ramGbHour,omitempty"`

	// SpotRAMGbHour is the price per GiB-hour of memory on spot nodes. It is sent to
	// OpenCost but not used for charges.
	// +optional
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?)?$`
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?)?$')",message=`must be a plain decimal such as "0.031"`
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('-')",message=`must not be negative: remove the sign, as in "0.031"`
	SpotRAMGbHour string `json:"spotRAMGbHour,omitempty"`

	// PVGbHour is the price per GiB-hour of persistent volume storage.
	// +optional
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?)?$`
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?)?$')",message=`must be a plain decimal such as "0.031"`
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('-')",message=`must not be negative: remove the sign, as in "0.031"`
	PVGbHour string `json:"pvGbHour,omitempty"`

	// GPUHour is the price per GPU-hour.
	// +optional
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?)?$`
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?)?$')",message=`must be a plain decimal such as "0.031"`
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('-')",message=`must not be negative: remove the sign, as in "0.031"`
	GPUHour string `json:"gpuHour,omitempty"`

	// NetworkGiB is the price per GiB of network traffic, regardless of direction or
	// destination.
	// +optional
	// +kubebuilder:validation:Pattern=`^([0-9]+(\.[0-9]+)?)?$`
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]+([.][0-9]+)?)?$')",message=`must be a plain decimal such as "0.031"`
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('-')",message=`must not be negative: remove the sign, as in "0.031"`
	NetworkGiB string `json:"networkGiB,omitempty"`
}

// PriceBookStatus is the observed state of a PriceBook. Ready and Active are
// independent of each other.
type PriceBookStatus struct {
	// Active is true for the cluster's active PriceBook.
	// +optional
	Active bool `json:"active"`

	// Ready is the status of the Ready condition: True if the rates are valid.
	// +optional
	Ready metav1.ConditionStatus `json:"ready,omitempty"`

	// ObservedGeneration is the last reconciled generation.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions report whether the rates are valid (Ready), whether the PriceBook was
	// elected (Active) and whether the last reconcile succeeded (Synced).
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.lastTransitionTime >= timestamp('1970-01-01T00:00:00Z'))",message="must be of times from 1970 on"
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// ActivePricing is the pricing document sent to OpenCost. It is set only while the
	// PriceBook is active and ready.
	// +optional
	ActivePricing map[string]string `json:"activePricing,omitempty"`

	// ObservedPrices is set on the active PriceBook. The controller compares it
	// with the spec to warn about a new currency or a large rate change.
	// +optional
	ObservedPrices *ObservedPrices `json:"observedPrices,omitempty"`
}

// ObservedPrices are the active prices as the controller last observed them.
type ObservedPrices struct {
	// Currency is the ISO 4217 code.
	Currency string `json:"currency"`

	// RateMicros are the last usable rates by name, in millionths of the currency.
	// +optional
	RateMicros map[string]int64 `json:"rateMicros,omitempty"`
}

// A PriceBook lists resource rates. One PriceBook is elected as active across all
// namespaces. The election prefers those annotated with
// finops.stakater.com/active="true", then the currently active one, then any
// other. Among equal candidates the newest wins.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,categories={finops}
// +kubebuilder:printcolumn:name="Active",type=boolean,JSONPath=`.status.active`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.ready`
// +kubebuilder:printcolumn:name="SYNCED",type=string,JSONPath=`.status.conditions[?(@.type=='Synced')].status`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
type PriceBook struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec is the price list.
	Spec PriceBookSpec `json:"spec"`

	// Status reports whether the PriceBook is valid and active.
	// +optional
	Status PriceBookStatus `json:"status,omitempty"`
}

// PriceBookList is a list of PriceBooks.
// +kubebuilder:object:root=true
type PriceBookList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []PriceBook `json:"items"`
}
