package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// AnnotationScanNow on a Registry starts a scan. Each new value takes effect once.
	AnnotationScanNow = Group + "/scan-now"

	// AnnotationScanRecord holds discovery's own data about a ComponentVersion.
	AnnotationScanRecord = Group + "/scan-record"

	// ReasonWriteFailed means that discovery could not reach the API server.
	ReasonWriteFailed = "WriteFailed"
)

// RegistrySpec says how to reach and scan a registry.
// +kubebuilder:validation:XValidation:rule="!has(self.webhookPath) || has(self.flavor)",message="webhookPath requires flavor"
// +kubebuilder:validation:XValidation:rule="!has(self.targetProvider) || self.targetProvider == 'generic' || !has(self.targetPullSecretName) || size(self.targetPullSecretName) == 0",message="remove targetPullSecretName, or Flux ignores targetProvider"
type RegistrySpec struct {
	// Hostname is host[:port].
	// +kubebuilder:validation:MaxLength=261
	// +kubebuilder:validation:XValidation:rule="self.matches('^[^/@?#[:space:]]+$')",message="must be host[:port], without a scheme, path or credentials"
	Hostname string `json:"hostname"`

	// PlainHTTP disables TLS.
	// +optional
	PlainHTTP bool `json:"plainHTTP,omitempty"`

	// SolarSecretRef is a Secret with the key .dockerconfigjson, or with username and
	// password. Its optional key webhookToken authenticates webhook requests.
	// +optional
	SolarSecretRef *LocalObjectReference `json:"solarSecretRef,omitempty"`

	// CABundle has PEM certificates to trust in addition to those of the system.
	// +optional
	CABundle string `json:"caBundle,omitempty"`

	// TargetCertSecretName is the Secret with the registry's CA certificate on target
	// clusters.
	// +optional
	TargetCertSecretName string `json:"targetCertSecretName,omitempty"`

	// TargetPullSecretName is the pull Secret on target clusters.
	// +optional
	TargetPullSecretName string `json:"targetPullSecretName,omitempty"`

	// TargetProvider is the cloud whose identity Flux uses on target clusters, in place of
	// a pull Secret: aws, azure or gcp. The default, generic, uses none.
	// +optional
	// +kubebuilder:validation:Enum=generic;aws;azure;gcp
	TargetProvider string `json:"targetProvider,omitempty"`

	// RenderPrefix is the path below which the rendered artifacts and indexes of Targets
	// are pushed. The default is solar. After a change, their clusters must be
	// bootstrapped again.
	// +optional
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]+(([._/]|__|-+)[a-z0-9]+)*$')",message="must be a lower-case repository path without a leading or trailing slash, such as platform/solar"
	RenderPrefix string `json:"renderPrefix,omitempty"`

	// Flavor is the format of webhook requests: generic, zot, distribution or harbor.
	// +optional
	// +kubebuilder:validation:Enum=generic;zot;distribution;harbor
	Flavor string `json:"flavor,omitempty"`

	// WebhookPath enables the registry's notifications at /webhook/<webhookPath>.
	// +optional
	WebhookPath string `json:"webhookPath,omitempty"`

	// ScanInterval is the time between scans. Without it, only the scan-now annotation
	// starts one.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="duration(self) > duration('0s')",message="must be a positive duration, such as 10m"
	ScanInterval *metav1.Duration `json:"scanInterval,omitempty"`

	// SubPath restricts discovery to one prefix of "component-descriptors/".
	// +optional
	SubPath string `json:"subPath,omitempty"`

	// Components are scanned even if the registry does not list its repositories.
	// +optional
	// +kubebuilder:validation:MaxItems=1024
	// +listType=atomic
	Components []string `json:"components,omitempty"`

	// Aliases are other hosts whose repositories this registry serves under the same
	// path.
	// +optional
	// +kubebuilder:validation:MaxItems=32
	// +listType=atomic
	Aliases []string `json:"aliases,omitempty"`

	// Suspend stops discovery.
	// +optional
	Suspend bool `json:"suspend,omitempty"`
}

// RegistryStatus reports the outcome of discovery.
type RegistryStatus struct {
	// ObservedGeneration is the generation that the status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// LastScanTime is when the last scan ended.
	// +optional
	LastScanTime *metav1.Time `json:"lastScanTime,omitempty"`

	// LastCompleteScanTime is when the last scan without a failed request ended.
	// +optional
	LastCompleteScanTime *metav1.Time `json:"lastCompleteScanTime,omitempty"`

	// LastHandledScanNow is the value of the scan-now annotation at the start of the
	// last complete scan.
	// +optional
	LastHandledScanNow string `json:"lastHandledScanNow,omitempty"`

	// ScanGeneration is the number of complete scans.
	// +optional
	ScanGeneration int64 `json:"scanGeneration,omitempty"`

	// Found is the number of component versions in the last complete scan.
	// +optional
	Found int32 `json:"found"`

	// ProblemCount is the number of problems, including those not listed.
	// +optional
	ProblemCount int32 `json:"problemCount"`

	// Problems lists up to 50 errors and warnings.
	// +optional
	// +kubebuilder:validation:MaxItems=50
	// +listType=atomic
	Problems []RegistryProblem `json:"problems,omitempty"`

	// Conditions describe the current state.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// A RegistryProblem is an error or warning of discovery.
type RegistryProblem struct {
	// Component is empty if the problem concerns the whole registry.
	// +optional
	Component string `json:"component,omitempty"`

	// Version is empty if the problem concerns all versions.
	// +optional
	Version string `json:"version,omitempty"`

	// Reason identifies the cause.
	// +optional
	Reason string `json:"reason,omitempty"`

	// Message explains the cause.
	// +optional
	Message string `json:"message,omitempty"`

	// Since is when the problem was first seen.
	Since metav1.Time `json:"since"`
}

// A Registry is an OCI registry in which components are discovered, or to which
// rendered artifacts are pushed.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Namespaced,shortName=reg,categories={solar}
// +kubebuilder:printcolumn:name="Host",type=string,JSONPath=`.spec.hostname`
// +kubebuilder:printcolumn:name="Scan",type=string,JSONPath=`.spec.scanInterval`
// +kubebuilder:printcolumn:name="Last",type=date,JSONPath=`.status.lastScanTime`
// +kubebuilder:printcolumn:name="Found",type=integer,JSONPath=`.status.found`
// +kubebuilder:printcolumn:name="Problems",type=integer,JSONPath=`.status.problemCount`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type Registry struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec RegistrySpec `json:"spec"`

	// +optional
	Status RegistryStatus `json:"status,omitempty"`
}

// Report sets conditions for the current generation.
func (r *Registry) Report(conditions ...metav1.Condition) {
	report(&r.Status.Conditions, r.Generation, conditions)
}

// RegistryList is a list of Registries.
// +kubebuilder:object:root=true
type RegistryList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Registry `json:"items"`
}
