package toolbox

import (
	"context"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// addons are the programs that Open builds on demand, by name.
var addons = map[string]set{
	kuttl: {
		name:     "kuttl",
		module:   modulePath,
		contents: "kuttl; this happens once",
		programs: []string{"github.com/kudobuilder/kuttl/cmd/kubectl-kuttl"},
		flags:    buildFlags("-s -w"),
	},
	kwok: {
		name:     kwok,
		module:   modulePath,
		contents: "kwok; this happens once",
		programs: []string{"sigs.k8s.io/kwok/cmd/kwok"},
		flags:    buildFlags("-s -w"),
	},
}

func isAddon(program string) bool {
	_, ok := addons[program]
	return ok
}

// withAddons returns a directory of links to t's programs and the named addons.
// Callers put one directory on PATH, and t's may belong to the user.
func (t Toolbox) withAddons(ctx context.Context, root string, progress io.Writer, names []string) (Toolbox, error) {
	base, err := filepath.Abs(t.Dir)
	if err != nil {
		return Toolbox{}, fmt.Errorf("cannot resolve %q: %w", t.Dir, err)
	}
	entries, err := os.ReadDir(base)
	if err != nil {
		return Toolbox{}, fmt.Errorf("cannot list the cluster's programs: %w", err)
	}
	targets := map[string]string{}
	for _, entry := range entries {
		targets[entry.Name()] = filepath.Join(base, entry.Name())
	}
	for _, name := range names {
		addon, err := addons[name].cached(ctx, root, progress)
		if err != nil {
			return Toolbox{}, err
		}
		targets[name] = addon.Path(name)
	}
	return cacheEntry(ctx, "assets-"+digest(slices.Sorted(maps.Values(targets))), progress, func(dir string) error {
		for name, target := range targets {
			if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
				return fmt.Errorf("cannot link %q: %w", name, err)
			}
		}
		return nil
	})
}
