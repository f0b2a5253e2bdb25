package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	// Group is the API group of the component catalog.
	Group = "solar.opendefense.cloud"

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
	ComponentGroupVersionKind        = GroupVersion.WithKind("Component")
	ComponentVersionGroupVersionKind = GroupVersion.WithKind("ComponentVersion")
	RegistryGroupVersionKind         = GroupVersion.WithKind("Registry")
	RegistryBindingGroupVersionKind  = GroupVersion.WithKind("RegistryBinding")
	TargetGroupVersionKind           = GroupVersion.WithKind("Target")
	TargetReportGroupVersionKind     = GroupVersion.WithKind("TargetReport")
	ReleaseGroupVersionKind          = GroupVersion.WithKind("Release")
	ReleaseBindingGroupVersionKind   = GroupVersion.WithKind("ReleaseBinding")
	ProfileGroupVersionKind          = GroupVersion.WithKind("Profile")
	RenderTaskGroupVersionKind       = GroupVersion.WithKind("RenderTask")
	ReferenceGrantGroupVersionKind   = GroupVersion.WithKind("ReferenceGrant")
)

func addKnownTypes(s *runtime.Scheme) error {
	s.AddKnownTypes(GroupVersion,
		&Component{}, &ComponentList{},
		&ComponentVersion{}, &ComponentVersionList{},
		&Registry{}, &RegistryList{},
		&RegistryBinding{}, &RegistryBindingList{},
		&Target{}, &TargetList{},
		&TargetReport{}, &TargetReportList{},
		&Release{}, &ReleaseList{},
		&ReleaseBinding{}, &ReleaseBindingList{},
		&Profile{}, &ProfileList{},
		&RenderTask{}, &RenderTaskList{},
		&ReferenceGrant{}, &ReferenceGrantList{},
	)
	metav1.AddToGroupVersion(s, GroupVersion)

	return nil
}
