// Package v1alpha1 defines the FinOps API: products (Offering), purchases
// (Subscription), resource rates (PriceBook), the hosting environment
// (FinOpsProvider) and collection schedules (CostJob).
//
// All five kinds are crossplane-runtime managed resources, so they have a Synced
// condition and honor the crossplane.io/paused annotation. Their fields are
// directly under spec rather than spec.forProvider; see managed.go.
//
// Fields are validated by schema and CEL rules, which apply even while the
// provider is down. Condition types and reasons are in conditions.go.
//
// +kubebuilder:object:generate=true
// +groupName=finops.stakater.com
// +versionName=v1alpha1
package v1alpha1
