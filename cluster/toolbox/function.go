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

// Function returns the directory of the stand-in composition function, "function".
func Function(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	return function.cached(ctx, root, progress)
}
