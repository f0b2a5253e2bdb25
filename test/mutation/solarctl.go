package main

// solarctlMutants returns deliberate bugs in the catalog's command line.
func solarctlMutants() []mutant {
	const pkg = "internal/cli/catalog"
	return []mutant{
		{
			name: "a push replaces different content without --force",
			file: pkg + "/push.go",
			old:  "case force:",
			new:  "case force || ctx.Err() == nil:",
			pkg:  pkg,
			run:  "TestPush",
		},
		{
			name: "lint reports a registry outage as a missing dependency",
			file: "internal/catalog/inventory/registry.go",
			old:  "!result.Complete && p.Reason.RequestFailed()",
			new:  "result.Complete && p.Reason.RequestFailed()",
			pkg:  pkg,
			run:  "TestTransferBetweenRegistries",
		},
	}
}
