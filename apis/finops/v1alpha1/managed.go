package v1alpha1

import (
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// These managed resources have no forProvider, ProviderConfig reference,
// connection Secret or management policies. The corresponding getters return nil
// and the setters are no-ops.
var (
	_ resource.ModernManaged = &FinOpsProvider{}
	_ resource.ModernManaged = &PriceBook{}
	_ resource.ModernManaged = &CostJob{}
	_ resource.ModernManaged = &Offering{}
	_ resource.ModernManaged = &Subscription{}
	_ resource.ModernManaged = &CustomMeter{}
	_ resource.ModernManaged = &BillingAccount{}
	_ resource.ModernManaged = &SubscriptionSet{}
	_ resource.ModernManaged = &SharedCost{}

	_ resource.ManagedList = &FinOpsProviderList{}
	_ resource.ManagedList = &PriceBookList{}
	_ resource.ManagedList = &CostJobList{}
	_ resource.ManagedList = &OfferingList{}
	_ resource.ManagedList = &SubscriptionList{}
	_ resource.ManagedList = &CustomMeterList{}
	_ resource.ManagedList = &BillingAccountList{}
	_ resource.ManagedList = &SubscriptionSetList{}
	_ resource.ManagedList = &SharedCostList{}
)

// GetCondition returns the condition of type t, with status Unknown if absent.
func (p *FinOpsProvider) GetCondition(t xpv2.ConditionType) xpv2.Condition {
	return runtimeCondition(p.Status.Conditions, t)
}

// SetConditions sets crossplane-runtime conditions, except its generic Ready
// conditions. Controllers use Report instead.
func (p *FinOpsProvider) SetConditions(c ...xpv2.Condition) {
	p.Report(fromRuntime(c)...)
}

// GetManagementPolicies returns nil: management policies are not supported.
func (p *FinOpsProvider) GetManagementPolicies() xpv2.ManagementPolicies { return nil }

// SetManagementPolicies does nothing.
func (p *FinOpsProvider) SetManagementPolicies(xpv2.ManagementPolicies) {}

// GetProviderConfigReference returns nil: the provider has no ProviderConfig.
func (p *FinOpsProvider) GetProviderConfigReference() *xpv2.ProviderConfigReference { return nil }

// SetProviderConfigReference does nothing.
func (p *FinOpsProvider) SetProviderConfigReference(*xpv2.ProviderConfigReference) {}

// GetWriteConnectionSecretToReference returns nil: there are no connection details.
func (p *FinOpsProvider) GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference { return nil }

// SetWriteConnectionSecretToReference does nothing.
func (p *FinOpsProvider) SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference) {}

// GetItems returns the items as managed resources.
func (l *FinOpsProviderList) GetItems() []resource.Managed {
	items := make([]resource.Managed, len(l.Items))
	for i := range l.Items {
		items[i] = &l.Items[i]
	}

	return items
}

// GetCondition returns the condition of type t, with status Unknown if absent.
func (b *PriceBook) GetCondition(t xpv2.ConditionType) xpv2.Condition {
	return runtimeCondition(b.Status.Conditions, t)
}

// SetConditions sets crossplane-runtime conditions, except its generic Ready
// conditions. Controllers use Report instead.
func (b *PriceBook) SetConditions(c ...xpv2.Condition) {
	b.Report(fromRuntime(c)...)
}

// GetManagementPolicies returns nil: management policies are not supported.
func (b *PriceBook) GetManagementPolicies() xpv2.ManagementPolicies { return nil }

// SetManagementPolicies does nothing.
func (b *PriceBook) SetManagementPolicies(xpv2.ManagementPolicies) {}

// GetProviderConfigReference returns nil: the provider has no ProviderConfig.
func (b *PriceBook) GetProviderConfigReference() *xpv2.ProviderConfigReference { return nil }

// SetProviderConfigReference does nothing.
func (b *PriceBook) SetProviderConfigReference(*xpv2.ProviderConfigReference) {}

// GetWriteConnectionSecretToReference returns nil: there are no connection details.
func (b *PriceBook) GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference { return nil }

// SetWriteConnectionSecretToReference does nothing.
func (b *PriceBook) SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference) {}

// GetItems returns the items as managed resources.
func (l *PriceBookList) GetItems() []resource.Managed {
	items := make([]resource.Managed, len(l.Items))
	for i := range l.Items {
		items[i] = &l.Items[i]
	}

	return items
}

// GetCondition returns the condition of type t, with status Unknown if absent.
func (j *CostJob) GetCondition(t xpv2.ConditionType) xpv2.Condition {
	return runtimeCondition(j.Status.Conditions, t)
}

// SetConditions sets crossplane-runtime conditions, except its generic Ready
// conditions. Controllers use Report instead.
func (j *CostJob) SetConditions(c ...xpv2.Condition) {
	j.Report(fromRuntime(c)...)
}

// GetManagementPolicies returns nil: management policies are not supported.
func (j *CostJob) GetManagementPolicies() xpv2.ManagementPolicies { return nil }

// SetManagementPolicies does nothing.
func (j *CostJob) SetManagementPolicies(xpv2.ManagementPolicies) {}

// GetProviderConfigReference returns nil: the provider has no ProviderConfig.
func (j *CostJob) GetProviderConfigReference() *xpv2.ProviderConfigReference { return nil }

// SetProviderConfigReference does nothing.
func (j *CostJob) SetProviderConfigReference(*xpv2.ProviderConfigReference) {}

// GetWriteConnectionSecretToReference returns nil: there are no connection details.
func (j *CostJob) GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference { return nil }

// SetWriteConnectionSecretToReference does nothing.
func (j *CostJob) SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference) {}

// GetItems returns the items as managed resources.
func (l *CostJobList) GetItems() []resource.Managed {
	items := make([]resource.Managed, len(l.Items))
	for i := range l.Items {
		items[i] = &l.Items[i]
	}

	return items
}

// GetCondition returns the condition of type t, with status Unknown if absent.
func (o *Offering) GetCondition(t xpv2.ConditionType) xpv2.Condition {
	return runtimeCondition(o.Status.Conditions, t)
}

// SetConditions sets crossplane-runtime conditions, except its generic Ready
// conditions. Controllers use Report instead.
func (o *Offering) SetConditions(c ...xpv2.Condition) {
	o.Report(fromRuntime(c)...)
}

// GetManagementPolicies returns nil: management policies are not supported.
func (o *Offering) GetManagementPolicies() xpv2.ManagementPolicies { return nil }

// SetManagementPolicies does nothing.
func (o *Offering) SetManagementPolicies(xpv2.ManagementPolicies) {}

// GetProviderConfigReference returns nil: the provider has no ProviderConfig.
func (o *Offering) GetProviderConfigReference() *xpv2.ProviderConfigReference { return nil }

// SetProviderConfigReference does nothing.
func (o *Offering) SetProviderConfigReference(*xpv2.ProviderConfigReference) {}

// GetWriteConnectionSecretToReference returns nil: there are no connection details.
func (o *Offering) GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference { return nil }

// SetWriteConnectionSecretToReference does nothing.
func (o *Offering) SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference) {}

// GetItems returns the items as managed resources.
func (l *OfferingList) GetItems() []resource.Managed {
	items := make([]resource.Managed, len(l.Items))
	for i := range l.Items {
		items[i] = &l.Items[i]
	}

	return items
}

// GetCondition returns the condition of type t, with status Unknown if absent.
func (s *Subscription) GetCondition(t xpv2.ConditionType) xpv2.Condition {
	return runtimeCondition(s.Status.Conditions, t)
}

// SetConditions sets crossplane-runtime conditions, except its generic Ready
// conditions. Controllers use Report instead.
func (s *Subscription) SetConditions(c ...xpv2.Condition) {
	s.Report(fromRuntime(c)...)
}

// GetManagementPolicies returns nil: management policies are not supported.
func (s *Subscription) GetManagementPolicies() xpv2.ManagementPolicies { return nil }

// SetManagementPolicies does nothing.
func (s *Subscription) SetManagementPolicies(xpv2.ManagementPolicies) {}

// GetProviderConfigReference returns nil: the provider has no ProviderConfig.
func (s *Subscription) GetProviderConfigReference() *xpv2.ProviderConfigReference { return nil }

// SetProviderConfigReference does nothing.
func (s *Subscription) SetProviderConfigReference(*xpv2.ProviderConfigReference) {}

// GetWriteConnectionSecretToReference returns nil: there are no connection details.
func (s *Subscription) GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference { return nil }

// SetWriteConnectionSecretToReference does nothing.
func (s *Subscription) SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference) {}

// GetItems returns the items as managed resources.
func (l *SubscriptionList) GetItems() []resource.Managed {
	items := make([]resource.Managed, len(l.Items))
	for i := range l.Items {
		items[i] = &l.Items[i]
	}

	return items
}

// GetCondition returns the condition of type t, with status Unknown if absent.
func (m *CustomMeter) GetCondition(t xpv2.ConditionType) xpv2.Condition {
	return runtimeCondition(m.Status.Conditions, t)
}

// SetConditions sets crossplane-runtime conditions, except its generic Ready
// conditions. Controllers use Report instead.
func (m *CustomMeter) SetConditions(c ...xpv2.Condition) {
	m.Report(fromRuntime(c)...)
}

// GetManagementPolicies returns nil: management policies are not supported.
func (m *CustomMeter) GetManagementPolicies() xpv2.ManagementPolicies { return nil }

// SetManagementPolicies does nothing.
func (m *CustomMeter) SetManagementPolicies(xpv2.ManagementPolicies) {}

// GetProviderConfigReference returns nil: the provider has no ProviderConfig.
func (m *CustomMeter) GetProviderConfigReference() *xpv2.ProviderConfigReference { return nil }

// SetProviderConfigReference does nothing.
func (m *CustomMeter) SetProviderConfigReference(*xpv2.ProviderConfigReference) {}

// GetWriteConnectionSecretToReference returns nil: there are no connection details.
func (m *CustomMeter) GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference { return nil }

// SetWriteConnectionSecretToReference does nothing.
func (m *CustomMeter) SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference) {}

// GetItems returns the items as managed resources.
func (l *CustomMeterList) GetItems() []resource.Managed {
	items := make([]resource.Managed, len(l.Items))
	for i := range l.Items {
		items[i] = &l.Items[i]
	}

	return items
}

// GetCondition returns the condition of type t, with status Unknown if absent.
func (a *BillingAccount) GetCondition(t xpv2.ConditionType) xpv2.Condition {
	return runtimeCondition(a.Status.Conditions, t)
}

// SetConditions sets crossplane-runtime conditions, except its generic Ready
// conditions. Controllers use Report instead.
func (a *BillingAccount) SetConditions(c ...xpv2.Condition) {
	a.Report(fromRuntime(c)...)
}

// GetManagementPolicies returns nil: management policies are not supported.
func (a *BillingAccount) GetManagementPolicies() xpv2.ManagementPolicies { return nil }

// SetManagementPolicies does nothing.
func (a *BillingAccount) SetManagementPolicies(xpv2.ManagementPolicies) {}

// GetProviderConfigReference returns nil: the provider has no ProviderConfig.
func (a *BillingAccount) GetProviderConfigReference() *xpv2.ProviderConfigReference { return nil }

// SetProviderConfigReference does nothing.
func (a *BillingAccount) SetProviderConfigReference(*xpv2.ProviderConfigReference) {}

// GetWriteConnectionSecretToReference returns nil: there are no connection details.
func (a *BillingAccount) GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference { return nil }

// SetWriteConnectionSecretToReference does nothing.
func (a *BillingAccount) SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference) {}

// GetItems returns the items as managed resources.
func (l *BillingAccountList) GetItems() []resource.Managed {
	items := make([]resource.Managed, len(l.Items))
	for i := range l.Items {
		items[i] = &l.Items[i]
	}

	return items
}

// GetCondition returns the condition of type t, with status Unknown if absent.
func (s *SubscriptionSet) GetCondition(t xpv2.ConditionType) xpv2.Condition {
	return runtimeCondition(s.Status.Conditions, t)
}

// SetConditions sets crossplane-runtime conditions, except its generic Ready
// conditions. Controllers use Report instead.
func (s *SubscriptionSet) SetConditions(c ...xpv2.Condition) {
	s.Report(fromRuntime(c)...)
}

// GetManagementPolicies returns nil: management policies are not supported.
func (s *SubscriptionSet) GetManagementPolicies() xpv2.ManagementPolicies { return nil }

// SetManagementPolicies does nothing.
func (s *SubscriptionSet) SetManagementPolicies(xpv2.ManagementPolicies) {}

// GetProviderConfigReference returns nil: the provider has no ProviderConfig.
func (s *SubscriptionSet) GetProviderConfigReference() *xpv2.ProviderConfigReference { return nil }

// SetProviderConfigReference does nothing.
func (s *SubscriptionSet) SetProviderConfigReference(*xpv2.ProviderConfigReference) {}

// GetWriteConnectionSecretToReference returns nil: there are no connection details.
func (s *SubscriptionSet) GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference {
	return nil
}

// SetWriteConnectionSecretToReference does nothing.
func (s *SubscriptionSet) SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference) {}

// GetItems returns the items as managed resources.
func (l *SubscriptionSetList) GetItems() []resource.Managed {
	items := make([]resource.Managed, len(l.Items))
	for i := range l.Items {
		items[i] = &l.Items[i]
	}

	return items
}

// GetCondition returns the condition of type t, with status Unknown if absent.
func (s *SharedCost) GetCondition(t xpv2.ConditionType) xpv2.Condition {
	return runtimeCondition(s.Status.Conditions, t)
}

// SetConditions sets crossplane-runtime conditions, except its generic Ready
// conditions. Controllers use Report instead.
func (s *SharedCost) SetConditions(c ...xpv2.Condition) {
	s.Report(fromRuntime(c)...)
}

// GetManagementPolicies returns nil: management policies are not supported.
func (s *SharedCost) GetManagementPolicies() xpv2.ManagementPolicies { return nil }

// SetManagementPolicies does nothing.
func (s *SharedCost) SetManagementPolicies(xpv2.ManagementPolicies) {}

// GetProviderConfigReference returns nil: the provider has no ProviderConfig.
func (s *SharedCost) GetProviderConfigReference() *xpv2.ProviderConfigReference { return nil }

// SetProviderConfigReference does nothing.
func (s *SharedCost) SetProviderConfigReference(*xpv2.ProviderConfigReference) {}

// GetWriteConnectionSecretToReference returns nil: there are no connection details.
func (s *SharedCost) GetWriteConnectionSecretToReference() *xpv2.LocalSecretReference {
	return nil
}

// SetWriteConnectionSecretToReference does nothing.
func (s *SharedCost) SetWriteConnectionSecretToReference(*xpv2.LocalSecretReference) {}

// GetItems returns the items as managed resources.
func (l *SharedCostList) GetItems() []resource.Managed {
	items := make([]resource.Managed, len(l.Items))
	for i := range l.Items {
		items[i] = &l.Items[i]
	}

	return items
}
