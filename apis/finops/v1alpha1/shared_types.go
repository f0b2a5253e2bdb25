package v1alpha1

// ObjectReference identifies an object of a known kind. Name and namespace are
// both required.
// +structType=atomic
type ObjectReference struct { //nolint:recvcheck // Deepcopy is generated on the pointer.
	// Name of the object.
	// +kubebuilder:validation:MinLength=1
	Name string `json:"name"`

	// Namespace of the object. It does not default to the namespace of the referring
	// object.
	// +kubebuilder:validation:MinLength=1
	Namespace string `json:"namespace"`

	// Inferred is true if the stored reference has no namespace and Namespace was
	// copied from the referring object. It is never serialized, and is set only with
	// --legacy-reference-namespaces.
	Inferred bool `json:"-"`
}

// String returns namespace/name, the form used in messages and indexes.
func (r ObjectReference) String() string { return r.Namespace + "/" + r.Name }

// A MeterName identifies a billable resource or the subscription fee.
// +kubebuilder:validation:Enum=subscription;cpuHour;gpuHour;ramGbHour;pvGbHour;networkGb
type MeterName string

// Meter names. MeterSubscription is the subscription fee; the others measure
// usage. "Gb" means GiB.
const (
	MeterSubscription MeterName = "subscription"
	MeterCPUHour      MeterName = "cpuHour"
	MeterGPUHour      MeterName = "gpuHour"
	MeterRAMGbHour    MeterName = "ramGbHour"
	MeterPVGbHour     MeterName = "pvGbHour"
	MeterNetworkGb    MeterName = "networkGb"
)

// A ParentDeactivateAction is the policy for an active Subscription whose parent
// is deactivated or deleted.
// +kubebuilder:validation:Enum=Deactivate;Orphan
type ParentDeactivateAction string

const (
	// ParentDeactivateActionDeactivate deactivates the Subscription with its parent.
	ParentDeactivateActionDeactivate ParentDeactivateAction = "Deactivate"

	// ParentDeactivateActionOrphan keeps the Subscription active and billed.
	ParentDeactivateActionOrphan ParentDeactivateAction = "Orphan"
)
