package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/provider-finops/provider-finops/cluster/controlplane"
	"github.com/provider-finops/provider-finops/cluster/installation"
	"github.com/provider-finops/provider-finops/cluster/internal/project"
	"github.com/provider-finops/provider-finops/cluster/internal/rbacaudit"
	"github.com/provider-finops/provider-finops/cluster/registry"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// A sharedCatalog is the cluster of all catalog-only test cases with the same flags.
// They can share it because the catalog has no simulated clock and no cluster-scoped
// kinds. It runs from the start of the first case to the end of the last.
type sharedCatalog struct {
	dir string

	mu      sync.Mutex
	pending int // Test cases that have not finished.
	cluster *installation.Catalog
	err     error // Why the cluster did not start.

	ended context.Context //nolint:containedctx // Cancelled, with the cause, when a process of the cluster exits.
}

func catalogKey(fix fixture) string { return fmt.Sprintf("%q", fix.CatalogFlags) }

// prepareCatalogs installs the programs of the test cases that use the catalog, and
// assigns the catalog-only cases to shared clusters.
func (r *run) prepareCatalogs(ctx context.Context, fixtures []fixture) error {
	if !slices.ContainsFunc(fixtures, func(fix fixture) bool { return fix.Catalog != "" }) {
		return nil
	}
	r.catalogs = map[string]*sharedCatalog{}
	for _, fix := range fixtures {
		if fix.Catalog != catalogOnly {
			continue
		}
		key := catalogKey(fix)
		if r.catalogs[key] == nil {
			r.catalogs[key] = &sharedCatalog{dir: filepath.Join(r.dir, fmt.Sprintf("shared%d", len(r.catalogs)+1))}
		}
		r.catalogs[key].pending++
	}
	if _, err := registry.Install(ctx, r.Out); err != nil {
		return err
	}
	return project.Project{Root: r.Root, Provider: r.Provider}.LinkCatalogCLI(ctx, r.dir, r.Out)
}

// runOnSharedCatalog runs a catalog-only test case, with a registry of its own. It
// also fails if the catalog exits or RBAC has denied one of its requests.
func (r *run) runOnSharedCatalog(ctx context.Context, s testCase, fix fixture, dir string, out io.Writer) error {
	shared := r.catalogs[catalogKey(fix)]
	defer shared.release()
	cluster, err := shared.acquire(ctx, installation.CatalogOptions{
		Root: r.Root, Dir: shared.dir, Binary: r.binary, Flags: fix.CatalogFlags, Programs: toolbox.Kuttl, Progress: out,
	})
	if err != nil {
		return err
	}
	if err := os.Symlink(filepath.Join(shared.dir, "catalog.log"), filepath.Join(dir, "catalog.log")); err != nil {
		return fmt.Errorf("cannot link the catalog's log: %w", err)
	}
	own, err := registry.Start(ctx, registry.Options{Logs: dir, Progress: out})
	if err != nil {
		return err
	}
	defer own.Stop()

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(shared.ended, cancel)()
	runErr := r.kuttl(ctx, s, dir, out, cluster.Testbed.Tools, append(cluster.Environment(), registry.Variable+"="+own.Address))
	record, err := rbacaudit.Read(filepath.Join(shared.dir, controlplane.AuditLog))
	return errors.Join(context.Cause(shared.ended), runErr, err, deniedRequests(record))
}

// acquire returns the cluster, which the first call starts.
func (c *sharedCatalog) acquire(ctx context.Context, o installation.CatalogOptions) (*installation.Catalog, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cluster != nil || c.err != nil {
		return c.cluster, c.err
	}
	if c.err = os.Mkdir(c.dir, 0o755); c.err == nil {
		c.cluster, c.err = installation.StartCatalog(ctx, o)
	}
	if cluster := c.cluster; cluster != nil {
		ended, end := context.WithCancelCause(ctx)
		c.ended = ended
		go func() { end(cluster.Wait(ctx)) }()
	}
	return c.cluster, c.err
}

// release stops the cluster after its last test case.
func (c *sharedCatalog) release() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pending--
	if c.pending == 0 {
		c.stop()
	}
}

func (c *sharedCatalog) stop() {
	if c.cluster != nil {
		c.cluster.Stop()
		c.cluster = nil
	}
}
