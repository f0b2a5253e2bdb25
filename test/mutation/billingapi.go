package main

// billingAPIMutants returns bugs that would show a tenant another tenant's bill.
func billingAPIMutants() []mutant {
	return []mutant{
		{
			name: "a new namespace without Subscriptions sees its predecessor's bill",
			file: "internal/billing/store.go",
			old:  "append([]string{}, owned...)",
			new:  "append([]string(nil), owned...)",
			pkg:  "internal/billingapi",
			run:  "TestReusedNamespaceName",
		},
		{
			name: "only the first namespace of a request is authorized",
			file: "internal/billingapi/apiserver/admission.go",
			old:  "route.Resource, name)",
			new:  "route.Resource, route.Namespaces[0])",
			pkg:  "internal/billingapi/apiserver",
			run:  "TestAggregatedServer",
		},
	}
}
