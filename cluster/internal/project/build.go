package project

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/internal/filelock"
	"github.com/provider-finops/provider-finops/cluster/process"
)

// Build compiles programs of the checkout at root for this machine; see BuildFor.
func Build(ctx context.Context, root, dir string, progress io.Writer, names ...string) error {
	return BuildFor(ctx, root, dir, runtime.GOARCH, progress, names...)
}

// BuildFor compiles programs for Linux like "make build": static, stripped and stamped
// with the commit, if there is one. Tests and images share the output, so an unchanged
// program is linked once. Later builds do not change the files in dir.
func BuildFor(ctx context.Context, root, dir, architecture string, progress io.Writer, names ...string) error {
	_, _ = fmt.Fprintln(progress, "building", strings.Join(names, " and "))
	shared := filepath.Join(root, "_output", "programs", architecture)
	if err := os.MkdirAll(shared, 0o755); err != nil {
		return fmt.Errorf("cannot create a directory for the programs: %w", err)
	}
	unlock, err := filelock.Lock(ctx, shared+".lock", progress)
	if err != nil {
		return err
	}
	defer unlock()
	cmd := process.Command(ctx, "go", "build", "-trimpath", "-buildvcs="+buildVCS(ctx, root), "-ldflags=-s -w", "-o", shared+"/")
	for _, name := range names {
		cmd.Args = append(cmd.Args, "./cmd/"+name)
	}
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "GOWORK=off", "PWD="+root, "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+architecture)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("cannot build %s: %w\n%s", strings.Join(names, " and "), err, out)
	}
	for _, name := range names {
		if err := place(filepath.Join(shared, name), filepath.Join(dir, name)); err != nil {
			return fmt.Errorf("cannot put %s into %q: %w", name, dir, err)
		}
	}
	return nil
}

// place makes a program available at path: as a hard link or, on another file system,
// as a copy.
func place(program, path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if os.Link(program, path) == nil {
		return nil
	}
	content, err := os.ReadFile(program)
	if err != nil {
		return err
	}
	return os.WriteFile(path, content, 0o755)
}

// buildVCS returns the value for -buildvcs. Stamping fails if there is no commit.
func buildVCS(ctx context.Context, root string) string {
	cmd := process.Command(ctx, "git", "rev-parse", "--verify", "--quiet", "HEAD")
	cmd.Dir = root
	if cmd.Run() != nil {
		return "false"
	}
	return "true"
}
