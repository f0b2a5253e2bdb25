package toolbox

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// DebianRoot is the subdirectory of a Toolbox that holds the files of its Debian
// packages, such as etc/ with the stock configuration.
const DebianRoot = ".debian"

// launcher is a script that runs an unpacked program with the unpacked libraries.
const launcher = `#!/bin/sh
root=$(dirname "$(readlink -f "$0")")/` + DebianRoot + `
for lib in "$root"/lib/*-linux-* "$root"/usr/lib/*-linux-*; do
	export LD_LIBRARY_PATH="$lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
done
exec "$root/%s" "$@"
`

// unpackDebian extracts the packages into dir and writes a launcher for each
// program. Installation scripts, which would start services, do not run.
func (p prebuilt) unpackDebian(ctx context.Context, dir string, progress io.Writer) error {
	if _, err := exec.LookPath("apt-get"); err != nil {
		return errors.New("it comes from a Debian package, and apt-get is not on PATH; use Debian or Ubuntu")
	}
	_, _ = fmt.Fprintf(progress, "downloading %s with apt-get\n", strings.Join(p.debian, ", "))
	state := filepath.Join(dir, ".apt")
	root := filepath.Join(dir, DebianRoot)
	archives, err := aptDownload(ctx, state, p.debian)
	if err != nil {
		return err
	}
	for _, archive := range archives {
		if out, err := process.Command(ctx, "dpkg-deb", "--extract", archive, root).CombinedOutput(); err != nil {
			return fmt.Errorf("cannot extract %s: %w\n%s", filepath.Base(archive), err, out)
		}
	}
	for _, program := range p.programs {
		for _, path := range []string{"usr/bin/" + program, "usr/sbin/" + program} {
			if !exists(filepath.Join(root, path)) {
				continue
			}
			if err := os.WriteFile(filepath.Join(dir, program), fmt.Appendf(nil, launcher, path), 0o755); err != nil {
				return fmt.Errorf("cannot write the launcher of %q: %w", program, err)
			}
		}
	}
	return os.RemoveAll(state)
}

// aptDownload returns the archives of packages and of the dependencies that the
// host lacks. apt keeps its index and downloads in state, so it needs no root.
func aptDownload(ctx context.Context, state string, packages []string) ([]string, error) {
	lists := filepath.Join(state, "lists")
	archives := filepath.Join(state, "archives")
	for _, dir := range []string{lists, archives} {
		if err := os.MkdirAll(filepath.Join(dir, "partial"), 0o755); err != nil {
			return nil, fmt.Errorf("cannot create a download directory: %w", err)
		}
	}
	options := []string{
		"-q", "-o", "Dir::State::Lists=" + lists, "-o", "Dir::Cache=" + state, "-o", "Dir::Cache::Archives=" + archives,
		"-o", "Debug::NoLocking=true", "-o", "Acquire::Retries=3",
	}
	download := append([]string{"install", "--yes", "--download-only", "--reinstall", "--no-install-recommends"}, packages...)
	for _, args := range [][]string{{"update"}, download} {
		if out, err := process.Command(ctx, "apt-get", slices.Concat(options, args)...).CombinedOutput(); err != nil {
			return nil, fmt.Errorf("apt-get %s failed: %w\n%s", args[0], err, out)
		}
	}
	return filepath.Glob(filepath.Join(archives, "*.deb"))
}
