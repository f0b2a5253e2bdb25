package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// AnnotationEffectiveSchedule is set on a CostJob with an unsupported interval.
	// Its value is the schedule used instead.
	AnnotationEffectiveSchedule = "finops.stakater.com/effective-schedule"

	// AnnotationServiceAccount on a CostJob names the ServiceAccount of its pods, in
	// the CostJob's namespace.
	AnnotationServiceAccount = "finops.stakater.com/service-account"

	// LabelCostJob holds the CostJob's name on the objects created for it.
	LabelCostJob = "finops.stakater.com/costjob"

	// LabelCostJobType holds the CostJob's type on the objects created for it.
	LabelCostJobType = "finops.stakater.com/costjob-type"
)

const (
	// TypeNamespaceAllowed is False on a CostJob in a namespace into which the controller writes
	// no credentials, and otherwise absent.
	TypeNamespaceAllowed = "NamespaceAllowed"

	// ReasonNamespaceNotAllowed means that the namespace is not in --costjob-namespaces.
	ReasonNamespaceNotAllowed = "NamespaceNotAllowed"
)

// MaxExecutionHistory is how many execution records a CostJob keeps.
const MaxExecutionHistory = 10

// A CostJobType selects the collector that a CostJob runs.
// +kubebuilder:validation:Enum=ResourceCostCollection;SubscriptionChargeCollection;CustomMeterCollection;MonthClose;CloudCostCollection
type CostJobType string

const (
	// CostJobTypeResourceCostCollection collects workload usage from OpenCost.
	CostJobTypeResourceCostCollection CostJobType = "ResourceCostCollection"

	// CostJobTypeSubscriptionChargeCollection computes charges and releases deleted
	// Subscriptions whose charges are final.
	CostJobTypeSubscriptionChargeCollection CostJobType = "SubscriptionChargeCollection"

	// CostJobTypeCustomMeterCollection collects the usage of CustomMeters from Prometheus.
	CostJobTypeCustomMeterCollection CostJobType = "CustomMeterCollection"

	// CostJobTypeMonthClose closes months and delivers their statements.
	CostJobTypeMonthClose CostJobType = "MonthClose"

	// CostJobTypeCloudCostCollection imports a cloud's bill from a bucket.
	CostJobTypeCloudCostCollection CostJobType = "CloudCostCollection"
)

// CostJobSpec defines a collector and its schedule.
// +kubebuilder:validation:XValidation:rule="has(self.monthClose) == (has(self.type) && self.type == 'MonthClose')",message="monthClose is required for the type MonthClose, and not allowed for others"
// +kubebuilder:validation:XValidation:rule="has(self.cloudCosts) == (has(self.type) && self.type == 'CloudCostCollection')",message="cloudCosts is required for the type CloudCostCollection, and not allowed for others"
type CostJobSpec struct {
	// Type selects the collector. ResourceCostCollection collects workload usage from
	// OpenCost, and CustomMeterCollection from Prometheus. SubscriptionChargeCollection
	// computes charges and releases deleted Subscriptions whose charges are final.
	// MonthClose closes months and delivers their statements. CloudCostCollection imports
	// a cloud's bill.
	// +optional
	// +kubebuilder:default=ResourceCostCollection
	Type CostJobType `json:"type,omitempty"`

	// Interval is the time between runs: 1m, 5m, 1h, 6h, 12h or 24h, or an equivalent
	// duration such as 60m. Any other value runs daily. Schedules use UTC. Collectors
	// process whole hours, so 1m and 5m only refresh the current hour more often.
	// +optional
	// +kubebuilder:default="24h"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(self)",message="must be a Go duration such as 90s, 1h or 24h"
	Interval metav1.Duration `json:"interval,omitzero"`

	// DatabaseInitTimeout is the timeout for connecting to PostgreSQL, including
	// migrations.
	// +optional
	// +kubebuilder:default="2m"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(self)",message="must be a Go duration such as 90s, 1h or 24h"
	DatabaseInitTimeout *metav1.Duration `json:"databaseInitTimeout,omitempty"`

	// KubernetesOperationTimeout is the timeout for reading the CostJob from the API
	// server.
	// +optional
	// +kubebuilder:default="1m"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(self)",message="must be a Go duration such as 90s, 1h or 24h"
	KubernetesOperationTimeout *metav1.Duration `json:"kubernetesOperationTimeout,omitempty"`

	// OpenCostFetchTimeout is the timeout for fetching and storing one hour.
	// +optional
	// +kubebuilder:default="2m"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(self)",message="must be a Go duration such as 90s, 1h or 24h"
	OpenCostFetchTimeout *metav1.Duration `json:"openCostFetchTimeout,omitempty"`

	// DatabaseInsertTimeout is the timeout for finalizing the provisional allocation
	// rows of earlier runs.
	// +optional
	// +kubebuilder:default="3m"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(self)",message="must be a Go duration such as 90s, 1h or 24h"
	DatabaseInsertTimeout *metav1.Duration `json:"databaseInsertTimeout,omitempty"`

	// DatabaseViewsRefreshTimeout is deprecated and has no effect. It is accepted for
	// compatibility with older manifests.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(self)",message="must be a Go duration such as 90s, 1h or 24h"
	DatabaseViewsRefreshTimeout *metav1.Duration `json:"databaseViewsRefreshTimeout,omitempty"`

	// StatusUpdateTimeout is the timeout for writing the execution record.
	// +optional
	// +kubebuilder:default="1m"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(self)",message="must be a Go duration such as 90s, 1h or 24h"
	StatusUpdateTimeout *metav1.Duration `json:"statusUpdateTimeout,omitempty"`

	// HTTPClientTimeout is the timeout for each request to OpenCost.
	// +optional
	// +kubebuilder:default="90s"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(self)",message="must be a Go duration such as 90s, 1h or 24h"
	HTTPClientTimeout *metav1.Duration `json:"httpClientTimeout,omitempty"`

	// Resources are the compute resources of the collector container. They replace the
	// whole default (requests of 50m CPU and 64Mi, limits of 500m and 256Mi), so
	// setting only requests removes the limits.
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`

	// Sharding splits each hourly query by namespace. Use it only when a response is
	// too large, because OpenCost computes the whole cluster for each query. It does
	// not affect the stored data. Ignored by SubscriptionChargeCollection.
	// +optional
	Sharding *CostJobSharding `json:"sharding,omitempty"`

	// CollectIdle also records the cost of unallocated node capacity, with a second
	// request to OpenCost for each final hour. Offerings with shareIdle need it.
	// Ignored by SubscriptionChargeCollection.
	// +optional
	CollectIdle bool `json:"collectIdle,omitempty"`

	// MonthClose configures the type MonthClose.
	// +optional
	MonthClose *MonthClose `json:"monthClose,omitempty"`

	// CloudCosts configures the type CloudCostCollection.
	// +optional
	CloudCosts *CloudCosts `json:"cloudCosts,omitempty"`
}

// CostJobSharding configures how an hourly query is split.
type CostJobSharding struct {
	// NamespacesPerShard is the number of namespaces per query.
	// +optional
	// +kubebuilder:default=25
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=2147483647
	NamespacesPerShard int32 `json:"namespacesPerShard,omitempty"`

	// Concurrency is the maximum number of concurrent queries.
	// +optional
	// +kubebuilder:default=4
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=32
	Concurrency int32 `json:"concurrency,omitempty"`
}

// An ExecutionStatus is the outcome of a run.
type ExecutionStatus string

// Execution statuses. The collectors write only Success and Failed.
const (
	ExecutionStatusSuccess ExecutionStatus = "Success"
	ExecutionStatusFailed  ExecutionStatus = "Failed"
	ExecutionStatusError   ExecutionStatus = "Error"
	ExecutionStatusPending ExecutionStatus = "Pending"
)

// CostJobStatus is the observed state of a CostJob. The controller writes the
// conditions of the CronJob, and the runs write the rest.
type CostJobStatus struct {
	// LastExecutionTime is when the last run started.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998"
	LastExecutionTime *metav1.Time `json:"lastExecutionTime,omitempty"`

	// LastSuccessfulExecutionTime is when the last successful run started.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998"
	LastSuccessfulExecutionTime *metav1.Time `json:"lastSuccessfulExecutionTime,omitempty"`

	// LastExecutionStatus is the outcome of the last run.
	// +optional
	// +kubebuilder:validation:Enum=Success;Failed;Error;Pending
	LastExecutionStatus ExecutionStatus `json:"lastExecutionStatus,omitempty"`

	// ExecutionHistory lists up to ten recent runs, newest first.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	ExecutionHistory []ExecutionRecord `json:"executionHistory,omitempty"`

	// MonthClose is the progress of the type MonthClose.
	// +optional
	MonthClose *MonthCloseStatus `json:"monthClose,omitempty"`

	// CloudCosts lists the newest months that the type CloudCostCollection has imported.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=3
	CloudCosts []CloudDelivery `json:"cloudCosts,omitempty"`

	// Conditions report whether the CronJob and its Secret match the spec (Ready) and
	// whether the last reconcile succeeded (Synced). For the outcome of a run, see
	// lastExecutionStatus. The type MonthClose adds MonthClosed, CloseWarnings, Delivered and DraftsSent.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.lastTransitionTime >= timestamp('1970-01-01T00:00:00Z'))",message="must be of times from 1970 on"
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// An ExecutionRecord describes one collector run.
type ExecutionRecord struct {
	// ExecutionTime is when the run started.
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998"
	ExecutionTime metav1.Time `json:"executionTime"`

	// Status is the outcome of the run.
	// +kubebuilder:validation:Enum=Success;Failed;Error
	Status ExecutionStatus `json:"status"`

	// Duration is the run time as a Go duration in whole milliseconds, for example
	// 41.27s.
	// +optional
	Duration string `json:"duration,omitempty"`

	// Error is the error message of a failed run.
	// +optional
	Error string `json:"error,omitempty"`
}

// A CostJob schedules a collector. The controller creates a CronJob in the same
// namespace, named after the CostJob with the suffix -cronjob.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,categories={finops}
// +kubebuilder:printcolumn:name="Interval",type=string,JSONPath=`.spec.interval`
// +kubebuilder:printcolumn:name="Last Status",type=string,JSONPath=`.status.lastExecutionStatus`
// +kubebuilder:printcolumn:name="READY",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="SYNCED",type=string,JSONPath=`.status.conditions[?(@.type=='Synced')].status`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="DELIVERY",type=string,JSONPath=`.status.conditions[?(@.type=='Delivered')].reason`
type CostJob struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec defines the collector and its schedule. If omitted, resource costs are
	// collected daily.
	// +optional
	// +kubebuilder:default={}
	Spec CostJobSpec `json:"spec,omitempty"`

	// Status reports the conditions and recent runs.
	// +optional
	Status CostJobStatus `json:"status,omitempty"`
}

// CostJobList is a list of CostJobs.
// +kubebuilder:object:root=true
type CostJobList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []CostJob `json:"items"`
}
