package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// TargetReportSpec holds the state observed on a cluster.
type TargetReportSpec struct {
	// TargetRef is the Target.
	TargetRef LocalObjectReference `json:"targetRef"`

	// AppliedIndexDigest is the digest of the index that the cluster has applied.
	// +optional
	AppliedIndexDigest string `json:"appliedIndexDigest,omitempty"`

	// Healthy is true if everything in that index is healthy.
	// +optional
	Healthy bool `json:"healthy"`

	// Releases has details for each Release.
	// +optional
	// +listType=atomic
	Releases []ReleaseReport `json:"releases,omitempty"`

	// LastReportTime is when the state was observed, in RFC 3339 format.
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Pattern=`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]([01]\d|2[0-3]):[0-5]\d)$`
	LastReportTime metav1.Time `json:"lastReportTime"`
}

// A ReleaseReport is the health of one Release on a cluster.
type ReleaseReport struct {
	// Name identifies the Release.
	Name string `json:"name"`

	// Ready is true if it is healthy.
	// +optional
	Ready bool `json:"ready"`

	// Message explains a failure.
	// +optional
	Message string `json:"message,omitempty"`
}

// A TargetReport is written by an agent or a script to report the health of a
// cluster. It has the name and namespace of its Target.
// +kubebuilder:object:root=true
// +kubebuilder:resource:scope=Namespaced,shortName=trep,categories={solar}
// +kubebuilder:printcolumn:name="Applied",type=string,JSONPath=`.spec.appliedIndexDigest`
// +kubebuilder:printcolumn:name="Healthy",type=boolean,JSONPath=`.spec.healthy`
// +kubebuilder:printcolumn:name="Last",type=date,JSONPath=`.spec.lastReportTime`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type TargetReport struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec TargetReportSpec `json:"spec"`
}

// TargetReportList is a list of TargetReports.
// +kubebuilder:object:root=true
type TargetReportList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []TargetReport `json:"items"`
}
