// Package isolation re-executes the harness in a new network namespace, where
// fixed addresses and ports are free and there is no egress. The host's network is
// never modified. Use WithForwardedPorts to reach servers from the host.
package isolation

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"syscall"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// insideVariable is set in the child's environment.
const insideVariable = "FINOPS_TEST_ISOLATED"

// Inside reports whether this process runs in a namespace created by Command.
func Inside() bool { return os.Getenv(insideVariable) != "" }

// Command returns a command that runs the current executable in a new network
// namespace. It needs root or unprivileged user namespaces.
func Command(ctx context.Context, args ...string) (*exec.Cmd, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("cannot find the harness executable: %w", err)
	}
	cmd := process.Command(ctx, program, args...)
	cmd.Env = append(os.Environ(), insideVariable+"=yes")
	return cmd, isolate(cmd.SysProcAttr)
}

// Explain adds a remedy to errors that indicate that namespaces are not permitted.
func Explain(err error) error {
	if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.ENOSPC) {
		return fmt.Errorf("cannot create a network namespace; run as root or enable user namespaces: %w", err)
	}
	return err
}

// Open brings up the loopback interface and assigns it a CIDR such as
// 10.96.0.1/24. It fails outside the namespace.
func Open(address string) error {
	if !Inside() {
		return errors.New("cannot configure the network outside an isolated namespace")
	}
	ip, network, err := net.ParseCIDR(address)
	if err != nil {
		return fmt.Errorf("cannot parse the address: %w", err)
	}
	if err := bringUp(); err != nil {
		return err
	}
	return addAddress(ip, network.Mask)
}
