package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ReleaseBindingSpec names a Release and a Target.
type ReleaseBindingSpec struct {
	// ReleaseRef is the Release. It is immutable.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="releaseRef is immutable"
	ReleaseRef LocalObjectReference `json:"releaseRef"`

	// TargetRef is the Target. It is immutable.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="targetRef is immutable"
	TargetRef ObjectReference `json:"targetRef"`
}

// ReleaseBindingStatus reports whether the Target accepted the Release.
type ReleaseBindingStatus struct {
	// Conditions describe the current state.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A ReleaseBinding deploys a Release to a Target.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=rlb,categories={solar}
// +kubebuilder:printcolumn:name="Release",type=string,JSONPath=`.spec.releaseRef.name`
// +kubebuilder:printcolumn:name="Target",type=string,JSONPath=`.spec.targetRef.name`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type ReleaseBinding struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ReleaseBindingSpec `json:"spec"`

	// +optional
	Status ReleaseBindingStatus `json:"status,omitempty"`
}

// Report sets conditions for the current generation.
func (r *ReleaseBinding) Report(conditions ...metav1.Condition) {
	report(&r.Status.Conditions, r.Generation, conditions)
}

// ReleaseBindingList is a list of ReleaseBindings.
// +kubebuilder:object:root=true
type ReleaseBindingList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []ReleaseBinding `json:"items"`
}
