package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// SubscriptionFinalizer blocks the deletion of a Subscription until its charges
// are final. The charge collector removes it. With --release-never-activated, the
// controller removes it from Subscriptions that never activated.
const SubscriptionFinalizer = "subscriptions.finops.stakater.com/finalizer"

// AnnotationTargetGate with the value "ready" delays a Subscription's activation
// until its target is ready. By default the target only has to exist.
const AnnotationTargetGate = "finops.stakater.com/target-gate"

// AnnotationRestoredFrom on a Subscription is the uid of an earlier Subscription in a
// namespace of the same name. It confirms that a recreated namespace has the same
// owner, so that it keeps its account and its billing history. On a Namespace it is the
// uid of the earlier namespace, or "true".
const AnnotationRestoredFrom = "finops.stakater.com/restored-from"

// AnnotationSucceeds on a Subscription is the name of the one in the same namespace that it
// takes over from. "kubectl finops change-plan" sets it, and finds its earlier output by it.
const AnnotationSucceeds = "finops.stakater.com/succeeds"

// SubscriptionSpec is the desired state of a Subscription.
// +kubebuilder:validation:XValidation:rule="self.offeringRef == oldSelf.offeringRef",message="offeringRef is immutable; create a new Subscription instead"
// +kubebuilder:validation:XValidation:rule="has(self.parent) == has(oldSelf.parent) && (!has(self.parent) || self.parent == oldSelf.parent)",message="parent is immutable; create a new Subscription instead"
// +kubebuilder:validation:XValidation:rule="!has(self.startsAt) || !has(self.endsAt) || self.endsAt > self.startsAt",message="endsAt must be after startsAt, as in {startsAt: 2027-02-01T00:00:00Z, endsAt: 2027-03-01T00:00:00Z}"
type SubscriptionSpec struct {
	// OfferingRef refers to the Offering to subscribe to. It is immutable.
	OfferingRef ObjectReference `json:"offeringRef"`

	// Parent adds this Subscription to the family of another Subscription. It cannot
	// be added, changed or removed after creation.
	// +optional
	Parent *SubscriptionParent `json:"parent,omitempty"`

	// StartsAt is the earliest activation, such as 2027-02-01T00:00:00Z. A Subscription that
	// waits only for this time is billed from exactly then, but never before its creation.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]{1,9})?(Z|[+-](0[0-9]|1[0-4]):[0-5][0-9])$`
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998, such as 2027-02-01T00:00:00Z"
	StartsAt *metav1.Time `json:"startsAt,omitempty"`

	// EndsAt deactivates the Subscription permanently at exactly this time, with those that
	// depend on it. It can be changed or removed until then, but not set to the past.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]{1,9})?(Z|[+-](0[0-9]|1[0-4]):[0-5][0-9])$`
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998, such as 2027-02-01T00:00:00Z"
	EndsAt *metav1.Time `json:"endsAt,omitempty"`

	// UsageSources select the workloads whose usage is charged. If empty, no usage is
	// charged.
	// +optional
	// +listType=atomic
	UsageSources []UsageSource `json:"usageSources,omitempty"`

	// Lifecycle configures automatic deactivation. If set, it replaces the Offering's
	// lifecycle settings, even for fields left at their defaults.
	// +optional
	Lifecycle *SubscriptionLifecycle `json:"lifecycle,omitempty"`

	// Budget is a monthly amount for this Subscription and its descendants in the same
	// namespace. Exceeding it sets the BudgetExceeded condition and deactivates nothing.
	// +optional
	Budget *Budget `json:"budget,omitempty"`

	// Quantities are the amounts of the Offering's declared CustomMeters, such as the size
	// of a database. An edit applies from the second at which it is recorded.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=100
	Quantities []Quantity `json:"quantities,omitempty"`
}

// A Quantity is the amount of a declared CustomMeter. Each active hour uses Value
// unit-hours. Entries of the same meter and class add up.
type Quantity struct {
	// Meter is the name of the CustomMeter.
	Meter CustomMeterName `json:"meter"`

	// Class selects the rate.
	// +optional
	Class Class `json:"class,omitempty"`

	// Value is the amount, such as "20".
	Value Decimal `json:"value"`
}

// A Budget is the amount planned for each UTC month.
type Budget struct {
	// AmountMicros is the amount in millionths of the currency: 500000000 is 500.00.
	// +kubebuilder:validation:Minimum=1
	AmountMicros int64 `json:"amountMicros"`

	// Currency is the ISO 4217 code of the amount, for example EUR. Charges in other
	// currencies do not count.
	// +kubebuilder:validation:MaxLength=16
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Z]{3}$')",message="must be an ISO 4217 code of three capital letters, such as EUR"
	Currency string `json:"currency"`
}

// SubscriptionParent identifies the parent of a Subscription.
type SubscriptionParent struct {
	// SubscriptionRef refers to the parent Subscription.
	SubscriptionRef ObjectReference `json:"subscriptionRef"`
}

// A UsageSource selects the workloads that match all of its fields. An omitted
// field matches any value. At least one field must be set.
// +kubebuilder:validation:XValidation:rule="(has(self.resourceType) && self.resourceType != \"\") || (has(self.name) && self.name != \"\") || (has(self.__namespace__) && self.__namespace__ != \"\")",message="at least one of resourceType, name, or namespace must be set"
type UsageSource struct {
	// ResourceType is the workload kind. For Pod, name is the pod name; otherwise it
	// is the controller name. An entry with only resourceType Pod is ignored, because
	// it would select the whole cluster.
	// +optional
	// +kubebuilder:validation:Enum=Deployment;StatefulSet;Pod;DaemonSet;Job;CronJob;ReplicaSet
	ResourceType string `json:"resourceType,omitempty"`

	// Name of the workload.
	// +optional
	Name string `json:"name,omitempty"`

	// Namespace of the workload.
	// +optional
	Namespace string `json:"namespace,omitempty"`
}

// SubscriptionLifecycle configures automatic deactivation.
type SubscriptionLifecycle struct {
	// OnParentDeactivate applies when the parent of this active Subscription is
	// deactivated. Deactivate deactivates it too; Orphan keeps it active. If lifecycle
	// is set, the default is Deactivate even when the Offering specifies Orphan.
	// +optional
	// +kubebuilder:default=Deactivate
	OnParentDeactivate ParentDeactivateAction `json:"onParentDeactivate,omitempty"`

	// TargetRef refers to the object that the Subscription pays for. The Subscription
	// activates only once the target exists, and is deactivated when the target is
	// deleted.
	// +optional
	TargetRef *TargetReference `json:"targetRef,omitempty"`
}

// TargetReference identifies an object of any kind.
type TargetReference struct {
	// APIVersion of the target, for example apps/v1.
	APIVersion string `json:"apiVersion"`

	// Kind of the target.
	Kind string `json:"kind"`

	// Name of the target.
	Name string `json:"name"`

	// Namespace of the target. It has no default; omit it only for a cluster-scoped
	// target.
	// +optional
	Namespace string `json:"namespace,omitempty"`
}

// A CostGranularity is the length of a cost bucket.
// +kubebuilder:validation:Enum=hour;day;month
type CostGranularity string

// Cost granularities. Each bucket contains the hour of the latest charge run.
const (
	CostGranularityHour  CostGranularity = "hour"
	CostGranularityDay   CostGranularity = "day"
	CostGranularityMonth CostGranularity = "month"
)

// SubscriptionStatus is the observed state of a Subscription.
type SubscriptionStatus struct {
	// Ready is the status of the Ready condition. It is True while every activation
	// check (gate) passes, and False otherwise or after deactivation.
	// +optional
	Ready metav1.ConditionStatus `json:"ready,omitempty"`

	// ActivatedAt is when every gate first passed and billing started. It is immutable
	// once set.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998"
	ActivatedAt *metav1.Time `json:"activatedAt,omitempty"`

	// DeactivatedAt is when the Subscription was deactivated. It is immutable once
	// set; a Subscription cannot be reactivated.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998"
	DeactivatedAt *metav1.Time `json:"deactivatedAt,omitempty"`

	// CompatibilityRoot identifies the family. It is the UID of the root ancestor, or
	// of this Subscription if it has no parent. It is immutable once set.
	// +optional
	CompatibilityRoot string `json:"compatibilityRoot,omitempty"`

	// Costs summarize the current UTC hour, day and month. The list is either empty or
	// has all three in that order.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=3
	Costs []CostBucket `json:"costs,omitempty"`

	// LastMonth is the total of the previous UTC month: fees, usage and the adjustments
	// billed in it. It excludes child Subscriptions, and is absent if the month has
	// nothing to bill. A deactivated Subscription keeps its last total, so check period.
	// +optional
	LastMonth *MonthTotal `json:"lastMonth,omitempty"`

	// Conditions report whether every gate passes (Ready), whether the Subscription is
	// billed (Active), what blocks its deletion (Deleting), the source of its costs
	// (CostsResolved), whether an implausible charge is withheld (ChargesParked),
	// whether the month's cost is above the budget (BudgetExceeded) and
	// whether the last reconcile succeeded (Synced).
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.lastTransitionTime >= timestamp('1970-01-01T00:00:00Z'))",message="must be of times from 1970 on"
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A MonthTotal is what a Subscription owes for one UTC month.
type MonthTotal struct {
	// Period is the month, such as 2027-01.
	// +kubebuilder:validation:Pattern=`^[0-9]{4}-[0-9]{2}$`
	Period string `json:"period"`

	// TotalMicros maps each currency code to an amount in millionths. XXX stands for
	// fees without a currency. Zero amounts are omitted.
	// +optional
	// +mapType=atomic
	TotalMicros map[string]int64 `json:"totalMicros,omitempty"`

	// Provisional is true while the charges of some hours are not final.
	// +optional
	Provisional bool `json:"provisional,omitempty"`
}

// A CostBucket summarizes the charges of one period.
type CostBucket struct {
	// Granularity is the length of the period.
	Granularity CostGranularity `json:"granularity"`

	// Start is the inclusive start of the period.
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998"
	Start metav1.Time `json:"start"`

	// EndExclusive is the exclusive end of the period.
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998"
	EndExclusive metav1.Time `json:"endExclusive"`

	// Current is the amount accrued so far, in millionths of the currency. Omitted
	// when zero.
	// +optional
	Current int64 `json:"current,omitempty"`

	// Projected is the amount expected by the end of the period, in millionths of the
	// currency. Omitted when zero.
	// +optional
	Projected int64 `json:"projected,omitempty"`

	// Breakdown lists the amounts by meter.
	// +optional
	// +listType=atomic
	Breakdown []CostMetric `json:"breakdown,omitempty"`
}

// A CostMetric is one meter's share of a cost bucket.
type CostMetric struct {
	// Name is subscription for the fee, a built-in meter or a CustomMeter.
	Name MeterName `json:"name"`

	// Current is the amount accrued so far, in millionths of the currency. Omitted
	// when zero.
	// +optional
	Current int64 `json:"current,omitempty"`

	// Projected is the amount expected by the end of the period, in millionths of the
	// currency. Omitted when zero.
	// +optional
	Projected int64 `json:"projected,omitempty"`
}

// A Subscription bills a tenant for an Offering. Billing starts when every
// activation check (gate) first passes and stops at deactivation, which is
// permanent.
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.activatedAt) || (has(self.status) && has(self.status.activatedAt) && self.status.activatedAt == oldSelf.status.activatedAt)",message="status.activatedAt is written once"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.deactivatedAt) || (has(self.status) && has(self.status.deactivatedAt) && self.status.deactivatedAt == oldSelf.status.deactivatedAt)",message="status.deactivatedAt is written once"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.compatibilityRoot) || (has(self.status) && has(self.status.compatibilityRoot) && self.status.compatibilityRoot == oldSelf.status.compatibilityRoot)",message="status.compatibilityRoot is written once"
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,categories={finops}
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.ready`
// +kubebuilder:printcolumn:name="SYNCED",type=string,JSONPath=`.status.conditions[?(@.type=='Synced')].status`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="ACTIVE",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=='Active')].status`
// +kubebuilder:printcolumn:name="OFFERING",type=string,priority=1,JSONPath=`.spec.offeringRef.name`
// +kubebuilder:selectablefield:JSONPath=`.spec.offeringRef.name`
// +kubebuilder:selectablefield:JSONPath=`.spec.offeringRef.namespace`
// +kubebuilder:selectablefield:JSONPath=`.status.compatibilityRoot`
// +kubebuilder:selectablefield:JSONPath=`.status.ready`
type Subscription struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec selects the Offering and the workloads to bill.
	Spec SubscriptionSpec `json:"spec"`

	// Status reports the lifecycle state and current costs.
	// +optional
	Status SubscriptionStatus `json:"status,omitempty"`
}

// SubscriptionList is a list of Subscriptions.
// +kubebuilder:object:root=true
type SubscriptionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Subscription `json:"items"`
}
