package toolbox

import (
	"context"
	"io"
)

// Subdirectories of the Toolbox that Crossplane returns.
const (
	CrossplaneCRDs  = "crds"  // Crossplane's CRDs.
	CrossplaneChart = "chart" // Crossplane's Helm chart.
)

// Without a stamped version, Crossplane fails every package's version constraint.
const crossplaneVersion = "-s -w -X github.com/crossplane/crossplane-runtime/v2/pkg/version.version="

var crossplaneCore = set{
	name:     "crossplane",
	module:   "cluster/tools/crossplane",
	contents: "Crossplane; this happens once and takes about 4 minutes on 2 cores",
	programs: []string{"github.com/crossplane/crossplane/v2/cmd/crossplane"},
	flags:    buildFlags(crossplaneVersion + "v2.3.4"),
	filesOf:  []string{"github.com/crossplane/crossplane/v2"},
	files:    map[string]string{"cluster/crds": CrossplaneCRDs, "cluster/charts/crossplane": CrossplaneChart},
}

var crossplaneCLI = set{
	name:     "crossplane-cli",
	module:   "cluster/tools/crossplane-cli",
	contents: "the Crossplane CLI; this happens once and takes about 3 minutes on 2 cores",
	programs: []string{"github.com/crossplane/cli/v2/cmd/crossplane"},
	flags:    buildFlags(crossplaneVersion + "v2.5.0"),
}

var pkgtool = set{
	name:     "pkgtool",
	module:   "cluster/crossplane/pkgtool",
	contents: "pkgtool, which makes and serves packages; this happens once and takes about 2 minutes on 2 cores",
	programs: []string{"."},
	flags:    buildFlags("-s -w"),
}

// Crossplane returns the directory of the Crossplane server binary, "crossplane".
func Crossplane(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	return crossplaneCore.cached(ctx, root, progress)
}

// CrossplaneCLI returns the directory of the CLI binary, also named "crossplane".
func CrossplaneCLI(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	return crossplaneCLI.cached(ctx, root, progress)
}

// Pkgtool returns the directory of the pkgtool binary.
func Pkgtool(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	return pkgtool.cached(ctx, root, progress)
}
