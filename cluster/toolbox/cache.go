package toolbox

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/provider-finops/provider-finops/cluster/internal/filelock"
)

// cacheEntry returns the named directory of the cache, calling fill if it is
// missing. fill runs under a lock, in a directory that is renamed on success:
// concurrent callers do the work once and never see a partial entry.
func cacheEntry(ctx context.Context, name string, progress io.Writer, fill func(dir string) error) (Toolbox, error) {
	cache, err := cacheDir()
	if err != nil {
		return Toolbox{}, err
	}
	box := Toolbox{Dir: filepath.Join(cache, name)}
	if exists(box.Dir) {
		return box, nil
	}
	unlock, err := filelock.Lock(ctx, box.Dir+".lock", progress)
	if err != nil {
		return Toolbox{}, err
	}
	defer unlock()
	if exists(box.Dir) {
		return box, nil // The previous lock holder filled it.
	}
	tmp, err := os.MkdirTemp(cache, ".building-")
	if err != nil {
		return Toolbox{}, fmt.Errorf("cannot create a build directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(tmp) }()
	if err := fill(tmp); err != nil {
		return Toolbox{}, err
	}
	if err := os.Chmod(tmp, 0o755); err != nil {
		return Toolbox{}, fmt.Errorf("cannot make the build directory readable: %w", err)
	}
	if err := os.Rename(tmp, box.Dir); err != nil {
		return Toolbox{}, fmt.Errorf("cannot move the build into the cache: %w", err)
	}
	return box, nil
}

func cacheDir() (string, error) {
	base := os.Getenv("XDG_CACHE_HOME")
	if base == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			return "", fmt.Errorf("cannot find a cache directory, set XDG_CACHE_HOME: %w", err)
		}
		base = filepath.Join(home, ".cache")
	}
	dir := filepath.Join(base, "provider-finops")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("cannot create the cache directory: %w", err)
	}
	return dir, nil
}
