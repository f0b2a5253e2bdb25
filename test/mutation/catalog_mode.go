package main

// catalogModeMutants returns deliberate bugs in the catalog's startup and admission
// webhook.
func catalogModeMutants() []mutant {
	return []mutant{
		{
			name: "the catalog runs beside another server of its API group",
			file: "internal/controller/catalog/apiservice.go",
			old:  "; service != nil {",
			new:  `; service != nil && service.Name == "" {`,
			pkg:  "internal/cli/provider",
			run:  "TestCatalogMode",
		},
		{
			name: "a Release may be changed to an infrastructure version without permission",
			file: "internal/webhook/catalog/layer.go",
			old:  "key == versionKey(req.Namespace, &old)",
			new:  "key.Namespace == versionKey(req.Namespace, &old).Namespace",
			pkg:  "internal/cli/provider",
			run:  "TestCatalogMode",
		},
	}
}
