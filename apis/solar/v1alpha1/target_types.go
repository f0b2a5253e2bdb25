package v1alpha1

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// TargetSpec says where the desired state of a cluster is published.
type TargetSpec struct {
	// RenderRegistryRef is the Registry that receives the rendered artifacts and the
	// index.
	RenderRegistryRef ObjectReference `json:"renderRegistryRef"`

	// Userdata is arbitrary data that becomes part of the rendering input.
	// +optional
	Userdata runtime.RawExtension `json:"userdata,omitzero"`

	// FluxNamespace is the namespace of the Flux objects on the cluster.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="fluxNamespace is immutable, because moving the Flux objects would uninstall all components"
	// +kubebuilder:default="flux-system"
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	FluxNamespace string `json:"fluxNamespace,omitempty"`

	// ManagementPolicies are Crossplane's management policies. ["Observe"] plans without
	// publishing.
	// +optional
	// +kubebuilder:default={"*"}
	ManagementPolicies xpv2.ManagementPolicies `json:"managementPolicies,omitempty"`
}

// TargetStatus reports what is planned and what is published.
type TargetStatus struct {
	// ObservedGeneration is the generation that the status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Plan lists the component versions that the cluster should run.
	// +optional
	Plan *TargetPlan `json:"plan,omitempty"`

	// Index is the last published index.
	// +optional
	Index *TargetIndex `json:"index,omitempty"`

	// FormerIndexes are the indexes that remain where the Target published before its
	// Registry's host or renderPrefix changed. They are no longer updated.
	// +optional
	// +listType=atomic
	FormerIndexes []FormerIndex `json:"formerIndexes,omitempty"`

	// BootstrapVersion is the number of indexes published.
	// +optional
	BootstrapVersion int64 `json:"bootstrapVersion,omitempty"`

	// Releases has the outcome of planning for each bound Release.
	// +optional
	// +listType=atomic
	Releases []TargetRelease `json:"releases,omitempty"`

	// WaitingSince is when the plan started to wait for rendering. After the publish
	// grace period, the Releases that are rendered are published without the others.
	// +optional
	WaitingSince *metav1.Time `json:"waitingSince,omitempty"`

	// ReleaseCount is the number of bound Releases.
	// +optional
	ReleaseCount int32 `json:"releaseCount"`

	// NodeCount is the number of nodes in the plan.
	// +optional
	NodeCount int32 `json:"nodeCount"`

	// Conditions describe the current state.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A TargetPlan has one node for each installation of a component on a cluster.
type TargetPlan struct {
	// Digest is the SHA-256 digest of the nodes.
	Digest string `json:"digest"`

	// Nodes are the installations.
	// +optional
	// +kubebuilder:validation:MaxItems=2048
	// +listType=map
	// +listMapKey=id
	Nodes []PlanNode `json:"nodes,omitempty"`
}

// A PlanNode is one installation of a component.
type PlanNode struct {
	// ID is cluster/COMPONENT or NAMESPACE/COMPONENT.
	ID string `json:"id"`

	// Name is the name of its Flux Kustomization.
	// +optional
	Name string `json:"name,omitempty"`

	// Namespace is where it is installed.
	// +optional
	Namespace string `json:"namespace,omitempty"`

	// Component is the name of the component.
	Component string `json:"component"`

	// Version is the planned version.
	Version string `json:"version"`

	// ComponentVersionRef is the object of that version.
	ComponentVersionRef ObjectReference `json:"componentVersionRef"`

	// ManifestDigest pins its content.
	// +optional
	ManifestDigest string `json:"manifestDigest,omitempty"`

	// Instance is the namespace/name of the Release that configures it, or empty for a
	// dependency without a Release of its own.
	// +optional
	Instance string `json:"instance,omitempty"`

	// DependsOn has the IDs of its direct dependencies.
	// +optional
	// +listType=atomic
	DependsOn []string `json:"dependsOn,omitempty"`

	// Order is the length of its longest dependency chain.
	// +optional
	Order int32 `json:"order"`

	// Releases has the namespace/name of each Release that needs it.
	// +optional
	// +listType=atomic
	Releases []string `json:"releases,omitempty"`

	// ClusterWide is true if a dependency declares the component cluster-wide.
	// +optional
	ClusterWide bool `json:"clusterWide,omitempty"`

	// DependantRemovedAt is when its last dependant left the index, if its own Release
	// still needs it. The prune delay starts then.
	// +optional
	DependantRemovedAt *metav1.Time `json:"dependantRemovedAt,omitempty"`

	// UnusedSince is set while it is no longer needed and awaits removal.
	// +optional
	UnusedSince *metav1.Time `json:"unusedSince,omitempty"`
}

// A TargetIndex describes a published index.
type TargetIndex struct {
	// Reference is its OCI reference.
	// +optional
	Reference string `json:"reference,omitempty"`

	// Digest is the digest of its manifest.
	// +optional
	Digest string `json:"digest,omitempty"`

	// PlanDigest is the digest of the plan that it contains.
	// +optional
	PlanDigest string `json:"planDigest,omitempty"`

	// PushedAt is when it was published.
	// +optional
	PushedAt *metav1.Time `json:"pushedAt,omitempty"`

	// RestoredAt is when a re-created Target read this status back from the registry.
	// Releases that are not restored within the prune delay are then removed.
	// +optional
	RestoredAt *metav1.Time `json:"restoredAt,omitempty"`

	// Nodes are its installations. Their versions cannot be deleted.
	// +optional
	// +kubebuilder:validation:MaxItems=2048
	// +listType=atomic
	Nodes []PublishedNode `json:"nodes,omitempty"`

	// Releases are the Releases that it contains.
	// +optional
	// +listType=atomic
	Releases []PublishedRelease `json:"releases,omitempty"`
}

// A FormerIndex is the last index that a Target published at another location.
type FormerIndex struct {
	// Reference is its OCI reference.
	Reference string `json:"reference"`

	// Digest is the digest of its manifest.
	Digest string `json:"digest"`
}

// A PublishedNode is an installation in a published index.
type PublishedNode struct {
	PlanNode `json:",inline"`

	// Namespaces describes the namespaces in the rendered manifests.
	// +optional
	Namespaces *RenderedNamespaces `json:"namespaces,omitempty"`

	// ArtifactRepository is the host and path of the rendered artifact.
	// +optional
	ArtifactRepository string `json:"artifactRepository,omitempty"`

	// ArtifactDigest is the digest of the rendered artifact, if there is one.
	// +optional
	ArtifactDigest string `json:"artifactDigest,omitempty"`

	// Renderer is the version of the artifact's format. It is empty for v1.
	// +optional
	Renderer string `json:"renderer,omitempty"`

	// ReleaseName is the name of the Helm release, except with the renderer v1.
	// +optional
	ReleaseName string `json:"releaseName,omitempty"`
}

// A PublishedRelease is a Release in a published index.
type PublishedRelease struct {
	// Ref is the Release.
	Ref ObjectReference `json:"ref"`

	// ComponentVersionRef is its published version.
	ComponentVersionRef ObjectReference `json:"componentVersionRef"`

	// LockDigest is the digest of that version's lock.
	// +optional
	LockDigest string `json:"lockDigest,omitempty"`

	// Since is when this version and lock were first published.
	Since metav1.Time `json:"since"`
}

// A TargetRelease is the outcome of planning for one Release.
type TargetRelease struct {
	// Ref is the Release.
	Ref ObjectReference `json:"ref"`

	// ObservedGeneration is the generation of the Release that was planned.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// ComponentVersionRef is the version that the Release requested.
	// +optional
	ComponentVersionRef *ObjectReference `json:"componentVersionRef,omitempty"`

	// RootVersion is the tag of that version.
	// +optional
	RootVersion string `json:"rootVersion,omitempty"`

	// LockDigest is the digest of that version's lock.
	// +optional
	LockDigest string `json:"lockDigest,omitempty"`

	// State is Accepted, Rejected, KeptPrevious or Filtered.
	State ReleaseState `json:"state"`

	// Reason identifies the cause.
	// +optional
	Reason string `json:"reason,omitempty"`

	// Message explains the cause.
	// +optional
	Message string `json:"message,omitempty"`
}

// A ReleaseState says whether a Release is part of a plan.
// +kubebuilder:validation:Enum=Accepted;Rejected;KeptPrevious;Filtered
type ReleaseState string

// Values of ReleaseState.
const (
	ReleaseStateAccepted     ReleaseState = "Accepted"
	ReleaseStateRejected     ReleaseState = "Rejected"
	ReleaseStateKeptPrevious ReleaseState = "KeptPrevious"
	ReleaseStateFiltered     ReleaseState = "Filtered"
)

// A Target is a cluster to deploy to. Its desired state is published as an index: an
// OCI artifact that Flux applies.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=tgt,categories={solar}
// +kubebuilder:printcolumn:name="Registry",type=string,JSONPath=`.spec.renderRegistryRef.name`
// +kubebuilder:printcolumn:name="Releases",type=integer,JSONPath=`.status.releaseCount`
// +kubebuilder:printcolumn:name="Nodes",type=integer,JSONPath=`.status.nodeCount`
// +kubebuilder:printcolumn:name="Index",type=integer,JSONPath=`.status.bootstrapVersion`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type Target struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec TargetSpec `json:"spec"`

	// +optional
	Status TargetStatus `json:"status,omitempty"`
}

// Report sets conditions for the current generation.
func (t *Target) Report(conditions ...metav1.Condition) {
	report(&t.Status.Conditions, t.Generation, conditions)
}

// TargetList is a list of Targets.
// +kubebuilder:object:root=true
type TargetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Target `json:"items"`
}
