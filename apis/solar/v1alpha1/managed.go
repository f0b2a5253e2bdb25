package v1alpha1

import (
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// The external resource of these managed resources is an OCI artifact.
var (
	_ resource.ModernManaged = &Target{}
	_ resource.ModernManaged = &RenderTask{}

	_ resource.ManagedList = &TargetList{}
	_ resource.ManagedList = &RenderTaskList{}
)

// GetCondition returns a condition, with status Unknown if absent.
func (t *Target) GetCondition(kind xpv2.ConditionType) xpv2.Condition {
	return runtimeCondition(t.Status.Conditions, kind)
}

// SetConditions sets crossplane-runtime conditions, except its generic Ready
// conditions. Controllers use Report instead.
func (t *Target) SetConditions(c ...xpv2.Condition) {
	t.Report(fromRuntime(c)...)
}

// GetManagementPolicies returns the operations that the controller may perform.
func (t *Target) GetManagementPolicies() xpv2.ManagementPolicies { return t.Spec.ManagementPolicies }

// SetManagementPolicies sets the operations that the controller may perform.
func (t *Target) SetManagementPolicies(policies xpv2.ManagementPolicies) {
	t.Spec.ManagementPolicies = policies
}

// GetProviderConfigReference returns nil: the provider has no ProviderConfig.
func (t *Target) GetProviderConfigReference() *xpv2.ProviderConfigReference { return nil }

// SetProviderConfigReference does nothing.
func (t *Target) SetProviderConfigReference(*xpv2.ProviderConfigReference) {}

// GetWriteConnectionSecretToReference returns nil: there are no connection details.
func (t *Target) GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference { return nil }

// SetWriteConnectionSecretToReference does nothing.
func (t *Target) SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference) {}

// GetItems returns the items as managed resources.
func (l *TargetList) GetItems() []resource.Managed {
	items := make([]resource.Managed, len(l.Items))
	for i := range l.Items {
		items[i] = &l.Items[i]
	}

	return items
}

// GetCondition returns a condition, with status Unknown if absent.
func (r *RenderTask) GetCondition(kind xpv2.ConditionType) xpv2.Condition {
	return runtimeCondition(r.Status.Conditions, kind)
}

// SetConditions sets crossplane-runtime conditions, except its generic Ready
// conditions. Controllers use Report instead.
func (r *RenderTask) SetConditions(c ...xpv2.Condition) {
	r.Report(fromRuntime(c)...)
}

// GetManagementPolicies returns the operations that the controller may perform.
func (r *RenderTask) GetManagementPolicies() xpv2.ManagementPolicies {
	return r.Spec.ManagementPolicies
}

// SetManagementPolicies sets the operations that the controller may perform.
func (r *RenderTask) SetManagementPolicies(policies xpv2.ManagementPolicies) {
	r.Spec.ManagementPolicies = policies
}

// GetProviderConfigReference returns nil: the provider has no ProviderConfig.
func (r *RenderTask) GetProviderConfigReference() *xpv2.ProviderConfigReference { return nil }

// SetProviderConfigReference does nothing.
func (r *RenderTask) SetProviderConfigReference(*xpv2.ProviderConfigReference) {}

// GetWriteConnectionSecretToReference returns nil: there are no connection details.
func (r *RenderTask) GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference { return nil }

// SetWriteConnectionSecretToReference does nothing.
func (r *RenderTask) SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference) {}

// GetItems returns the items as managed resources.
func (l *RenderTaskList) GetItems() []resource.Managed {
	items := make([]resource.Managed, len(l.Items))
	for i := range l.Items {
		items[i] = &l.Items[i]
	}

	return items
}
