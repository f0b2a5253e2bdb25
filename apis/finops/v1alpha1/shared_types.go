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

// A Decimal is a non-negative number in a string, exact to 18 decimal places.
// +kubebuilder:validation:MaxLength=37
// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9]{1,18}([.][0-9]{1,18})?$')",message=`must be a quoted plain decimal with at most 18 digits on each side of the point, such as "0.031"`
// +kubebuilder:validation:XValidation:rule="!self.startsWith('-')",message=`must not be negative: remove the sign, as in "0.031"`
type Decimal string

// A CustomMeterName is the name of a CustomMeter.
// +kubebuilder:validation:MaxLength=63
// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$') && self != 'subscription'",message="must be the name of a CustomMeter, such as api-calls"
type CustomMeterName string

// A Class divides the usage of a CustomMeter, such as by storage class or GPU model.
// +kubebuilder:validation:MaxLength=128
// +kubebuilder:validation:Pattern=`^[^\x00-\x1f\x7f-\x9f]*$`
type Class string
