package main

// targetMutants covers the guards that keep the published index of a Target complete.
func targetMutants() []mutant {
	const targetDir = "internal/controller/catalog/target"
	return []mutant{
		{
			name: "an index is pushed although its artifacts are lost",
			file: targetDir + "/decide.go",
			old:  "if lost == nil {",
			new:  "if lost == nil || ctx.Err() == nil {",
			pkg:  targetDir,
			run:  "TestIndexWaitsForLostArtifacts",
		},
		{
			name: "a status that was lost in a crash is not stored before the next push",
			file: targetDir + "/registry.go",
			old:  "e.restored = true",
			new:  "e.restored = false",
			pkg:  targetDir,
			run:  "TestUnbindingAfterRepeatedCrashes",
		},
		{
			name: "the index of another Target is adopted",
			file: targetDir + "/registry.go",
			old:  "if record.Target != objects.Ref(t).String() {",
			new:  `if record.Target == "" {`,
			pkg:  targetDir,
			run:  "TestChangedTagIsRestored",
		},
		{
			name: "a re-created Target uninstalls Releases that are not restored yet",
			file: "internal/catalog/rollout/collect.go",
			old:  "c.Now.Before(restored.Add(c.PruneDelay))",
			new:  "c.Now.Before(restored.Time)",
			pkg:  targetDir,
			run:  "TestRecreatedTargetWaitsForItsReleases",
		},
		{
			name: "the RenderTask of a published artifact is deleted",
			file: targetDir + "/cleanup.go",
			old:  "return artifacts[artifactKey{repository, task.Status.Artifact.Digest}]",
			new:  "return false",
			pkg:  targetDir,
			run:  "TestLifecycle",
		},
		{
			name: "an artifact of an index that the status lacks is deleted",
			file: "internal/controller/catalog/rendertask/delete.go",
			old:  "case err != nil || current == reported.Digest:",
			new:  `case err != nil || current == reported.Digest || reported.Digest != "":`,
			pkg:  targetDir,
			run:  "TestArtifactOfAnUnreportedIndexIsKept",
		},
	}
}
