package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// OfferingFinalizer blocks the deletion of an Offering that has dependents.
const OfferingFinalizer = "offerings.finops.stakater.com/finalizer"

// AnnotationAllowedNamespaces on an Offering is a comma-separated list of the
// namespaces whose Subscriptions may activate.
const AnnotationAllowedNamespaces = "finops.stakater.com/allowed-namespaces"

// AnnotationOptionalRates with the value "true" lets an Offering become ready although the
// PriceBook lacks the rates of some built-in meters. Those are charged once it has them.
const AnnotationOptionalRates = "finops.stakater.com/optional-rates"

// OfferingSpec defines the terms of an Offering. It is immutable, including unset
// fields. To change the terms, create another Offering.
// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="offering spec is immutable"
type OfferingSpec struct {
	// Pricing defines the charges for a Subscription. If it is empty, the Offering is
	// free.
	Pricing Pricing `json:"pricing"`

	// Compatibility lists the Offerings that this one depends on.
	// +optional
	Compatibility *Compatibility `json:"compatibility,omitempty"`

	// Lifecycle sets the default behavior of a Subscription whose parent is
	// deactivated.
	// +optional
	Lifecycle *OfferingLifecycle `json:"lifecycle,omitempty"`
}

// Pricing consists of an optional recurring fee and optional usage meters.
type Pricing struct {
	// SubscriptionFee is charged every period, regardless of usage.
	// +optional
	SubscriptionFee *SubscriptionFee `json:"subscriptionFee,omitempty"`

	// ResourcePricing lists the usage meters. Usage is charged at the rates of the
	// PriceBook that was active when it was measured.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=100
	ResourcePricing []Meter `json:"resourcePricing,omitempty"`

	// CustomMeters lists the CustomMeters that are charged, at the PriceBook's customRates.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=100
	CustomMeters []CustomMeterPricing `json:"customMeters,omitempty"`

	// ShareIdle adds a share of the cluster's idle cost to each meter when a month is
	// closed, in proportion to the billed quantity and without margins. It requires a
	// CostJob with collectIdle.
	// +optional
	ShareIdle *bool `json:"shareIdle,omitempty"`

	// CloudCosts bills the imported cloud costs of the namespaces that a Subscription
	// meters whole.
	// +optional
	CloudCosts *CloudCostPricing `json:"cloudCosts,omitempty"`
}

// CloudCostPricing passes cloud costs on to a Subscription.
type CloudCostPricing struct {
	// FactorMilli multiplies the costs, in thousandths: 1100 adds 10%. If omitted, it is 1000.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000000
	FactorMilli *int64 `json:"factorMilli,omitempty"`
}

// A TickAlignment determines where billing periods start and end.
// +kubebuilder:validation:Enum=ActivatedAt;HourBoundary;DayBoundary;MonthBoundary
type TickAlignment string

const (
	// TickAlignmentActivatedAt counts periods from the activation.
	TickAlignmentActivatedAt TickAlignment = "ActivatedAt"

	// TickAlignmentHourBoundary counts whole hours of UTC.
	TickAlignmentHourBoundary TickAlignment = "HourBoundary"

	// TickAlignmentDayBoundary counts days from midnight UTC.
	TickAlignmentDayBoundary TickAlignment = "DayBoundary"

	// TickAlignmentMonthBoundary counts months from the first of the month.
	TickAlignmentMonthBoundary TickAlignment = "MonthBoundary"
)

// A Proration determines what a partial period costs.
// +kubebuilder:validation:Enum=Exact
type Proration string

// ProrationExact prorates the first and the last period by their real length.
const ProrationExact Proration = "Exact"

// A SubscriptionFee is due at the end of every period. With a boundary alignment,
// the first period is prorated. By default the last period is charged in full.
// +kubebuilder:validation:XValidation:rule="self.tickAlignment == 'ActivatedAt' ? self.period.matches('^0*[1-9][0-9]*[hms]$') : self.tickAlignment == 'HourBoundary' ? self.period.matches('^0*[1-9][0-9]{0,5}h?$') : self.tickAlignment == 'DayBoundary' ? self.period.matches('^0*[1-9][0-9]{0,4}d?$') : self.period.matches('^0*[1-9][0-9]{0,2}(mo)?$')",message="period must be a Go duration (e.g. '1h') for ActivatedAt alignment, or a plain integer for boundary alignments"
// +kubebuilder:validation:XValidation:rule="!has(self.billMinPeriods) || !self.billMinPeriods || (has(self.minPeriods) && self.minPeriods <= 100000)",message="billMinPeriods requires a minPeriods of at most 100000, as in {minPeriods: 12, billMinPeriods: true}"
type SubscriptionFee struct {
	// Period is the length of a billing period and must not be zero. With ActivatedAt
	// it is a number of hours, minutes or seconds with a unit: 1h, 90m, 3600s. With a
	// boundary alignment it is a number of hours, days or months with an optional
	// unit: "2" or 2h, "7" or 7d, "3" or 3mo.
	// +kubebuilder:validation:MaxLength=8
	Period string `json:"period"`

	// TickAlignment determines when the fee is due: at intervals from the activation
	// time, or on UTC hour, day or month boundaries.
	TickAlignment TickAlignment `json:"tickAlignment"`

	// MinPeriods is the number of periods that must elapse after activation before a
	// deleted Subscription's finalizer is removed. The time after deactivation is
	// charged only with billMinPeriods.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=2147483647
	MinPeriods *int32 `json:"minPeriods,omitempty"`

	// BillMinPeriods charges a Subscription that ends early for the rest of minPeriods,
	// each period when it is due. A partial first period counts as one.
	// +optional
	BillMinPeriods *bool `json:"billMinPeriods,omitempty"`

	// Proration Exact charges the first and the last period for the active time only, by
	// the real length of that period. If omitted, a month counts as 30.4375 days and the
	// last period is charged in full.
	// +optional
	Proration Proration `json:"proration,omitempty"`

	// PriceMicros is the price of one period, in millionths of the currency:
	// 19000000 is 19.00.
	// +kubebuilder:validation:Minimum=1
	PriceMicros int64 `json:"priceMicros"`

	// Currency is the ISO 4217 code that the fee is charged in, for example EUR.
	// If omitted, each charge takes the currency of the active PriceBook.
	// +optional
	// +kubebuilder:validation:Pattern=`^[A-Z]{3}$`
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Z]{3}$')",message="must be an ISO 4217 code of three capital letters, such as EUR"
	Currency string `json:"currency,omitempty"`
}

// A Basis selects the quantity that a meter charges.
// +kubebuilder:validation:Enum=Usage;Request;Max
type Basis string

const (
	// BasisUsage charges what the containers used.
	BasisUsage Basis = "Usage"

	// BasisRequest charges what the containers requested.
	BasisRequest Basis = "Request"

	// BasisMax charges the larger of request and usage, for each container and hour.
	BasisMax Basis = "Max"
)

// A Meter charges one kind of usage.
// +kubebuilder:validation:XValidation:rule="!has(self.basis) || self.name in ['cpuHour', 'ramGbHour', 'gpuHour']",message="basis applies only to cpuHour, ramGbHour and gpuHour; remove it from this meter"
type Meter struct {
	// Name identifies the metered resource. A meter named subscription charges
	// nothing; use subscriptionFee for fees.
	// +kubebuilder:validation:Enum=subscription;cpuHour;gpuHour;ramGbHour;pvGbHour;networkGb
	Name MeterName `json:"name"`

	// Basis selects the quantity of cpuHour, ramGbHour or gpuHour: Usage, Request, or
	// Max for the larger of both in each container and hour. If omitted, it is Usage.
	// +optional
	Basis Basis `json:"basis,omitempty"`

	// Margins adjust the PriceBook rate. If omitted, the rate applies unchanged.
	// +optional
	Margins *Margins `json:"margins,omitempty"`

	// Monthly sets an included quantity, rounding or tiers for each calendar month.
	// +optional
	Monthly *MonthlyTerms `json:"monthly,omitempty"`
}

// CustomMeterPricing charges the usage of one CustomMeter.
type CustomMeterPricing struct {
	// Name of the CustomMeter.
	Name CustomMeterName `json:"name"`

	// Margins adjust the PriceBook's rates, without rounding. If omitted, they apply
	// unchanged.
	// +optional
	Margins *Margins `json:"margins,omitempty"`

	// Monthly sets an included quantity, rounding or tiers for each calendar month.
	// +optional
	Monthly *MonthlyTerms `json:"monthly,omitempty"`
}

// A TermsScope selects whose quantities are added up for monthly terms.
// +kubebuilder:validation:Enum=Subscription;Account
type TermsScope string

const (
	// TermsScopeSubscription applies the terms to each Subscription.
	TermsScopeSubscription TermsScope = "Subscription"

	// TermsScopeAccount applies them to all of an account's Subscriptions to the Offering.
	TermsScopeAccount TermsScope = "Account"
)

// A TermsPeriod is the time unit of the quantities in monthly terms.
// +kubebuilder:validation:Enum=Hour;Month
type TermsPeriod string

const (
	// TermsPerHour counts unit-hours.
	TermsPerHour TermsPeriod = "Hour"

	// TermsPerMonth counts unit-months.
	TermsPerMonth TermsPeriod = "Month"
)

// MonthlyTerms apply to a calendar month's quantity of each class. They are not prorated.
type MonthlyTerms struct {
	// Scope is Subscription, the default, or Account to add up the Subscriptions to this
	// Offering of a BillingAccount, or of a namespace that has none.
	// +optional
	Scope TermsScope `json:"scope,omitempty"`

	// Per Month counts roundUpTo, included and upTo in unit-months instead of unit-hours, so
	// that they follow the length of the month. It applies to meters that count hours.
	// +optional
	Per TermsPeriod `json:"per,omitempty"`

	// RoundUpTo rounds the quantity up to a multiple of this value.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self.matches('[1-9]')",message=`must be above zero, such as "1"`
	RoundUpTo Decimal `json:"roundUpTo,omitempty"`

	// Included is the quantity that is free. It is subtracted after rounding.
	// +optional
	Included Decimal `json:"included,omitempty"`

	// Tiers weight the quantity that remains.
	// +optional
	Tiers *Tiers `json:"tiers,omitempty"`
}

// A TierMode determines which quantity a step's factor applies to.
// +kubebuilder:validation:Enum=Graduated;Volume
type TierMode string

const (
	// TierModeGraduated applies each factor to the quantity within its step.
	TierModeGraduated TierMode = "Graduated"

	// TierModeVolume applies the factor of the step that is reached to the whole quantity.
	TierModeVolume TierMode = "Volume"
)

// Tiers change the price with the quantity.
type Tiers struct {
	// Mode is Graduated to apply each factor to the quantity within its step, or Volume to
	// apply the factor of the step that is reached to all of it.
	Mode TierMode `json:"mode"`

	// Steps are in ascending order of upTo, which only the last omits.
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=20
	// +kubebuilder:validation:XValidation:rule="size(self) == 0 || !has(self[size(self) - 1].upTo) && self.exists_one(s, !has(s.upTo))",message=`the last step, and no other, must omit upTo, as in [{upTo: "1000", factorMilli: 1000}, {factorMilli: 800}]`
	Steps []TierStep `json:"steps"`
}

// A TierStep is a range of quantities with one price factor.
type TierStep struct {
	// UpTo is the inclusive upper bound.
	// +optional
	UpTo Decimal `json:"upTo,omitempty"`

	// FactorMilli multiplies the price, in thousandths: 800 is 20% less.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000000
	FactorMilli int64 `json:"factorMilli"`
}

// Margins adjust a rate by either a factor or an amount. An explicit zero counts
// as set: a zero factor makes usage free, and a zero amount adds nothing.
// +kubebuilder:validation:XValidation:rule="!(has(self.absoluteMicros) && has(self.factorMilli))",message="absoluteMicros and factorMilli are mutually exclusive — set only one"
// +kubebuilder:validation:XValidation:rule="!has(self.absoluteMicros) || self.absoluteMicros >= 0",message="absoluteMicros must be >= 0"
// +kubebuilder:validation:XValidation:rule="!has(self.factorMilli) || self.factorMilli >= 0",message="factorMilli must be >= 0"
type Margins struct {
	// AbsoluteMicros is added to the rate, in millionths of the currency per
	// unit of the meter.
	// +optional
	AbsoluteMicros *int64 `json:"absoluteMicros,omitempty"`

	// FactorMilli multiplies the rate, in thousandths: 1250 adds 25%.
	// +optional
	FactorMilli *int64 `json:"factorMilli,omitempty"`
}

// Compatibility lists the dependencies of an Offering.
type Compatibility struct {
	// RequiredOfferings must be covered for a Subscription to this Offering to
	// activate and remain active. An Offering is covered when another active
	// Subscription in the same family, other than a descendant, subscribes to it.
	// +optional
	// +listType=atomic
	RequiredOfferings []ObjectReference `json:"requiredOfferings,omitempty"`
}

// OfferingLifecycle is the default for Subscriptions that omit spec.lifecycle.
type OfferingLifecycle struct {
	// OnParentDeactivate applies to an active Subscription whose parent is
	// deactivated. Deactivate deactivates it too; Orphan keeps it active.
	// +optional
	// +kubebuilder:default=Deactivate
	OnParentDeactivate ParentDeactivateAction `json:"onParentDeactivate,omitempty"`

	// AllowOverride controls whether a Subscription may override onParentDeactivate.
	// It applies only when the controller runs with --enforce-allow-override.
	// +optional
	AllowOverride *bool `json:"allowOverride,omitempty"`
}

// OfferingStatus is the observed state of an Offering.
type OfferingStatus struct {
	// Ready is the status of the Ready condition.
	// +optional
	Ready metav1.ConditionStatus `json:"ready,omitempty"`

	// Conditions report whether the Offering accepts Subscriptions (Ready), whether
	// its prices are published (PricingResolved), what blocks its deletion (Deleting)
	// and whether the last reconcile succeeded (Synced).
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.lastTransitionTime >= timestamp('1970-01-01T00:00:00Z'))",message="must be of times from 1970 on"
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// ResolvedPricing is a snapshot of the prices when the Offering became ready, and
	// is never updated. Usage is charged at the rates that were active when it was
	// measured, which may differ.
	// +optional
	ResolvedPricing *ResolvedPricing `json:"resolvedPricing,omitempty"`
}

// ResolvedPricing is a published price list.
type ResolvedPricing struct {
	// ResolvedAt is when the prices were published.
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998"
	ResolvedAt metav1.Time `json:"resolvedAt"`

	// Meters lists the unit price of each meter in the spec.
	// +listType=map
	// +listMapKey=name
	Meters []ResolvedMeter `json:"meters"`

	// CustomRates lists the rates of the CustomMeters in the spec, with margins applied.
	// +optional
	// +listType=atomic
	CustomRates []ResolvedCustomRate `json:"customRates,omitempty"`

	// SubscriptionFee is the fee from the spec, with an explicit unit in its period.
	// +optional
	SubscriptionFee *SubscriptionFee `json:"subscriptionFee,omitempty"`
}

// A ResolvedMeter is the price for one kind of usage.
type ResolvedMeter struct {
	// Name identifies the metered resource.
	// +kubebuilder:validation:Enum=subscription;cpuHour;gpuHour;ramGbHour;pvGbHour;networkGb
	Name MeterName `json:"name"`

	// UnitPriceMicros is the price of one unit with the margin applied, in
	// millionths of the currency.
	// +optional
	UnitPriceMicros int64 `json:"unitPriceMicros"`

	// IncludedUsage is reserved; it is never set.
	// +optional
	IncludedUsage *ResolvedIncludedUsage `json:"includedUsage,omitempty"`
}

// A ResolvedCustomRate is the published price of a CustomMeter's class.
type ResolvedCustomRate struct {
	// Meter is the name of the CustomMeter.
	Meter string `json:"meter"`

	// Class is omitted for the rate of all other classes.
	// +optional
	Class string `json:"class,omitempty"`

	// Unit is the CustomMeter's unit.
	Unit string `json:"unit"`

	// Type is how the CustomMeter is measured: Gauge, Counter or Declared.
	// +optional
	Type string `json:"type,omitempty"`

	// Price is the decimal price of one unit, with the margin applied.
	Price string `json:"price"`

	// Per is Month if the price is divided by the hours of each calendar month.
	// +optional
	Per RatePeriod `json:"per,omitempty"`
}

// ResolvedIncludedUsage is a free usage allowance. It is reserved for future use.
type ResolvedIncludedUsage struct {
	// Value is the included quantity.
	Value int64 `json:"value"`

	// Unit is the unit of the quantity.
	Unit string `json:"unit"`
}

// An Offering is a product that tenants can subscribe to, with its pricing. Its
// spec is immutable.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,categories={finops}
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.ready`
// +kubebuilder:printcolumn:name="SYNCED",type=string,JSONPath=`.status.conditions[?(@.type=='Synced')].status`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:selectablefield:JSONPath=`.status.ready`
type Offering struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec defines the terms of the Offering. It is immutable.
	Spec OfferingSpec `json:"spec"`

	// Status reports readiness and the published prices.
	// +optional
	Status OfferingStatus `json:"status,omitempty"`
}

// OfferingList is a list of Offerings.
// +kubebuilder:object:root=true
type OfferingList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Offering `json:"items"`
}
