package v1alpha1

// An ObjectReference identifies an object of a known kind. A reference to another
// namespace needs a ReferenceGrant there.
// +structType=atomic
type ObjectReference struct {
	// Name is the name of the object.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// Namespace defaults to the namespace of the referring object.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	Namespace string `json:"namespace,omitempty"`
}

// A LocalObjectReference identifies an object in the same namespace.
// +structType=atomic
type LocalObjectReference struct {
	// Name is the name of the object.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// A ComponentLayer separates what tenants may deploy from shared platform
// components.
// +kubebuilder:validation:Enum=application;infrastructure
type ComponentLayer string

// Values of ComponentLayer.
const (
	ComponentLayerApplication    ComponentLayer = "application"
	ComponentLayerInfrastructure ComponentLayer = "infrastructure"
)
