package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// SubscriptionSetFinalizer delays the deletion of a SubscriptionSet with prune until its
// Subscriptions are deleted. Other sets have no finalizer.
const SubscriptionSetFinalizer = "subscriptionsets.finops.stakater.com/finalizer"

// LabelSubscriptionSet on a Subscription is the name of the SubscriptionSet that manages
// it. There is no owner reference, because garbage collection would end the Subscription.
const LabelSubscriptionSet = "finops.stakater.com/subscription-set"

// TypeCovered indicates whether every namespace that a SubscriptionSet selects is billed
// as its template says.
const TypeCovered = "Covered"

// Reasons for the Covered condition.
const (
	// ReasonNamespacesCovered means that each selected namespace has an active
	// Subscription of the set.
	ReasonNamespacesCovered = "NamespacesCovered"

	// ReasonSubscriptionsPending means that Subscriptions are being created or activated.
	ReasonSubscriptionsPending = "SubscriptionsPending"

	// ReasonNamespacesSkipped means that status.skipped is not empty.
	ReasonNamespacesSkipped = "NamespacesSkipped"

	// ReasonSubscriptionsDiffer means that status.exceptions is not empty.
	ReasonSubscriptionsDiffer = "SubscriptionsDiffer"
)

// Reasons in the status.skipped of a SubscriptionSet.
const (
	// ReasonAlreadyMetered means that another Subscription charges all of the Offering's
	// meters for the whole namespace.
	ReasonAlreadyMetered = "AlreadyMetered"

	// ReasonPartlyMetered means that another Subscription charges some workloads or
	// meters, so the rest may be unbilled.
	ReasonPartlyMetered = "PartlyMetered"

	// ReasonSelectedByOtherSet means that the namespace belongs to another set.
	ReasonSelectedByOtherSet = "SelectedByOtherSet"
)

// Reasons in the status.exceptions of a SubscriptionSet.
const (
	// ReasonNotActive means that the Subscription cannot be created or does not activate.
	ReasonNotActive = "NotActive"

	// ReasonMeteredTwice means that another Subscription charges the same usage.
	ReasonMeteredTwice = "MeteredTwice"

	// ReasonOutdated means that the Subscription has another Offering or parent than
	// the template.
	ReasonOutdated = "Outdated"

	// ReasonNotSelected means that the Subscription is still billed although its
	// namespace is no longer selected.
	ReasonNotSelected = "NotSelected"
)

// SubscriptionSetSpec selects namespaces and describes their Subscriptions.
type SubscriptionSetSpec struct {
	// NamespaceSelector selects the namespaces to bill. An empty selector selects all.
	NamespaceSelector metav1.LabelSelector `json:"namespaceSelector"`

	// Template describes the Subscription of each namespace.
	Template SubscriptionTemplate `json:"template"`

	// Prune allows the set to end Subscriptions, which is permanent: those of namespaces
	// that are no longer selected, those with another Offering or parent than the
	// template, and all of them when the set is deleted.
	// +optional
	Prune bool `json:"prune,omitempty"`
}

// A SubscriptionTemplate describes the Subscriptions of a set.
type SubscriptionTemplate struct {
	// Metadata is added to each Subscription.
	// +optional
	Metadata *TemplateMetadata `json:"metadata,omitempty"`

	// Spec is the spec of each Subscription. Its only usage source is its namespace.
	Spec SubscriptionTemplateSpec `json:"spec"`
}

// TemplateMetadata holds labels and annotations. A key that is removed here stays on
// existing Subscriptions.
type TemplateMetadata struct {
	// Labels of each Subscription.
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// Annotations of each Subscription.
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`
}

// SubscriptionTemplateSpec has the fields of a Subscription's spec that a set does not
// manage itself. It has no lifecycle or dates, so that an edit cannot end a Subscription.
type SubscriptionTemplateSpec struct {
	// OfferingRef refers to the Offering. A change applies to new Subscriptions. With
	// prune, existing ones are replaced at the end of their fee period.
	OfferingRef ObjectReference `json:"offeringRef"`

	// Parent adds the Subscriptions to a family. A change applies like one of offeringRef.
	// +optional
	Parent *SubscriptionParent `json:"parent,omitempty"`

	// Budget is the monthly budget of each Subscription. If omitted, each may have its own.
	// +optional
	Budget *Budget `json:"budget,omitempty"`

	// Quantities are the amounts of the Offering's declared CustomMeters.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=100
	Quantities []Quantity `json:"quantities,omitempty"`
}

// SubscriptionSetStatus is the observed state of a SubscriptionSet.
type SubscriptionSetStatus struct {
	// Selected is the number of selected namespaces that are not terminating.
	// +optional
	Selected int32 `json:"selected"`

	// Active is the number of selected namespaces with an active Subscription of the set.
	// +optional
	Active int32 `json:"active"`

	// Skipped lists the first 50 selected namespaces that get no Subscription, because
	// usage would be billed twice. The Covered condition has their number.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=50
	Skipped []NamespaceNote `json:"skipped,omitempty"`

	// Exceptions lists the first 50 namespaces whose Subscription is not billed as the
	// spec says. The Covered condition has their number.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=50
	Exceptions []NamespaceNote `json:"exceptions,omitempty"`

	// Conditions report whether the set can create Subscriptions (Ready), whether all
	// namespaces are billed as specified (Covered) and whether the last reconcile
	// succeeded (Synced).
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.lastTransitionTime >= timestamp('1970-01-01T00:00:00Z'))",message="must be of times from 1970 on"
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A NamespaceNote explains the state of one namespace.
type NamespaceNote struct {
	// Namespace is the name of the namespace.
	Namespace string `json:"namespace"`

	// Reason identifies the cause.
	Reason string `json:"reason"`

	// Message names the Subscription or set concerned.
	Message string `json:"message"`
}

// A SubscriptionSet keeps one Subscription in each selected namespace, which meters that
// namespace.
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 63",message="metadata.name must have at most 63 characters, such as all-namespaces"
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories={finops}
// +kubebuilder:printcolumn:name="READY",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="SYNCED",type=string,JSONPath=`.status.conditions[?(@.type=='Synced')].status`
// +kubebuilder:printcolumn:name="COVERED",type=string,JSONPath=`.status.conditions[?(@.type=='Covered')].status`
// +kubebuilder:printcolumn:name="SELECTED",type=integer,JSONPath=`.status.selected`
// +kubebuilder:printcolumn:name="ACTIVE",type=integer,JSONPath=`.status.active`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
type SubscriptionSet struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec selects the namespaces and the Offering.
	Spec SubscriptionSetSpec `json:"spec"`

	// Status reports which namespaces are billed.
	// +optional
	Status SubscriptionSetStatus `json:"status,omitempty"`
}

// SubscriptionSetList is a list of SubscriptionSets.
// +kubebuilder:object:root=true
type SubscriptionSetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []SubscriptionSet `json:"items"`
}
