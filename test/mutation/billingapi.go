package main

// billingAPIMutants returns bugs that would show a tenant another tenant's bill.
func billingAPIMutants() []mutant {
	return []mutant{
		{
			name: "a new namespace without Subscriptions sees its predecessor's bill",
			file: "internal/billing/store/store.go",
			old:  "return snapshot, err",
			new:  "snapshot.owned = append([]string(nil), snapshot.owned...)\n\treturn snapshot, err",
			pkg:  "internal/billing/api",
			run:  "TestReusedNamespaceName",
		},
		{
			name: "only the first namespace of a request is authorized",
			file: "internal/billing/api/apiserver/admission.go",
			old:  "route.Resource, name)",
			new:  "route.Resource, route.Namespaces[0])",
			pkg:  "internal/billing/api/apiserver",
			run:  "TestAggregatedServer",
		},
	}
}
