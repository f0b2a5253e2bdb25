package main

// releaseMutants covers when a Release of the component catalog is rendered, ready or
// rolled out to the next group of clusters (a wave).
func releaseMutants() []mutant {
	const releaseDir = "internal/controller/catalog/release"
	return []mutant{
		{
			name: "dependencies are rendered while an artifact is missing",
			file: "internal/core/catalog/gate/nodes.go",
			old:  "if complete && len(waitsFor) == 0 {",
			new:  "if len(waitsFor) == 0 {",
			pkg:  "internal/core/catalog/gate",
		},
		{
			name: "a Release is ready before its lock is published",
			file: releaseDir + "/deploy.go",
			old:  "published := d.indexed",
			new:  "published := true",
			pkg:  releaseDir,
		},
		{
			name: "a health report for an older index completes a wave",
			file: "internal/core/catalog/wave/report.go",
			old:  "case !r.Applied(indexDigest):",
			new:  `case indexDigest == "":`,
			pkg:  "internal/core/catalog/wave",
		},
	}
}
