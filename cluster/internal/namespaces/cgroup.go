package namespaces

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/provider-finops/provider-finops/cluster/process"
)

const (
	groupRoot    = "/sys/fs/cgroup"
	groupPrefix  = "finops-"
	removeWithin = time.Minute // Killed processes take a moment to exit.
)

// A group is the name of the cgroup that Run creates in every hierarchy for a test
// node's pods: finops-<owner>.<sequence number>. The owner identifies the process
// that called Run, so that Clean can recognize leftovers.
type group string

// runs numbers the calls to Run.
var runs atomic.Int64

// Owner returns the process.Owner string of the host process that called Run.
func Owner() string { return group(os.Getenv(groupVariable)).owner() }

func (g group) owner() string {
	owner, _, _ := strings.Cut(strings.TrimPrefix(string(g), groupPrefix), ".")
	return owner
}

// Group returns this run's cgroup path relative to each hierarchy, for use as the
// kubelet's cgroupRoot.
func Group() string { return "/" + os.Getenv(groupVariable) }

// newGroup creates a cgroup in every hierarchy.
func newGroup() (group, error) {
	owner, err := process.Self()
	if err != nil {
		return "", err
	}
	g := group(fmt.Sprintf("%s%s.%d", groupPrefix, owner, runs.Add(1)))
	for _, hierarchy := range hierarchies() {
		dir := filepath.Join(hierarchy, string(g))
		delegateControllers(hierarchy)
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return "", fmt.Errorf("cannot create a cgroup: %w", err)
		}
		if err := inheritCPUs(hierarchy, dir); err != nil {
			return "", err
		}
	}
	return g, nil
}

// delegateControllers enables all cgroup v2 controllers for child groups, since
// systemd enables only those it uses. The kubelet reports any that are missing.
func delegateControllers(hierarchy string) {
	has, err := os.ReadFile(filepath.Join(hierarchy, "cgroup.controllers"))
	if err != nil {
		return // Not needed with cgroup v1.
	}
	for controller := range strings.FieldsSeq(string(has)) {
		_ = os.WriteFile(filepath.Join(hierarchy, "cgroup.subtree_control"), []byte("+"+controller), 0o600)
	}
}

// inheritCPUs copies the parent's cpuset. A new v1 cpuset is empty and accepts no processes.
func inheritCPUs(parent, dir string) error {
	for _, name := range []string{"cpuset.cpus", "cpuset.mems"} {
		own := filepath.Join(dir, name)
		text, err := os.ReadFile(own)
		if errors.Is(err, os.ErrNotExist) || len(strings.TrimSpace(string(text))) > 0 {
			continue
		}
		if _, err := os.Stat(filepath.Join(dir, "cgroup.controllers")); err == nil {
			continue // In cgroup v2, empty means inherited.
		}
		text, err = os.ReadFile(filepath.Join(parent, name))
		if err != nil {
			return fmt.Errorf("cannot initialize the cpuset: %w", err)
		}
		if err := os.WriteFile(own, text, 0o600); err != nil {
			return fmt.Errorf("cannot initialize the cpuset: %w", err)
		}
	}
	return nil
}

// hierarchies returns the cgroup mounts: one for v2, or one per controller for v1.
func hierarchies() []string {
	if _, err := os.Stat(filepath.Join(groupRoot, "cgroup.controllers")); err == nil {
		return []string{groupRoot}
	}
	var found []string
	entries, _ := os.ReadDir(groupRoot) // An error means that there are no hierarchies.
	for _, entry := range entries {
		dir := filepath.Join(groupRoot, entry.Name())
		if _, err := os.Stat(filepath.Join(dir, "cgroup.procs")); err == nil && entry.IsDir() {
			found = append(found, dir)
		}
	}
	return found
}

// remove deletes the cgroups recursively, waiting until they are empty.
func (g group) remove(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), removeWithin)
	defer cancel()
	return process.WaitFor(ctx, "cgroups "+string(g)+" to be empty", func(context.Context) error {
		var failed error
		for _, hierarchy := range hierarchies() {
			failed = errors.Join(failed, removeTree(filepath.Join(hierarchy, string(g))))
		}
		return failed
	})
}

// removeTree removes directories depth-first. Unlike os.RemoveAll, it skips files,
// which cannot be unlinked in a cgroup.
func removeTree(dir string) error {
	var dirs []string
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, os.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		if entry.IsDir() {
			dirs = append(dirs, path)
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, dir := range slices.Backward(dirs) {
		if err := os.Remove(dir); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return nil
}

// Clean removes the cgroups of runs whose owner has exited.
func Clean(ctx context.Context) error {
	for _, hierarchy := range hierarchies() {
		left, _ := filepath.Glob(filepath.Join(hierarchy, groupPrefix+"*-*")) // The pattern is valid.
		for _, dir := range left {
			if g := group(filepath.Base(dir)); !g.owned() {
				if err := g.remove(ctx); err != nil {
					return fmt.Errorf("cannot remove the cgroups of an earlier run: %w", err)
				}
			}
		}
	}
	return nil
}

// owned reports whether the owner is alive. Unrecognized names count as owned, so
// they are never removed.
func (g group) owned() bool {
	owner, err := process.ParseOwner(g.owner())
	return err != nil || owner.Alive()
}

// EmptyGroup removes the children of this run's cgroups, waiting until they are empty.
func EmptyGroup(ctx context.Context) error {
	g := group(os.Getenv(groupVariable))
	return process.WaitFor(ctx, "the cgroups below "+string(g)+" to be empty", func(context.Context) error {
		var failed error
		for _, hierarchy := range hierarchies() {
			below, err := filepath.Glob(filepath.Join(hierarchy, string(g), "*", "cgroup.procs"))
			failed = errors.Join(failed, err)
			for _, file := range below {
				failed = errors.Join(failed, removeTree(filepath.Dir(file)))
			}
		}
		return failed
	})
}
