package v1alpha1

import (
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// RenderTaskSpec says what to render and where to push it. Only managementPolicies
// can change.
// +kubebuilder:validation:XValidation:rule="has(self.instance) == has(oldSelf.instance) && (!has(self.instance) || self.instance == oldSelf.instance)",message="RenderTask is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.pushSecretRef) == has(oldSelf.pushSecretRef) && (!has(self.pushSecretRef) || self.pushSecretRef == oldSelf.pushSecretRef)",message="RenderTask is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.plainHTTP) == has(oldSelf.plainHTTP) && (!has(self.plainHTTP) || self.plainHTTP == oldSelf.plainHTTP)",message="RenderTask is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.failedJobTTL) == has(oldSelf.failedJobTTL) && (!has(self.failedJobTTL) || self.failedJobTTL == oldSelf.failedJobTTL)",message="RenderTask is immutable"
// +kubebuilder:validation:XValidation:rule="has(self.renderPrefix) == has(oldSelf.renderPrefix) && (!has(self.renderPrefix) || self.renderPrefix == oldSelf.renderPrefix)",message="RenderTask is immutable"
type RenderTaskSpec struct {
	// ComponentVersionRef is the version to render.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="RenderTask is immutable"
	ComponentVersionRef ObjectReference `json:"componentVersionRef"`

	// TargetRef is the Target to render for.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="RenderTask is immutable"
	TargetRef ObjectReference `json:"targetRef"`

	// Instance is the namespace/name of the Release, or empty for a dependency without a
	// Release of its own.
	// +optional
	Instance string `json:"instance,omitempty"`

	// Input holds everything that the output depends on.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="RenderTask is immutable"
	Input runtime.RawExtension `json:"input"`

	// InputHash is the SHA-256 digest of the canonical JSON of input.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="RenderTask is immutable"
	InputHash string `json:"inputHash"`

	// BaseURL is the host[:port] of the destination registry.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="RenderTask is immutable"
	BaseURL string `json:"baseURL"`

	// RenderPrefix is that of the destination Registry, or empty for the default.
	// +optional
	RenderPrefix string `json:"renderPrefix,omitempty"`

	// Repository is the destination repository.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="RenderTask is immutable"
	Repository string `json:"repository"`

	// Tag is the destination tag: the first 32 hex digits of inputHash.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="RenderTask is immutable"
	Tag string `json:"tag"`

	// PushSecretRef has no effect. The Target's render Registry provides the credentials.
	// +optional
	PushSecretRef *LocalObjectReference `json:"pushSecretRef,omitempty"`

	// PlainHTTP has no effect. The Target's render Registry decides whether TLS is used.
	// +optional
	PlainHTTP bool `json:"plainHTTP,omitempty"`

	// OwnerKind is always Target.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="RenderTask is immutable"
	OwnerKind string `json:"ownerKind"`

	// OwnerName is the name of the Target.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="RenderTask is immutable"
	OwnerName string `json:"ownerName"`

	// OwnerNamespace is the namespace of the Target.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="RenderTask is immutable"
	OwnerNamespace string `json:"ownerNamespace"`

	// FailedJobTTL is accepted for compatibility and has no effect.
	// +optional
	// +kubebuilder:validation:Minimum=-2147483648
	// +kubebuilder:validation:Maximum=2147483647
	FailedJobTTL *int32 `json:"failedJobTTL,omitempty"`

	// ManagementPolicies are Crossplane's management policies.
	// +optional
	// +kubebuilder:default={"*"}
	ManagementPolicies xpv2.ManagementPolicies `json:"managementPolicies,omitempty"`
}

// RenderTaskStatus describes the output.
type RenderTaskStatus struct {
	// Artifact is the pushed artifact.
	// +optional
	Artifact *RenderedArtifact `json:"artifact,omitempty"`

	// ChartDigest is the digest of the copy of a chart that was stored as a local blob.
	// +optional
	ChartDigest string `json:"chartDigest,omitempty"`

	// RegistryRef is the destination Registry. It lets the controller delete the artifact
	// after the Target has changed.
	// +optional
	RegistryRef *ObjectReference `json:"registryRef,omitempty"`

	// Namespaces describes the namespaces in the source manifests.
	// +optional
	Namespaces *RenderedNamespaces `json:"namespaces,omitempty"`

	// Images lists the container images of the rendered objects.
	// +optional
	Images *RenderedImages `json:"images,omitempty"`

	// ChartURL is the oci:// URL of the artifact.
	// +optional
	ChartURL string `json:"chartURL,omitempty"`

	// Conditions describe the current state.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A RenderedArtifact is an OCI artifact that Flux can apply.
type RenderedArtifact struct {
	// Reference is its OCI reference.
	// +optional
	Reference string `json:"reference,omitempty"`

	// Digest is the digest of its manifest.
	// +optional
	Digest string `json:"digest,omitempty"`

	// Size is its size in bytes.
	// +optional
	Size int64 `json:"size,omitempty"`

	// MediaType is its media type.
	// +optional
	MediaType string `json:"mediaType,omitempty"`
}

// RenderedImages lists the container images of a component's objects.
type RenderedImages struct {
	// Uses has the first use of each image.
	// +optional
	// +listType=atomic
	Uses []ImageUse `json:"uses,omitempty"`

	// Warnings name image references outside of containers, and what was not checked.
	// +optional
	// +listType=atomic
	Warnings []string `json:"warnings,omitempty"`

	// Error says why the list is incomplete or the chart cannot be installed.
	// +optional
	Error string `json:"error,omitempty"`
}

// An ImageUse is an image reference in a rendered object.
type ImageUse struct {
	// Object is the kind and name of the object.
	Object string `json:"object"`

	// Container is the container or volume.
	Container string `json:"container"`

	// Image is the reference as written.
	Image string `json:"image"`

	// Pulls is the reference that the cluster pulls.
	Pulls string `json:"pulls"`

	// Hook is true in a Helm hook.
	// +optional
	Hook bool `json:"hook,omitempty"`

	// Fixed is true where Flux cannot replace the image.
	// +optional
	Fixed bool `json:"fixed,omitempty"`

	// Optional is true if the chart has it only on a cluster with an additional API.
	// +optional
	Optional bool `json:"optional,omitempty"`
}

// RenderedNamespaces describes the namespaces in a component's manifests.
type RenderedNamespaces struct {
	// Named is true if any object names a namespace.
	// +optional
	Named bool `json:"named,omitempty"`

	// Declared lists the Namespace objects, which are left out of the artifact.
	// +optional
	// +listType=atomic
	Declared []DeclaredNamespace `json:"declared,omitempty"`
}

// A DeclaredNamespace is a Namespace object in a component's manifests.
type DeclaredNamespace struct {
	// Name is the name of the Namespace.
	Name string `json:"name"`

	// Labels are its labels.
	// +optional
	Labels map[string]string `json:"labels,omitempty"`
}

// A RenderTask renders one ComponentVersion for one Target into an OCI artifact. The
// controllers create and delete it.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=rt,categories={solar}
// +kubebuilder:printcolumn:name="Component",type=string,JSONPath=`.spec.input.component`
// +kubebuilder:printcolumn:name="Version",type=string,JSONPath=`.spec.input.version`
// +kubebuilder:printcolumn:name="Target",type=string,JSONPath=`.spec.targetRef.name`
// +kubebuilder:printcolumn:name="Instance",type=string,JSONPath=`.spec.instance`
// +kubebuilder:printcolumn:name="Digest",type=string,JSONPath=`.status.artifact.digest`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type RenderTask struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec RenderTaskSpec `json:"spec"`

	// +optional
	Status RenderTaskStatus `json:"status,omitempty"`
}

// Report sets conditions for the current generation.
func (r *RenderTask) Report(conditions ...metav1.Condition) {
	report(&r.Status.Conditions, r.Generation, conditions)
}

// RenderTaskList is a list of RenderTasks.
// +kubebuilder:object:root=true
type RenderTaskList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []RenderTask `json:"items"`
}
