package crossplane

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// firstBinaryPort is the first port for composition functions that the user
// supplies as local binaries. The harness's built-in functions use lower ports.
const firstBinaryPort = 9510

// binaryAddresses assigns a listen address to each of o.FunctionBinaries.
func (o Options) binaryAddresses() map[string]string {
	addresses := map[string]string{}
	for i, name := range slices.Sorted(maps.Keys(o.FunctionBinaries)) {
		addresses[name] = net.JoinHostPort("127.0.0.1", strconv.Itoa(firstBinaryPort+i))
	}
	return addresses
}

// installBinaries installs a Function for each of the user's binaries, starts the
// binary and waits until it listens. No registry is reachable, so each Function
// uses the package file placeholder, which has only metadata.
func (f *Functions) installBinaries(ctx context.Context, placeholder string) error {
	const version = "v0.0.0"
	ctx, cancel := context.WithTimeout(ctx, installTimeout)
	defer cancel()
	for name, address := range f.crossplane.options.binaryAddresses() {
		if err := f.crossplane.Push(ctx, placeholder, name, version); err != nil {
			return err
		}
		if err := f.crossplane.Install(ctx, "Function", name, version); err != nil {
			return err
		}
		if !f.waitInstalled(ctx, name) {
			return fmt.Errorf("cannot install function %q: %w", name, context.Cause(ctx))
		}
		if err := f.Switch(name, true); err != nil {
			return err
		}
		err := process.WaitFor(ctx, name+" to listen on its --address", func(context.Context) error {
			connection, err := net.Dial("tcp", address)
			if err != nil {
				return err
			}
			return connection.Close()
		}, f.running[name])
		if err != nil {
			return err
		}
	}
	return nil
}
