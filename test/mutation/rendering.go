package main

// renderingMutants returns deliberate bugs in what the catalog pushes for Flux.
func renderingMutants() []mutant {
	return []mutant{
		{
			name: "a packaged Namespace is deployed, and so pruned, with its component",
			file: "internal/core/catalog/render/manifests.go",
			old:  `id.kind == "Namespace"`,
			new:  `id.kind == "Namespaces"`,
			pkg:  "internal/core/catalog/render",
			run:  "TestManifests",
		},
		{
			name: "a RenderTask pushes with a Registry that is not granted",
			file: "internal/controller/catalog/rendertask/access.go",
			old:  "granted && registry != nil",
			new:  "(granted || err == nil) && registry != nil",
			pkg:  "internal/controller/catalog/rendertask",
			run:  "TestHandWrittenTasksGainNoAccess",
		},
	}
}
