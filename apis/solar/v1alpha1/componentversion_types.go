package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ComponentVersionSpec holds the content of a component version and its lock.
// +kubebuilder:validation:XValidation:rule="!has(self.entrypoint) || size(self.entrypoint.resourceName) == 0 || (has(self.resources) && self.entrypoint.resourceName in self.resources)",message="entrypoint.resourceName must name a resource"
type ComponentVersionSpec struct {
	// ComponentRef is the Component, which need not exist. It is immutable.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="componentRef is immutable"
	ComponentRef LocalObjectReference `json:"componentRef"`

	// Tag is the version, such as 1.2.3+b. It is immutable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="tag is immutable"
	Tag string `json:"tag"`

	// ManifestDigest is the digest of the version's OCI manifest, which identifies its
	// content.
	// +optional
	// +kubebuilder:validation:MaxLength=256
	ManifestDigest string `json:"manifestDigest,omitempty"`

	// RegistryRef is the Registry in which the version was discovered.
	// +optional
	RegistryRef *ObjectReference `json:"registryRef,omitempty"`

	// Resources are the artifacts, by resource name.
	// +optional
	// +kubebuilder:validation:MaxProperties=500
	// +kubebuilder:default={}
	Resources map[string]ResourceAccess `json:"resources,omitempty"`

	// Entrypoint is the resource to deploy. Without one, only the dependencies are
	// deployed.
	// +optional
	Entrypoint *Entrypoint `json:"entrypoint,omitempty"`

	// Layer is application or infrastructure. Releasing infrastructure needs an extra
	// permission.
	// +optional
	// +kubebuilder:default="application"
	Layer ComponentLayer `json:"layer,omitempty"`

	// Dependencies are the direct dependencies.
	// +optional
	// +kubebuilder:validation:MaxItems=256
	// +listType=map
	// +listMapKey=name
	Dependencies []ComponentDependency `json:"dependencies,omitempty"`

	// UpdatePolicy is Advance to lock newer versions as they arrive, or Hold to keep the
	// locked versions while they are available and fit.
	// +optional
	// +kubebuilder:default="Advance"
	UpdatePolicy UpdatePolicy `json:"updatePolicy,omitempty"`

	// Lock lists the versions chosen for all direct and indirect dependencies. The
	// controller writes it. It is in the spec so that it survives a restore from backup.
	// +optional
	Lock *ComponentLock `json:"lock,omitempty"`
}

// An UpdatePolicy says whether a lock moves to newer versions.
// +kubebuilder:validation:Enum=Advance;Hold
type UpdatePolicy string

// Values of UpdatePolicy.
const (
	UpdatePolicyAdvance UpdatePolicy = "Advance"
	UpdatePolicyHold    UpdatePolicy = "Hold"
)

// A ResourceAccess locates an artifact.
type ResourceAccess struct {
	// Repository is host/path, without a scheme. It is empty for external access.
	Repository string `json:"repository"`

	// Insecure selects plain HTTP.
	// +optional
	Insecure bool `json:"insecure,omitempty"`

	// Tag is a tag, or a digest preceded by "@".
	// +optional
	Tag string `json:"tag,omitempty"`

	// Digest is the OCI digest. It takes precedence over the tag.
	// +optional
	Digest string `json:"digest,omitempty"`

	// Type is the resource type, such as helmChart or ociImage.
	// +optional
	Type string `json:"type,omitempty"`

	// MediaType is the media type of a blob.
	// +optional
	MediaType string `json:"mediaType,omitempty"`

	// Access is oci for an artifact with its own manifest, localBlob for content in the
	// component's repository, or external for anything that a registry cannot serve.
	// +optional
	// +kubebuilder:default="oci"
	Access AccessType `json:"access,omitempty"`

	// Helm describes a chart.
	// +optional
	Helm *HelmResourceMetadata `json:"helm,omitempty"`
}

// An AccessType says how a resource is retrieved.
// +kubebuilder:validation:Enum=oci;localBlob;external
type AccessType string

// Values of AccessType.
const (
	AccessOCI       AccessType = "oci"
	AccessLocalBlob AccessType = "localBlob"
	AccessExternal  AccessType = "external"
)

// HelmResourceMetadata describes a Helm chart.
type HelmResourceMetadata struct {
	// Name is the name of the chart.
	// +optional
	Name string `json:"name,omitempty"`

	// Description is the description of the chart.
	// +optional
	Description string `json:"description,omitempty"`

	// Version is the version of the chart.
	// +optional
	Version string `json:"version,omitempty"`

	// AppVersion is the version of the packaged application.
	// +optional
	AppVersion string `json:"appVersion,omitempty"`

	// ValuesTemplate is the output of the component's values template, as YAML.
	// +optional
	ValuesTemplate *string `json:"valuesTemplate,omitempty"`
}

// An Entrypoint is the resource that deploys a component.
type Entrypoint struct {
	// ResourceName is a key of resources. An empty name means no entrypoint.
	// +kubebuilder:validation:MaxLength=512
	ResourceName string `json:"resourceName"`

	// Type is helm or manifests. The value kro is accepted but cannot be rendered.
	Type EntrypointType `json:"type"`
}

// An EntrypointType says how a component is deployed.
// +kubebuilder:validation:Enum=helm;kro;manifests
type EntrypointType string

// Values of EntrypointType.
const (
	EntrypointTypeHelm      EntrypointType = "helm"
	EntrypointTypeKRO       EntrypointType = "kro"
	EntrypointTypeManifests EntrypointType = "manifests"
)

// A ComponentDependency is a requirement on another component.
type ComponentDependency struct {
	// Name is unique in the list. One component may appear under several names.
	// +kubebuilder:validation:MinLength=1
	Name string `json:"name"`

	// ComponentRef is the required Component, which need not exist yet.
	ComponentRef LocalObjectReference `json:"componentRef"`

	// ComponentName is its name in the Open Component Model. It takes precedence over
	// componentRef.
	// +optional
	// +kubebuilder:validation:MaxLength=255
	ComponentName string `json:"componentName,omitempty"`

	// Version is an exact version or a range, such as ^1.15.0.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	Version string `json:"version"`

	// ReferencedVersion is the exact version in the descriptor, which transfer tools
	// copy.
	// +optional
	ReferencedVersion string `json:"referencedVersion,omitempty"`

	// ClusterWide installs the dependency once per cluster instead of once per
	// namespace.
	// +optional
	ClusterWide bool `json:"clusterWide,omitempty"`

	// ComponentVersionRef is the chosen version. The controller sets it, and removes it
	// while the dependency is unresolved.
	// +optional
	ComponentVersionRef *ObjectReference `json:"componentVersionRef,omitempty"`
}

// A ComponentLock is the equivalent of a package manager's lock file. It may be
// deployed only while status.lockDigest equals its digest.
// +structType=atomic
type ComponentLock struct {
	// Revision increases by one with each change.
	Revision int64 `json:"revision"`

	// Digest is the SHA-256 digest of the entries.
	Digest string `json:"digest"`

	// Entries has one version per component, sorted by component.
	// +optional
	// +kubebuilder:validation:MaxItems=2048
	// +listType=map
	// +listMapKey=component
	Entries []LockEntry `json:"entries,omitempty"`

	// Floors holds the minimum versions of components that have left the lock but may
	// return.
	// +optional
	Floors map[string]string `json:"floors,omitempty"`
}

// A LockEntry is the version chosen for one component.
type LockEntry struct {
	// Component is the name of the component.
	Component string `json:"component"`

	// Version is the chosen version.
	Version string `json:"version"`

	// ComponentVersionRef is the object of that version.
	ComponentVersionRef ObjectReference `json:"componentVersionRef"`

	// ManifestDigest pins its content.
	// +optional
	ManifestDigest string `json:"manifestDigest,omitempty"`

	// Layer is its layer.
	// +optional
	Layer ComponentLayer `json:"layer,omitempty"`

	// ClusterWide is true if any dependency on it is cluster-wide.
	// +optional
	ClusterWide bool `json:"clusterWide,omitempty"`

	// Requires lists the components that it depends on directly.
	// +optional
	// +listType=atomic
	Requires []string `json:"requires,omitempty"`
}

// ComponentVersionStatus reports dependency resolution and usage.
type ComponentVersionStatus struct {
	// ObservedGeneration is the generation that the status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// LockDigest equals spec.lock.digest once every locked version is confirmed to
	// exist. It is empty while the dependencies are unresolved.
	// +optional
	LockDigest string `json:"lockDigest,omitempty"`

	// DependencyCount is the number of direct dependencies.
	// +optional
	DependencyCount int32 `json:"dependencyCount"`

	// Dependencies has the outcome for each direct dependency.
	// +optional
	// +listType=map
	// +listMapKey=name
	Dependencies []DependencyStatus `json:"dependencies,omitempty"`

	// ConsumerCount is the number of Releases, Targets and ComponentVersions that use
	// this version. Deletion waits until it is 0.
	// +optional
	ConsumerCount int32 `json:"consumerCount"`

	// Consumers lists up to 20 of them. By default it omits those in other namespaces.
	// +optional
	// +kubebuilder:validation:MaxItems=20
	// +listType=atomic
	Consumers []Consumer `json:"consumers,omitempty"`

	// Ready repeats the status of the Ready condition, for field selectors.
	// +optional
	Ready metav1.ConditionStatus `json:"ready,omitempty"`

	// Conditions describe the current state.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A DependencyStatus is the outcome for one direct dependency.
type DependencyStatus struct {
	// Name is the name of the dependency.
	Name string `json:"name"`

	// State is Locked or Unresolved.
	State DependencyState `json:"state"`

	// LockedVersion is the chosen version. It keeps its value while unresolved, to
	// prevent a downgrade.
	// +optional
	LockedVersion string `json:"lockedVersion,omitempty"`

	// HeldBack is set if a higher version matches but was not chosen.
	// +optional
	HeldBack *HeldBack `json:"heldBack,omitempty"`
}

// A DependencyState says whether a version is chosen for a dependency.
// +kubebuilder:validation:Enum=Locked;Unresolved
type DependencyState string

// Values of DependencyState.
const (
	DependencyLocked     DependencyState = "Locked"
	DependencyUnresolved DependencyState = "Unresolved"
)

// HeldBack explains why a higher version was not chosen.
type HeldBack struct {
	// Version is the higher version.
	Version string `json:"version"`

	// Because names the first requirement that excludes it.
	Because string `json:"because"`
}

// A Consumer is an object that uses a ComponentVersion.
type Consumer struct {
	// Kind is Release, Target or ComponentVersion.
	Kind string `json:"kind"`

	// Namespace is the namespace of the consumer.
	// +optional
	Namespace string `json:"namespace,omitempty"`

	// Name is the name of the consumer.
	// +optional
	Name string `json:"name,omitempty"`
}

// A ComponentVersion is one version of a Component, with its artifacts and
// dependencies.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=cv,categories={solar}
// +kubebuilder:printcolumn:name="Component",type=string,JSONPath=`.spec.componentRef.name`
// +kubebuilder:printcolumn:name="Version",type=string,JSONPath=`.spec.tag`
// +kubebuilder:printcolumn:name="Layer",type=string,JSONPath=`.spec.layer`
// +kubebuilder:printcolumn:name="Deps",type=integer,JSONPath=`.status.dependencyCount`
// +kubebuilder:printcolumn:name="Resolved",type=string,JSONPath=`.status.conditions[?(@.type=='ClosureResolved')].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].reason`
// +kubebuilder:printcolumn:name="Consumers",type=integer,JSONPath=`.status.consumerCount`
// +kubebuilder:printcolumn:name="Lock",type=integer,JSONPath=`.spec.lock.revision`,priority=1
// +kubebuilder:printcolumn:name="Closure",type=string,JSONPath=`.status.conditions[?(@.type=='ClosureResolved')].status`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:selectablefield:JSONPath=`.spec.layer`
// +kubebuilder:selectablefield:JSONPath=`.spec.componentRef.name`
// +kubebuilder:selectablefield:JSONPath=`.status.ready`
type ComponentVersion struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ComponentVersionSpec `json:"spec"`

	// +optional
	Status ComponentVersionStatus `json:"status,omitempty"`
}

// Report sets conditions for the current generation and updates status.ready.
func (c *ComponentVersion) Report(conditions ...metav1.Condition) {
	report(&c.Status.Conditions, c.Generation, conditions)
	c.Status.Ready = readiness(c.Status.Conditions)
}

// ComponentVersionList is a list of ComponentVersions.
// +kubebuilder:object:root=true
type ComponentVersionList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []ComponentVersion `json:"items"`
}
