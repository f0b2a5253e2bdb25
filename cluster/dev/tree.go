package dev

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// watched lists the provider's inputs, relative to the repository root.
var watched = []string{"apis", "cmd/provider-finops", "internal", "migrations", "package", "cluster/install", "go.mod", "go.sum"}

// A tree is the state of the watched files.
type tree map[string]stamp

type stamp struct {
	size     int64
	modified time.Time
}

// scan returns the size and modification time of the relevant watched files.
func scan(root string) (tree, error) {
	t := tree{}
	for _, top := range watched {
		err := filepath.WalkDir(filepath.Join(root, top), func(path string, entry fs.DirEntry, err error) error {
			if errors.Is(err, os.ErrNotExist) {
				return nil // Editors create and remove temporary files.
			}
			if err != nil {
				return err
			}
			if entry.IsDir() {
				return nil
			}
			name, err := filepath.Rel(root, path)
			if err != nil {
				return err
			}
			if !affectsProvider(name) {
				return nil
			}
			info, err := entry.Info()
			if errors.Is(err, os.ErrNotExist) {
				return nil
			}
			if err != nil {
				return err
			}
			t[name] = stamp{info.Size(), info.ModTime()}
			return nil
		})
		if err != nil {
			return nil, fmt.Errorf("cannot scan for changes: %w", err)
		}
	}
	return t, nil
}

// affectsProvider reports whether a file is a build input or a manifest.
func affectsProvider(name string) bool {
	if strings.HasPrefix(filepath.Base(name), ".") || strings.Contains(name, "/testdata/") || strings.HasSuffix(name, "_test.go") {
		return false
	}
	return slices.Contains([]string{".go", ".sql", ".yaml", ".mod", ".sum"}, filepath.Ext(name))
}

// changed returns the sorted names of modified, added and removed files.
func (t tree) changed(now tree) []string {
	var names []string
	for name, stamp := range now {
		if before, ok := t[name]; !ok || before.size != stamp.size || !before.modified.Equal(stamp.modified) {
			names = append(names, name)
		}
	}
	for name := range t {
		if _, ok := now[name]; !ok {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// work is the set of actions that a change requires.
type work struct{ manifests, webhooks, program bool }

// workFor maps changed files to actions.
func workFor(names []string) work {
	var w work
	for _, name := range names {
		switch {
		case strings.HasPrefix(name, "package/webhookconfigurations/"):
			w.webhooks = true
		case strings.HasPrefix(name, "package/"), strings.HasPrefix(name, "cluster/install/"):
			w.manifests = true
		default:
			w.program = true
		}
	}
	return w
}
