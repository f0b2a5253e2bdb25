package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RegistryBindingSpec selects a Registry and the Targets that can reach it.
// +kubebuilder:validation:XValidation:rule="has(self.targetRef) != has(self.targetSelector)",message="set exactly one of targetRef and targetSelector"
type RegistryBindingSpec struct {
	// RegistryRef is the Registry.
	RegistryRef LocalObjectReference `json:"registryRef"`

	// TargetRef is a single Target. Set either this or targetSelector.
	// +optional
	TargetRef *ObjectReference `json:"targetRef,omitempty"`

	// TargetSelector selects Targets in this namespace and in those that grant access.
	// +optional
	TargetSelector *metav1.LabelSelector `json:"targetSelector,omitempty"`
}

// RegistryBindingStatus reports whether the references resolve.
type RegistryBindingStatus struct {
	// MatchedTargets is the number of bound Targets.
	// +optional
	MatchedTargets int32 `json:"matchedTargets"`

	// Conditions describe the current state.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A RegistryBinding declares that Targets can pull from a Registry.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=rb,categories={solar}
// +kubebuilder:printcolumn:name="Registry",type=string,JSONPath=`.spec.registryRef.name`
// +kubebuilder:printcolumn:name="Target",type=string,JSONPath=`.spec.targetRef.name`
// +kubebuilder:printcolumn:name="Matched",type=integer,JSONPath=`.status.matchedTargets`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type RegistryBinding struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec RegistryBindingSpec `json:"spec"`

	// +optional
	Status RegistryBindingStatus `json:"status,omitempty"`
}

// Report sets conditions for the current generation.
func (r *RegistryBinding) Report(conditions ...metav1.Condition) {
	report(&r.Status.Conditions, r.Generation, conditions)
}

// RegistryBindingList is a list of RegistryBindings.
// +kubebuilder:object:root=true
type RegistryBindingList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []RegistryBinding `json:"items"`
}
