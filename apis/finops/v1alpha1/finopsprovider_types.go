package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// FinOpsProviderName is the only name a FinOpsProvider may have.
	FinOpsProviderName = "default"

	// PricingModelSourcePricebook is the only pricingModelSource value that has an
	// effect. It is case-sensitive.
	PricingModelSourcePricebook = "Pricebook"
)

// FinOpsProviderSpec identifies the hosting environment. Exactly one field must be
// set; an empty object counts as set.
// +kubebuilder:validation:XValidation:rule="has(self.awsoptions) || has(self.gcpoptions) || has(self.azureoptions) || has(self.onpremoptions)",message="At least one provider option (awsoptions, gcpoptions, azureoptions, onpremoptions) must be set"
// +kubebuilder:validation:XValidation:rule="(has(self.awsoptions) ? 1 : 0) + (has(self.gcpoptions) ? 1 : 0) + (has(self.azureoptions) ? 1 : 0) + (has(self.onpremoptions) ? 1 : 0) == 1",message="Exactly one provider option (awsoptions, gcpoptions, azureoptions, onpremoptions) must be set"
type FinOpsProviderSpec struct {
	// AWSOptions configures a cluster on Amazon Web Services.
	// +optional
	AWSOptions *AWSOptions `json:"awsoptions,omitempty"`

	// GCPOptions configures a cluster on Google Cloud.
	// +optional
	GCPOptions *GCPOptions `json:"gcpoptions,omitempty"`

	// AzureOptions configures a cluster on Microsoft Azure.
	// +optional
	AzureOptions *AzureOptions `json:"azureoptions,omitempty"`

	// OnPremOptions configures an on-premises cluster. It always enables OpenCost's
	// custom pricing.
	// +optional
	OnPremOptions *OnPremOptions `json:"onpremoptions,omitempty"`
}

// AWSOptions configure OpenCost for Amazon Web Services.
type AWSOptions struct {
	CloudOptions `json:",inline"`
}

// GCPOptions configure OpenCost for Google Cloud.
type GCPOptions struct {
	CloudOptions `json:",inline"`
}

// AzureOptions configure OpenCost for Microsoft Azure.
type AzureOptions struct {
	CloudOptions `json:",inline"`
}

// CloudOptions are the settings common to all cloud providers.
type CloudOptions struct {
	// CloudIntegrationSecret is the name of OpenCost's cloud integration Secret. The
	// provider passes the name to OpenCost and never reads the Secret. If it is empty,
	// these options have no effect.
	// +optional
	CloudIntegrationSecret string `json:"cloudIntegrationSecret,omitempty"`

	// PricingModelSource enables OpenCost's custom pricing when set to Pricebook
	// (case-sensitive). Any other value, including an empty one, leaves that setting
	// unchanged. The active PriceBook is written to OpenCost's pricing document in
	// either case.
	// +optional
	PricingModelSource string `json:"pricingModelSource,omitempty"`
}

// OnPremOptions configure OpenCost for an on-premises cluster.
type OnPremOptions struct {
	// PricingModelSource has no effect, because custom pricing is always enabled on
	// premises.
	// +optional
	PricingModelSource string `json:"pricingModelSource,omitempty"`
}

// FinOpsProviderStatus is the observed state of a FinOpsProvider.
type FinOpsProviderStatus struct {
	// ObservedGeneration is the last reconciled generation.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions report whether the options are valid and applied to the OpenCost
	// resource (Ready) and whether the last reconcile succeeded (Synced).
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:XValidation:rule="self.all(c, c.lastTransitionTime >= timestamp('1970-01-01T00:00:00Z'))",message="must be of times from 1970 on"
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// LastSyncTime is when the options were last applied, or found to be up to date
	// after a spec change.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= timestamp('1970-01-01T00:00:00Z') && self < timestamp('9999-01-01T00:00:00Z')",message="must be a time from 1970 to 9998"
	LastSyncTime *metav1.Time `json:"lastSyncTime,omitempty"`
}

// A FinOpsProvider configures OpenCost for the cluster's hosting environment. It
// is a singleton named default. Deleting it does not revert the configuration.
// Collection and billing do not depend on it.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:scope=Cluster,categories={finops}
// +kubebuilder:printcolumn:name="READY",type=string,JSONPath=`.status.conditions[?(@.type=='Ready')].status`
// +kubebuilder:printcolumn:name="SYNCED",type=string,JSONPath=`.status.conditions[?(@.type=='Synced')].status`
// +kubebuilder:printcolumn:name="AGE",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="self.metadata.name == 'default'",message="FinOpsProvider must be named 'default' (singleton)."
type FinOpsProvider struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec identifies the hosting environment.
	Spec FinOpsProviderSpec `json:"spec"`

	// Status reports whether OpenCost's configuration matches the spec.
	// +optional
	Status FinOpsProviderStatus `json:"status,omitempty"`
}

// FinOpsProviderList is a list of FinOpsProviders.
// +kubebuilder:object:root=true
type FinOpsProviderList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []FinOpsProvider `json:"items"`
}
