package toolbox

import (
	"context"
	"io"
)

var flux = set{
	name:     "flux",
	module:   "cluster/tools/flux",
	contents: "Flux's source and kustomize controllers; this happens once and takes about 6 minutes on 2 cores",
	programs: []string{"github.com/fluxcd/source-controller", "github.com/fluxcd/kustomize-controller"},
	flags:    buildFlags("-s -w"),
	filesOf:  []string{"github.com/fluxcd/source-controller", "github.com/fluxcd/kustomize-controller"},
	files:    map[string]string{"config/crd/bases": "crds"},
}

// Flux returns a directory with source-controller, kustomize-controller and, in the
// subdirectory crds, their CRDs.
func Flux(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	return flux.cached(ctx, root, progress)
}
