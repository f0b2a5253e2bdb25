package main

// discoveryMutants returns deliberate bugs in the controller that copies component
// versions from an OCI registry into the catalog.
func discoveryMutants() []mutant {
	const dir = "internal/controller/catalog/registry"
	return []mutant{
		{
			name: "a scan with a failed write removes versions",
			file: dir + "/removal.go",
			old:  "record.Removed() && w.result.Complete",
			new:  "record.Removed()",
			pkg:  dir,
			run:  "TestFailedWriteIsRepeated",
		},
		{
			name: "a notification with a wrong token is accepted",
			file: dir + "/receiver.go",
			old:  "[]byte(token)) == 1",
			new:  "[]byte(token)) >= 0",
			pkg:  dir,
			run:  "TestReceiverResponses",
		},
	}
}
