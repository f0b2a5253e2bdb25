package memapi

// ProviderResources are the resources that the controller and the jobs use.
var ProviderResources = []Resource{
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "subscriptions", Kind: "Subscription"},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "offerings", Kind: "Offering"},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "pricebooks", Kind: "PriceBook"},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "costjobs", Kind: "CostJob"},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "finopsproviders", Kind: "FinOpsProvider"},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "custommeters", Kind: "CustomMeter", ClusterScoped: true},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "billingaccounts", Kind: "BillingAccount", ClusterScoped: true},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "subscriptionsets", Kind: "SubscriptionSet", ClusterScoped: true},
	{Group: "finops.stakater.com", Version: "v1alpha1", Plural: "sharedcosts", Kind: "SharedCost", ClusterScoped: true},
	{Version: "v1", Plural: "namespaces", Kind: "Namespace", ClusterScoped: true},
	{Version: "v1", Plural: "configmaps", Kind: "ConfigMap"},
	{Version: "v1", Plural: "secrets", Kind: "Secret"},
	{Version: "v1", Plural: "events", Kind: "Event"},
	{Version: "v1", Plural: "pods", Kind: "Pod"},
	{Group: "apps", Version: "v1", Plural: "deployments", Kind: "Deployment"},
	{Group: "batch", Version: "v1", Plural: "cronjobs", Kind: "CronJob"},
	{Group: "apiextensions.k8s.io", Version: "v1", Plural: "customresourcedefinitions", Kind: "CustomResourceDefinition", ClusterScoped: true},
	{Group: "batch", Version: "v1", Plural: "jobs", Kind: "Job"},
}
