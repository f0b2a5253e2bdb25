// Package project locates the manifests, tool sources and programs that the
// harness works with.
//
// In a checkout of the repository, they are read and built in place. Elsewhere,
// the harness uses installed programs, and unpacks embedded files into the cache
// with the layout of a checkout.
package project

import (
	"context"
	"os"

	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// A Project is a checkout, or its substitute for an installed harness.
type Project struct {
	Root     string // Has the layout of the repository.
	WorkDir  string // Parent of _output, which holds logs and reports.
	Provider string // Path of provider-finops; empty if it is built from Root.
}

// Open returns the project for the current directory. provider, if set, is the
// binary to test. Otherwise it is built in a checkout and looked up elsewhere.
func Open(ctx context.Context, provider string) (p Project, err error) {
	if p.WorkDir, err = WorkDir(); err != nil {
		return p, err
	}
	root, inCheckout := checkout()
	if provider != "" || !inCheckout {
		if p.Provider, err = findProvider(provider); err != nil {
			return p, err
		}
	}
	p.Root = root
	if !inCheckout {
		p.Root, err = unpackWithManifests(ctx, p.Provider)
	}
	return p, err
}

// Installed reports whether the harness runs outside a checkout.
func (p Project) Installed() bool { return p.Root != p.WorkDir }

// WorkDir returns the root of the checkout, or the current directory outside one.
func WorkDir() (string, error) {
	if root, ok := checkout(); ok {
		return root, nil
	}
	return os.Getwd()
}

// ToolsRoot returns a root for package toolbox. Unlike Open, it needs no provider.
func ToolsRoot(ctx context.Context) (string, error) {
	if root, ok := checkout(); ok {
		return root, nil
	}
	return unpack(ctx)
}

func checkout() (root string, ok bool) {
	root, err := toolbox.ProjectRoot(".")
	return root, err == nil
}
