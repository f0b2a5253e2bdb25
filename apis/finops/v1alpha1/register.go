package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	// Group is the API group of the billing kinds.
	Group = "finops.stakater.com"

	// Version is the only served and stored API version.
	Version = "v1alpha1"
)

var (
	// GroupVersion identifies this API group and version.
	GroupVersion = schema.GroupVersion{Group: Group, Version: Version}

	// SchemeBuilder collects what AddToScheme registers.
	SchemeBuilder = runtime.NewSchemeBuilder(addKnownTypes)

	// AddToScheme registers the kinds of this package.
	AddToScheme = SchemeBuilder.AddToScheme
)

// GroupVersionKinds of the API types.
var (
	FinOpsProviderGroupVersionKind = GroupVersion.WithKind("FinOpsProvider")
	PriceBookGroupVersionKind      = GroupVersion.WithKind("PriceBook")
	CostJobGroupVersionKind        = GroupVersion.WithKind("CostJob")
	OfferingGroupVersionKind       = GroupVersion.WithKind("Offering")
	SubscriptionGroupVersionKind   = GroupVersion.WithKind("Subscription")
	CustomMeterGroupVersionKind    = GroupVersion.WithKind("CustomMeter")
	BillingAccountGroupVersionKind = GroupVersion.WithKind("BillingAccount")

	SubscriptionSetGroupVersionKind = GroupVersion.WithKind("SubscriptionSet")
	SharedCostGroupVersionKind      = GroupVersion.WithKind("SharedCost")
)

func addKnownTypes(s *runtime.Scheme) error {
	s.AddKnownTypes(GroupVersion,
		&FinOpsProvider{}, &FinOpsProviderList{},
		&PriceBook{}, &PriceBookList{},
		&CostJob{}, &CostJobList{},
		&Offering{}, &OfferingList{},
		&Subscription{}, &SubscriptionList{},
		&CustomMeter{}, &CustomMeterList{},
		&BillingAccount{}, &BillingAccountList{},
		&SubscriptionSet{}, &SubscriptionSetList{},
		&SharedCost{}, &SharedCostList{},
	)
	metav1.AddToGroupVersion(s, GroupVersion)

	return nil
}
