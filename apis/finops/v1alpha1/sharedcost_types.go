package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// SharedCostFinalizer delays the deletion of a SharedCost until it is recorded.
const SharedCostFinalizer = "sharedcosts.finops.stakater.com/finalizer"

// TypeRecovered is False on a SharedCost whose pool no recipient would pay if the month were
// closed now, and otherwise absent.
const TypeRecovered = "Recovered"

// ReasonNoRecipients is the reason of Recovered.
const ReasonNoRecipients = "NoRecipients"

// A Split determines how a SharedCost is divided.
// +kubebuilder:validation:Enum=Cost;Even;Meter
type Split string

const (
	// SplitCost divides by each recipient's fees and usage, before terms.
	SplitCost Split = "Cost"

	// SplitEven divides by namespace, weighted by the hours in which it had an active Subscription.
	SplitEven Split = "Even"

	// SplitMeter divides by the charged quantity of a meter.
	SplitMeter Split = "Meter"
)

// SharedCostSpec defines a pool and who pays it.
// +kubebuilder:validation:XValidation:rule="[has(self.amount), has(self.namespaces), has(self.cloudCosts)].exists_one(set, set)",message="set exactly one of amount, namespaces and cloudCosts"
// +kubebuilder:validation:XValidation:rule="has(self.amount) == has(self.currency)",message=`amount and currency go together, as in {amount: "10000.00", currency: EUR}; other pools have the PriceBook's currency`
// +kubebuilder:validation:XValidation:rule="has(self.meter) == (has(self.split) && self.split == 'Meter')",message="meter is required for the split Meter, and not allowed for others, as in {split: Meter, meter: cpuHour}"
type SharedCostSpec struct {
	Months `json:",inline"`

	// DisplayName names the share on statements. If omitted, the object's name does.
	// +optional
	DisplayName TextLine `json:"displayName,omitempty"`

	// Amount is a fixed pool per calendar month.
	// +optional
	Amount Amount `json:"amount,omitempty"`

	// Currency of the amount.
	// +optional
	Currency Currency `json:"currency,omitempty"`

	// Namespaces selects those whose unbilled usage is the pool, at the PriceBook's rates.
	// +optional
	// +kubebuilder:validation:XValidation:rule="has(self.matchLabels) && size(self.matchLabels) > 0 || has(self.matchExpressions) && size(self.matchExpressions) > 0",message="must not be empty: select by label, such as matchLabels: {purpose: system}"
	Namespaces *metav1.LabelSelector `json:"namespaces,omitempty"`

	// CloudCosts, set to {}, makes the cloud costs that no Subscription pays the pool.
	// +optional
	CloudCosts *RemainingCloudCosts `json:"cloudCosts,omitempty"`

	// Split is Cost to divide by each recipient's fees and usage, Even to divide by the hours
	// in which a namespace had an active Subscription, or Meter to divide by a quantity.
	// +optional
	// +kubebuilder:default=Cost
	Split Split `json:"split,omitempty"`

	// Meter is the one whose charged quantity divides the pool.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self != 'subscription'",message="must be a usage meter, such as cpuHour"
	Meter AnyMeterName `json:"meter,omitempty"`

	// Recipients selects the namespaces whose Subscriptions pay. If omitted or empty, all do.
	// +optional
	Recipients *metav1.LabelSelector `json:"recipients,omitempty"`
}

// RemainingCloudCosts has no settings.
type RemainingCloudCosts struct{}

// SharedCostStatus is the observed state of a SharedCost.
type SharedCostStatus struct {
	// Namespaces is the number of namespaces that spec.namespaces selects.
	// +optional
	Namespaces *int32 `json:"namespaces,omitempty"`

	// MonthToDate is the pool of the current month, as of the last charge run.
	// +optional
	MonthToDate *SharedCostPool `json:"monthToDate,omitempty"`

	// Conditions report whether the spec is applied (Ready), whether any recipient pays the
	// pool (Recovered) and whether the last reconcile succeeded (Synced).
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.lastTransitionTime >= timestamp('1970-01-01T00:00:00Z'))",message="must be of times from 1970 on"
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A SharedCostPool is what a SharedCost divides in one UTC month.
type SharedCostPool struct {
	// Period is the month, such as 2027-01.
	Period string `json:"period"`

	// Total maps each currency code to a decimal amount.
	// +optional
	// +mapType=atomic
	Total map[string]string `json:"total,omitempty"`

	// Recipients is the number of namespaces that pay a share.
	Recipients int32 `json:"recipients"`
}

// A SharedCost is a cost of the platform that is divided among its tenants each month.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories={finops}
// +kubebuilder:printcolumn:name="SPLIT",type=string,JSONPath=`.spec.split`
// +kubebuilder:printcolumn:name="RECIPIENTS",type=integer,JSONPath=`.status.monthToDate.recipients`
// +kubebuilder:printcolumn:name="READY",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="SYNCED",type=string,JSONPath=`.status.conditions[?(@.type=='Synced')].status`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
type SharedCost struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec defines the pool and its recipients.
	Spec SharedCostSpec `json:"spec"`

	// Status reports the current pool.
	// +optional
	Status SharedCostStatus `json:"status,omitempty"`
}

// SharedCostList is a list of SharedCosts.
// +kubebuilder:object:root=true
type SharedCostList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []SharedCost `json:"items"`
}
