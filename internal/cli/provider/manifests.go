package provider

import (
	"context"
	"fmt"
	"io"
	"os"

	providerfinops "github.com/provider-finops/provider-finops"
)

const manifestsUsage = `provider-finops manifests DIRECTORY

Writes this version's CRDs, examples and installation tests to DIRECTORY. The test
harness uses them outside the repository. Existing files are never overwritten.

`

func writeManifests(_ context.Context, args []string, _ func(string) string, stdout, stderr io.Writer) int {
	set := commandFlags("manifests", manifestsUsage)
	if code, done := parseCommand(set, args, 1, 1, stdout, stderr); done {
		return code
	}
	if err := os.CopyFS(set.Arg(0), providerfinops.Manifests); err != nil {
		return exitFailure(stderr, fmt.Errorf("cannot write the manifests; use a new or empty directory: %w", err))
	}
	return 0
}
