package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ComponentSpec identifies a component and its source.
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.componentName) || (has(self.componentName) && self.componentName == oldSelf.componentName)",message="componentName is immutable"
type ComponentSpec struct {
	// ComponentName is the name in the Open Component Model. Dependencies are matched by
	// this name or, without it, by the name of the object. It is immutable once set.
	// +optional
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:Pattern=`^[a-z][-a-z0-9]*(\.[a-z][-a-z0-9]*)*\.[a-z]{2,}(/[a-z][-a-z0-9_]*(\.[a-z][-a-z0-9_]*)*)+$`
	ComponentName string `json:"componentName,omitempty"`

	// Scheme is the protocol of the source registry, such as https.
	// +optional
	Scheme string `json:"scheme,omitempty"`

	// Registry is the host[:port] of the source registry.
	// +optional
	Registry string `json:"registry,omitempty"`

	// Repository is the path in the registry, without "component-descriptors/".
	// +optional
	Repository string `json:"repository,omitempty"`

	// RegistryRef is the Registry in which the component was discovered.
	// +optional
	RegistryRef *ObjectReference `json:"registryRef,omitempty"`
}

// ComponentStatus summarizes the versions of a component.
type ComponentStatus struct {
	// Versions is the number of ComponentVersions.
	// +optional
	Versions int32 `json:"versions"`

	// LatestVersion is the highest version that is not a prerelease.
	// +optional
	LatestVersion string `json:"latestVersion,omitempty"`

	// Conditions describe the current state.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A Component is a named bundle of charts, manifests and images in the Open
// Component Model (OCM). Its releases are ComponentVersions.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=comp,categories={solar}
// +kubebuilder:printcolumn:name="Component",type=string,JSONPath=`.spec.componentName`
// +kubebuilder:printcolumn:name="Registry",type=string,JSONPath=`.spec.registry`
// +kubebuilder:printcolumn:name="Versions",type=integer,JSONPath=`.status.versions`
// +kubebuilder:printcolumn:name="Latest",type=string,JSONPath=`.status.latestVersion`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type Component struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// +optional
	Spec ComponentSpec `json:"spec"`

	// +optional
	Status ComponentStatus `json:"status,omitempty"`
}

// Report sets conditions for the current generation.
func (c *Component) Report(conditions ...metav1.Condition) {
	report(&c.Status.Conditions, c.Generation, conditions)
}

// ComponentList is a list of Components.
// +kubebuilder:object:root=true
type ComponentList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Component `json:"items"`
}
