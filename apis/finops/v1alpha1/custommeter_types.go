package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// CustomMeterFinalizer blocks the deletion of a CustomMeter that an Offering uses.
const CustomMeterFinalizer = "custommeters.finops.stakater.com/finalizer"

// CustomMeterSpec defines what a meter measures.
// +kubebuilder:validation:XValidation:rule="has(self.prometheus) != has(self.declared)",message="set exactly one of prometheus and declared, such as declared: {}"
// +kubebuilder:validation:XValidation:rule="has(self.prometheus) == has(oldSelf.prometheus)",message="the kind of source is immutable; create another CustomMeter instead"
type CustomMeterSpec struct {
	// DisplayName is shown in place of the name, for example Block storage.
	// +optional
	// +kubebuilder:validation:MaxLength=100
	// +kubebuilder:validation:Pattern=`^[^\x00-\x1f\x7f-\x9f]*$`
	DisplayName string `json:"displayName,omitempty"`

	// Unit is what a rate prices, for example GiB-Hours or Requests. It is immutable.
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Za-z0-9][-A-Za-z0-9 ./_]*$')",message="must be letters, digits, spaces or any of -./_, such as GiB-Hours"
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="unit is immutable; create another CustomMeter instead"
	Unit string `json:"unit"`

	// Prometheus measures the quantity with a query.
	// +optional
	Prometheus *PrometheusSource `json:"prometheus,omitempty"`

	// Declared takes the quantity from each Subscription's spec.quantities, multiplied
	// by its active time in hours.
	// +optional
	Declared *DeclaredSource `json:"declared,omitempty"`
}

// DeclaredSource has no settings.
type DeclaredSource struct{}

// A MetricType determines how samples become a quantity.
// +kubebuilder:validation:Enum=Gauge;Counter
type MetricType string

const (
	// MetricTypeGauge averages the query over the 60 minutes of an hour.
	MetricTypeGauge MetricType = "Gauge"

	// MetricTypeCounter adds up the increases between raw samples.
	MetricTypeCounter MetricType = "Counter"
)

// A PrometheusSource is a query whose series have the label namespace, and optionally
// pod, controller_kind and controller. Usage sources select by these labels.
// +kubebuilder:validation:XValidation:rule="self.type == 'Counter' || !has(self.startTimeQuery) && !has(self.ignoreLabels)",message="startTimeQuery and ignoreLabels apply only to type Counter; aggregate a Gauge in its query"
// +kubebuilder:validation:XValidation:rule="!has(self.subtractQuery) || self.type == 'Counter'",message="subtractQuery needs the type Counter; subtract in a Gauge's query instead"
// +kubebuilder:validation:XValidation:rule="!has(self.distinctLabels) || self.type == 'Counter'",message="distinctLabels needs the type Counter; a Gauge's series are always added"
// +kubebuilder:validation:XValidation:rule="!has(self.minimumQuery) || self.type == 'Counter'",message="minimumQuery needs the type Counter; take the maximum in a Gauge's query instead"
type PrometheusSource struct {
	// Type is Gauge for a level, which is evaluated at the end of each minute and gives
	// unit-hours, or Counter for a total, whose increases are added. It is immutable.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="type is immutable; create another CustomMeter instead"
	Type MetricType `json:"type"`

	// Query is a PromQL expression for a Gauge, and a series selector for a Counter. An
	// edit applies to the hours that are not final.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16384
	Query string `json:"query"`

	// SubtractQuery selects a second counter, such as of cached tokens. Its increases are
	// subtracted per namespace, class and hour, but never below zero. It needs the type Counter.
	// +optional
	// +kubebuilder:validation:MaxLength=16384
	SubtractQuery string `json:"subtractQuery,omitempty"`

	// MinimumQuery is a PromQL expression for the least increase per second that is billed, such
	// as a pod's CPU request. Each workload's hour counts the larger of both. It needs the type Counter.
	// +optional
	// +kubebuilder:validation:MaxLength=16384
	MinimumQuery string `json:"minimumQuery,omitempty"`

	// NamespaceLabel names the label whose value is the namespace that a series is billed to,
	// such as exported_namespace. If omitted, it is namespace.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-zA-Z_][a-zA-Z0-9_.]*$')",message="must be a Prometheus label name, such as exported_namespace"
	NamespaceLabel string `json:"namespaceLabel,omitempty"`

	// ClassLabel names the label whose value selects the rate.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-zA-Z_][a-zA-Z0-9_.]*$')",message="must be a Prometheus label name, such as storageclass"
	ClassLabel string `json:"classLabel,omitempty"`

	// Divisor converts values to the unit: "1073741824" turns bytes into GiB.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self.matches('[1-9]')",message=`must be above zero, such as "1073741824"`
	Divisor Decimal `json:"divisor,omitempty"`

	// HealthQuery returns a series for each healthy exporter. An hour is doubtful if one was
	// down for over five minutes, or if the result was empty. If omitted, the exporters are
	// the targets that the query's series come from.
	// +optional
	// +kubebuilder:validation:MaxLength=4096
	HealthQuery string `json:"healthQuery,omitempty"`

	// StartTimeQuery selects series whose value is the Unix time at which the counter with
	// the same labels started from zero. Without one, a series' first sample is not billed.
	// +optional
	// +kubebuilder:validation:MaxLength=4096
	StartTimeQuery string `json:"startTimeQuery,omitempty"`

	// IgnoreLabels do not identify a counter, such as the label of a Prometheus replica.
	// Series that differ only in them are copies, and are billed once.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:Pattern=`^[a-zA-Z_][a-zA-Z0-9_.]*$`
	IgnoreLabels []string `json:"ignoreLabels,omitempty"`

	// DistinctLabels always tell counters apart, such as a gateway's own label service. Series
	// that differ in one are billed separately even if their values agree.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:Pattern=`^[a-zA-Z_][a-zA-Z0-9_.]*$`
	DistinctLabels []string `json:"distinctLabels,omitempty"`
}

// CustomMeterStatus is the observed state of a CustomMeter.
type CustomMeterStatus struct {
	// Conditions report whether the meter can be used (Ready), what blocks its deletion
	// (Deleting) and whether the last reconcile succeeded (Synced).
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.lastTransitionTime >= timestamp('1970-01-01T00:00:00Z'))",message="must be of times from 1970 on"
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A CustomMeter defines a kind of usage that Offerings can charge for.
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$') && self.metadata.name != 'subscription'",message="metadata.name must be up to 63 lowercase letters, digits and hyphens, such as api-calls; subscription is reserved"
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories={finops}
// +kubebuilder:printcolumn:name="READY",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="SYNCED",type=string,JSONPath=`.status.conditions[?(@.type=='Synced')].status`
// +kubebuilder:printcolumn:name="UNIT",type=string,JSONPath=`.spec.unit`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
type CustomMeter struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec defines what is measured.
	Spec CustomMeterSpec `json:"spec"`

	// Status reports whether the meter can be used.
	// +optional
	Status CustomMeterStatus `json:"status,omitempty"`
}

// CustomMeterList is a list of CustomMeters.
// +kubebuilder:object:root=true
type CustomMeterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []CustomMeter `json:"items"`
}
