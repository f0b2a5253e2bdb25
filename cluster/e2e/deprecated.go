package e2e

import (
	"context"
	"io"
)

// Places is an alias of Environments.
//
// Deprecated: Use Environments.
var Places = Environments

// Tell calls RunCase.
//
// Deprecated: Use RunCase.
func Tell(ctx context.Context, root, dir, binary, name string, out io.Writer) error {
	return RunCase(ctx, root, dir, binary, name, out)
}

// TellOnNode calls RunCaseOnNode.
//
// Deprecated: Use RunCaseOnNode.
func TellOnNode(ctx context.Context, o Options, dir, binary string) error {
	return RunCaseOnNode(ctx, o, dir, binary)
}
