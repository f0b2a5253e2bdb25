//go:build !linux

package namespaces

import (
	"os/exec"

	"github.com/provider-finops/provider-finops/cluster/internal/linux"
	"github.com/provider-finops/provider-finops/cluster/relay"
)

// Begin does nothing, because only Linux has namespaces.
func Begin() {}

// Expose returns an error, because only Linux has namespaces.
func Expose(string) (*relay.Relay, error) { return nil, linux.ErrRequired }

func startInit(*exec.Cmd) error { return linux.ErrRequired }
