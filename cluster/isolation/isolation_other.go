//go:build !linux

package isolation

import (
	"net"
	"syscall"

	"github.com/provider-finops/provider-finops/cluster/internal/linux"
)

// Only Linux has network namespaces. These fallbacks let the harness compile elsewhere.

func isolate(*syscall.SysProcAttr) error { return linux.ErrRequired }

func bringUp() error { return linux.ErrRequired }

func addAddress(net.IP, net.IPMask) error { return linux.ErrRequired }
