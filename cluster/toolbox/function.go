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

var autoReady = set{
	name:     "function-auto-ready",
	module:   "cluster/tools/function-auto-ready",
	contents: "function-auto-ready; this happens once",
	programs: []string{"github.com/crossplane/function-auto-ready"},
	flags:    buildFlags("-s -w"),
}

// Function builds cluster/function, the stand-in for two composition functions, and
// returns the directory of its binary, named "function". It also builds AutoReady, which
// a test cluster starts with it, possibly without network access.
func Function(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	if _, err := AutoReady(ctx, root, progress); err != nil {
		return Toolbox{}, err
	}
	return function.cached(ctx, root, progress)
}

// AutoReady returns the directory of the upstream binary "function-auto-ready".
func AutoReady(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	return autoReady.cached(ctx, root, progress)
}
