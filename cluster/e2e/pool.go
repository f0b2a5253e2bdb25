package e2e

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	"github.com/provider-finops/provider-finops/cluster/controlplane"
	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// maxUses keeps a control plane's audit log below the size at which it is rotated.
const maxUses = 20

// A pool lends each control plane to one test case at a time and resets it in between.
// Starting an API server and installing the CRDs takes more CPU than most test cases.
type pool struct {
	dir   string // Parent of the log directories.
	tools toolbox.Toolbox

	mu      sync.Mutex
	idle    []*pooled
	pending int // Test cases that have yet to call acquire.
}

// A pooled is a control plane of a pool.
type pooled struct {
	*controlplane.ControlPlane

	logs string
	uses int // Including the current one.
}

// usesPool reports whether a test case on a control plane borrows it from the pool.
func (fix *fixture) usesPool() bool { return !fix.Crossplane && fix.Catalog != catalogOnly }

// acquire returns a reset or new control plane. Pass it to release.
func (p *pool) acquire(ctx context.Context, out io.Writer) (*pooled, error) {
	if plane := p.takeIdle(); plane != nil {
		err := plane.Reset(ctx)
		if err == nil {
			_, _ = fmt.Fprintln(out, "reusing the control plane of an earlier test case")
			plane.uses++
			return plane, nil
		}
		_, _ = fmt.Fprintf(out, "starting a new control plane: %v\n", err)
		plane.Stop()
	}
	logs, err := os.MkdirTemp(p.dir, "controlplane")
	if err != nil {
		return nil, fmt.Errorf("cannot create a directory for the control plane's logs: %w", err)
	}
	c, err := controlplane.Start(ctx, p.tools, logs)
	if err != nil {
		return nil, err
	}
	return &pooled{ControlPlane: c, logs: logs, uses: 1}, nil
}

func (p *pool) takeIdle() *pooled {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pending--
	if len(p.idle) == 0 {
		return nil
	}
	plane := p.idle[0]
	p.idle = p.idle[1:]
	return plane
}

// release keeps the control plane if a later test case can use it. After a failure it
// is stopped, so that its logs end with that test case and the next one starts clean.
func (p *pool) release(plane *pooled, passed bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if passed && plane.uses < maxUses && len(p.idle) < p.pending {
		p.idle = append(p.idle, plane)
		return
	}
	plane.Stop()
}

// stop stops the idle control planes. Call it after the last release.
func (p *pool) stop() {
	for _, plane := range p.idle {
		plane.Stop()
	}
}

// prepare links the control plane's logs into the test case's directory. On first
// use it installs the CRDs and RBAC objects, which later resets keep.
func (p *pooled) prepare(ctx context.Context, inst *installation.Installation, dir string) error {
	logs, err := os.ReadDir(p.logs)
	if err != nil {
		return fmt.Errorf("cannot list the control plane's logs: %w", err)
	}
	for _, log := range logs {
		if err := os.Symlink(filepath.Join("..", filepath.Base(p.logs), log.Name()), filepath.Join(dir, log.Name())); err != nil {
			return fmt.Errorf("cannot link the control plane's log: %w", err)
		}
	}
	if p.uses > 1 {
		return nil
	}
	if err := inst.InstallCRDsAndRBAC(ctx); err != nil {
		return err
	}
	return p.Checkpoint(ctx)
}
