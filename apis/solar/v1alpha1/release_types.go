package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// ReleaseSpec selects a ComponentVersion and configures it.
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.uniqueName) || size(oldSelf.uniqueName) == 0 || (has(self.uniqueName) && self.uniqueName == oldSelf.uniqueName)",message="uniqueName is immutable once set"
type ReleaseSpec struct {
	// ComponentVersionRef is the version to deploy. Change it to upgrade or roll back.
	ComponentVersionRef ObjectReference `json:"componentVersionRef"`

	// TargetNamespace is the namespace on the target cluster. It defaults to the
	// namespace of the Release.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	TargetNamespace *string `json:"targetNamespace,omitempty"`

	// UniqueName limits a Target to one Release with this value. It defaults to the name
	// of the Component and is immutable once set.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	UniqueName string `json:"uniqueName,omitempty"`

	// AntiAffinity selects Releases that must not share a Target with this one.
	// +optional
	AntiAffinity *metav1.LabelSelector `json:"antiAffinity,omitempty"`

	// Values are Helm values. They do not apply to dependencies.
	// +optional
	Values runtime.RawExtension `json:"values,omitzero"`

	// ReleaseName is the name of the Helm release. It defaults to the last part of the
	// component's name and a hash. A release that is deployed keeps its name.
	// +optional
	// +kubebuilder:validation:MaxLength=53
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	ReleaseName string `json:"releaseName,omitempty"`

	// ImageExceptions lists images of the version and its dependencies that may be
	// undeclared or missing: a reference, a repository, or a prefix that ends in "*".
	// +optional
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MaxLength=512
	// +kubebuilder:validation:items:Pattern=`^([^*\s]+\*?|\*)$`
	// +listType=set
	ImageExceptions []string `json:"imageExceptions,omitempty"`

	// Priority decides between conflicting Releases. The higher value wins.
	// +optional
	// +kubebuilder:validation:Minimum=-2147483648
	// +kubebuilder:validation:Maximum=2147483647
	Priority int32 `json:"priority,omitempty"`

	// FailedJobTTL is accepted for compatibility and has no effect.
	// +optional
	// +kubebuilder:validation:Minimum=-2147483648
	// +kubebuilder:validation:Maximum=2147483647
	FailedJobTTL *int32 `json:"failedJobTTL,omitempty"`

	// DryRun evaluates the Release without rendering or publishing it.
	// +optional
	DryRun bool `json:"dryRun,omitempty"`
}

// ReleaseStatus reports the progress of a deployment.
type ReleaseStatus struct {
	// ObservedGeneration is the generation that the status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Component is the name of the component.
	// +optional
	Component string `json:"component,omitempty"`

	// Version is the requested version.
	// +optional
	Version string `json:"version,omitempty"`

	// EffectiveUniqueName is uniqueName or its default.
	// +optional
	EffectiveUniqueName string `json:"effectiveUniqueName,omitempty"`

	// RenderTaskRef is the RenderTask of the version, if exactly one Target is bound.
	// +optional
	RenderTaskRef *corev1.ObjectReference `json:"renderTaskRef,omitempty"`

	// LockDigest is the digest of the version's lock.
	// +optional
	LockDigest string `json:"lockDigest,omitempty"`

	// Closure counts the version and its dependencies over all Targets.
	// +optional
	Closure *ClosureStatus `json:"closure,omitempty"`

	// TargetCount is the number of bound Targets.
	// +optional
	TargetCount int32 `json:"targetCount"`

	// ReadyTargets is the number of Targets on which the Release is ready.
	// +optional
	ReadyTargets int32 `json:"readyTargets"`

	// Targets has details for up to 512 Targets, unready ones first.
	// +optional
	// +kubebuilder:validation:MaxItems=512
	// +listType=map
	// +listMapKey=target
	Targets []ReleaseTargetStatus `json:"targets,omitempty"`

	// Ready repeats the status of the Ready condition, for field selectors.
	// +optional
	Ready metav1.ConditionStatus `json:"ready,omitempty"`

	// Conditions describe the current state.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// ClosureStatus counts the installations that a Release needs.
type ClosureStatus struct {
	// Total is the number of installations.
	// +optional
	Total int32 `json:"total"`

	// Rendered is the number that are rendered.
	// +optional
	Rendered int32 `json:"rendered"`

	// Blocking is the number that block the Release.
	// +optional
	Blocking int32 `json:"blocking"`
}

// A ReleaseTargetStatus is the progress of a Release on one Target.
type ReleaseTargetStatus struct {
	// Target is the namespace/name of the Target.
	Target string `json:"target"`

	// Phase is the stage that the Release has reached.
	Phase ReleasePhase `json:"phase"`

	// Reason identifies the cause.
	// +optional
	Reason string `json:"reason,omitempty"`

	// Message explains the cause.
	// +optional
	Message string `json:"message,omitempty"`

	// LockDigest is the digest of the lock that the phase refers to.
	// +optional
	LockDigest string `json:"lockDigest,omitempty"`

	// RenderTaskRef is the RenderTask of the version.
	// +optional
	RenderTaskRef *ObjectReference `json:"renderTaskRef,omitempty"`

	// ArtifactDigest is the digest of its rendered artifact.
	// +optional
	ArtifactDigest string `json:"artifactDigest,omitempty"`

	// IndexDigest is the digest of the published index that contains it.
	// +optional
	IndexDigest string `json:"indexDigest,omitempty"`

	// Wave is the rollout wave of the Target.
	// +optional
	Wave string `json:"wave,omitempty"`

	// Blocking lists up to 20 components that block the Release.
	// +optional
	// +kubebuilder:validation:MaxItems=20
	// +listType=atomic
	Blocking []BlockingDependency `json:"blocking,omitempty"`

	// Warnings lists up to 20 problems that do not block the Release, such as an image in
	// an environment variable.
	// +optional
	// +kubebuilder:validation:MaxItems=20
	// +listType=atomic
	Warnings []string `json:"warnings,omitempty"`
}

// A ReleasePhase is the stage of a Release on one Target.
// +kubebuilder:validation:Enum=Blocked;Gated;Rendering;Rendered;Published;Applied;Healthy;Rejected;Filtered
type ReleasePhase string

// Values of ReleasePhase.
const (
	PhaseBlocked   ReleasePhase = "Blocked"
	PhaseGated     ReleasePhase = "Gated"
	PhaseRendering ReleasePhase = "Rendering"
	PhaseRendered  ReleasePhase = "Rendered"
	PhasePublished ReleasePhase = "Published"
	PhaseApplied   ReleasePhase = "Applied"
	PhaseHealthy   ReleasePhase = "Healthy"
	PhaseRejected  ReleasePhase = "Rejected"
	PhaseFiltered  ReleasePhase = "Filtered"
)

// A BlockingDependency is a component that prevents rendering.
type BlockingDependency struct {
	// Component is the name of the component.
	// +optional
	Component string `json:"component,omitempty"`

	// Version is its version, if one is chosen.
	// +optional
	Version string `json:"version,omitempty"`

	// Reason identifies the cause.
	// +optional
	Reason string `json:"reason,omitempty"`

	// Message explains the cause.
	// +optional
	Message string `json:"message,omitempty"`

	// RequiredBy is the component that depends on it.
	// +optional
	RequiredBy string `json:"requiredBy,omitempty"`
}

// A Release requests the deployment of a ComponentVersion with its dependencies.
// ReleaseBindings and Profiles select the Targets.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=rel,categories={solar}
// +kubebuilder:printcolumn:name="Component",type=string,JSONPath=`.status.component`
// +kubebuilder:printcolumn:name="Version",type=string,JSONPath=`.status.version`
// +kubebuilder:printcolumn:name="Deps",type=string,JSONPath=`.status.conditions[?(@.type=='DependenciesReady')].status`
// +kubebuilder:printcolumn:name="Rendered",type=string,JSONPath=`.status.conditions[?(@.type=='Rendered')].status`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.ready`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:selectablefield:JSONPath=`.status.ready`
type Release struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ReleaseSpec `json:"spec"`

	// +optional
	Status ReleaseStatus `json:"status,omitempty"`
}

// Report sets conditions for the current generation and updates status.ready.
func (r *Release) Report(conditions ...metav1.Condition) {
	report(&r.Status.Conditions, r.Generation, conditions)
	r.Status.Ready = readiness(r.Status.Conditions)
}

// ReleaseList is a list of Releases.
// +kubebuilder:object:root=true
type ReleaseList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Release `json:"items"`
}
