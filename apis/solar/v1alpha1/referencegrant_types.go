package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ReferenceGrantSpec lets each entry of from refer to each entry of to.
type ReferenceGrantSpec struct {
	// From selects the referring objects.
	// +kubebuilder:validation:MinItems=1
	// +listType=atomic
	From []ReferenceGrantFrom `json:"from"`

	// To selects the kinds in this namespace that they may refer to.
	// +kubebuilder:validation:MinItems=1
	// +listType=atomic
	To []ReferenceGrantTo `json:"to"`
}

// ReferenceGrantFrom selects the objects of one kind in one namespace.
type ReferenceGrantFrom struct {
	// Group is the API group, solar.opendefense.cloud.
	Group string `json:"group"`

	// Kind is the referring kind. Unknown kinds are ignored.
	Kind string `json:"kind"`

	// Namespace is the referring namespace. There are no wildcards.
	Namespace string `json:"namespace"`
}

// ReferenceGrantTo selects the objects of one kind.
type ReferenceGrantTo struct {
	// Group is the API group, solar.opendefense.cloud.
	Group string `json:"group"`

	// Kind is the referenced kind. Unknown kinds are ignored.
	Kind string `json:"kind"`
}

// A ReferenceGrant permits references from other namespaces to objects in its own.
// +kubebuilder:object:root=true
// +kubebuilder:resource:scope=Namespaced,shortName=rg,categories={solar}
// +kubebuilder:printcolumn:name="From",type=string,JSONPath=`.spec.from[*].namespace`
// +kubebuilder:printcolumn:name="To",type=string,JSONPath=`.spec.to[*].kind`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type ReferenceGrant struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ReferenceGrantSpec `json:"spec"`
}

// ReferenceGrantList is a list of ReferenceGrants.
// +kubebuilder:object:root=true
type ReferenceGrantList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []ReferenceGrant `json:"items"`
}
