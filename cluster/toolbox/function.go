package toolbox

import (
	"context"
	"io"
)

var function = set{
	name:     "function",
	module:   "cluster/function",
	contents: "the composition function; this takes a few seconds after each change",
	programs: []string{"."},
	flags:    buildFlags("-s -w"),
}

// Function builds cluster/function, which replaces the upstream Crossplane composition
// functions in tests. It returns the directory of the binary, named "function".
func Function(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	return function.cached(ctx, root, progress)
}
