// Package realm re-executes a program in new PID, mount, network and IPC namespaces.
//
// Deprecated: The namespaces are internal to the harness. Use "harness node" or
// "harness e2e --on=node".
package realm

import (
	"context"
	"io"

	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/relay"
)

// ErrNotRoot is returned by Run if the caller is not root.
var ErrNotRoot = namespaces.ErrNotRoot

// Begin must be the first call in main of a program that calls Run.
func Begin() { namespaces.Begin() }

// Run re-executes the current program with args in new namespaces and waits for it.
func Run(ctx context.Context, args []string, stdout, stderr io.Writer) error {
	return namespaces.Run(ctx, args, stdout, stderr)
}

// Inside reports whether this process runs in namespaces created by Run.
func Inside() bool { return namespaces.Inside() }

// Expose forwards a loopback port of the host to an address in the namespaces.
func Expose(inside string) (*relay.Relay, error) { return namespaces.Expose(inside) }

// Group returns the cgroup for pods.
func Group() string { return namespaces.Group() }

// EmptyGroup removes the children of Group, waiting until they are empty.
func EmptyGroup(ctx context.Context) error { return namespaces.EmptyGroup(ctx) }

// Owner identifies the process that called Run.
func Owner() string { return namespaces.Owner() }

// Clean removes the cgroups of killed runs.
func Clean(ctx context.Context) error { return namespaces.Clean(ctx) }
