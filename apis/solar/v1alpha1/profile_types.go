package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// ProfileSpec selects Targets and the order in which they are updated.
type ProfileSpec struct {
	// ReleaseRef is the Release to deploy.
	ReleaseRef LocalObjectReference `json:"releaseRef"`

	// TargetSelector selects Targets in this namespace and in those that grant access.
	// An empty selector matches all.
	// +optional
	TargetSelector metav1.LabelSelector `json:"targetSelector,omitzero"`

	// Userdata is accepted for compatibility and has no effect.
	// +optional
	Userdata runtime.RawExtension `json:"userdata,omitzero"`

	// Layer is application or infrastructure. It is immutable.
	// +optional
	// +kubebuilder:default="application"
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="layer is immutable"
	Layer ComponentLayer `json:"layer,omitempty"`

	// Waves are updated in order. A Target belongs to the first wave that matches; the
	// others form a last wave.
	// +optional
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	Waves []Wave `json:"waves,omitempty"`

	// HealthGate decides when a wave is done.
	// +optional
	HealthGate *HealthGate `json:"healthGate,omitempty"`

	// Paused stops the rollout.
	// +optional
	Paused bool `json:"paused,omitempty"`
}

// A Wave is a group of Targets that are updated together.
type Wave struct {
	// Name is unique in the list and a valid label value.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9]([-_.A-Za-z0-9]*[A-Za-z0-9])?$`
	Name string `json:"name"`

	// TargetSelector selects among the Targets of the Profile.
	// +optional
	TargetSelector metav1.LabelSelector `json:"targetSelector,omitzero"`
}

// A HealthGate is the condition for starting the next wave.
type HealthGate struct {
	// Mode is None, Manual, Timer or Reported.
	// +optional
	// +kubebuilder:default="None"
	Mode HealthGateMode `json:"mode,omitempty"`

	// Soak is the time to wait after publishing (Timer), or the required time of
	// uninterrupted health (Reported).
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="must be a duration that is not negative, such as 10m"
	Soak *metav1.Duration `json:"soak,omitempty"`
}

// A HealthGateMode says what a wave waits for after it is published.
// +kubebuilder:validation:Enum=None;Manual;Timer;Reported
type HealthGateMode string

// Values of HealthGateMode.
const (
	HealthGateNone     HealthGateMode = "None"
	HealthGateManual   HealthGateMode = "Manual"
	HealthGateTimer    HealthGateMode = "Timer"
	HealthGateReported HealthGateMode = "Reported"
)

// ProfileStatus reports the progress of a rollout.
type ProfileStatus struct {
	// ObservedGeneration is the generation that the status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// MatchedTargets is the number of selected Targets.
	// +optional
	MatchedTargets int32 `json:"matchedTargets"`

	// LockDigest is the digest of the lock that is being rolled out.
	// +optional
	LockDigest string `json:"lockDigest,omitempty"`

	// Rollout identifies the version and lock that waves describes.
	// +optional
	Rollout string `json:"rollout,omitempty"`

	// Promotion is the value of the promote-wave annotation that starts the next wave.
	// +optional
	Promotion string `json:"promotion,omitempty"`

	// Waves has the progress of each wave.
	// +optional
	// +listType=atomic
	Waves []WaveStatus `json:"waves,omitempty"`

	// Conditions describe the current state.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A WaveStatus is the progress of one wave.
type WaveStatus struct {
	// Name is the name of the wave.
	Name string `json:"name"`

	// Targets is the number of its Targets.
	// +optional
	Targets int32 `json:"targets"`

	// Updated is the number that have published the update.
	// +optional
	Updated int32 `json:"updated"`

	// Healthy is the number that report it as healthy.
	// +optional
	Healthy int32 `json:"healthy"`

	// State is Pending, Rolling, Soaking or Done.
	State WaveState `json:"state"`

	// HealthySince is when all its Targets became healthy.
	// +optional
	HealthySince *metav1.Time `json:"healthySince,omitempty"`

	// HealthDigest identifies the published state that healthySince refers to.
	// +optional
	HealthDigest string `json:"healthDigest,omitempty"`
}

// A WaveState is the stage of a wave.
// +kubebuilder:validation:Enum=Pending;Rolling;Soaking;Done
type WaveState string

// Values of WaveState.
const (
	WavePending WaveState = "Pending"
	WaveRolling WaveState = "Rolling"
	WaveSoaking WaveState = "Soaking"
	WaveDone    WaveState = "Done"
)

// A Profile deploys a Release to the Targets that match a selector, and updates them
// in waves.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=prf,categories={solar}
// +kubebuilder:printcolumn:name="Release",type=string,JSONPath=`.spec.releaseRef.name`
// +kubebuilder:printcolumn:name="Targets",type=integer,JSONPath=`.status.matchedTargets`
// +kubebuilder:printcolumn:name="Rollout",type=string,JSONPath=`.status.conditions[?(@.type=='RolloutComplete')].reason`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type Profile struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ProfileSpec `json:"spec"`

	// +optional
	Status ProfileStatus `json:"status,omitempty"`
}

// Report sets conditions for the current generation.
func (p *Profile) Report(conditions ...metav1.Condition) {
	report(&p.Status.Conditions, p.Generation, conditions)
}

// ProfileList is a list of Profiles.
// +kubebuilder:object:root=true
type ProfileList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Profile `json:"items"`
}
