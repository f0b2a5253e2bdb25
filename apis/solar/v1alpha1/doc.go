// Package v1alpha1 defines the API of the component catalog. Components and their
// versions are discovered in Registries. A Release deploys a version, with its
// dependencies, to Targets. See docs/reference/catalog-api.md.
//
// +kubebuilder:object:generate=true
// +groupName=solar.opendefense.cloud
// +versionName=v1alpha1
package v1alpha1
