package toolbox

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// modulePath is the main tool module, relative to the repository root.
const modulePath = "cluster/tools"

// A set describes the programs built from one tool module into one cache entry.
type set struct {
	name     string // Prefix of the cache entry's name.
	module   string // Relative to the repository root.
	contents string // Description and expected build time, for progress output.
	programs []string
	flags    []string

	// links are symlinks to create to the first program.
	links []string

	// files maps directories of the modules filesOf to their names in the cache entry.
	filesOf []string
	files   map[string]string
}

// buildFlags returns the provider's compiler flags with the given linker flags.
// Any other compiler flag would compile the shared dependencies again.
func buildFlags(linker string) []string {
	return []string{"-trimpath", "-buildvcs=false", "-ldflags=" + linker}
}

// reportInterval is the time between progress messages.
const reportInterval = 10 * time.Second

// cached returns the cache entry for the module's current content, building it if needed.
func (s set) cached(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	name, err := s.entryName(ctx, root)
	if err != nil {
		return Toolbox{}, err
	}
	return cacheEntry(ctx, name, progress, func(dir string) error { return s.build(ctx, filepath.Join(root, s.module), dir, progress) })
}

// entryName returns the name of the set's cache entry.
func (s set) entryName(ctx context.Context, root string) (string, error) {
	module := filepath.Join(root, s.module)
	version, err := goVersion(ctx, module)
	if err != nil {
		return "", err
	}
	key, err := cacheKey(module, version, s.flags)
	if err != nil {
		return "", err
	}
	return s.name + "-" + key, nil
}

// build compiles the set into dir.
func (s set) build(ctx context.Context, module, dir string, progress io.Writer) error {
	_, _ = fmt.Fprintln(progress, "building "+s.contents)
	began := time.Now()
	args := append([]string{"build", "-v", "-o", dir + "/"}, s.flags...)
	cmd := goCommand(ctx, module, append(args, s.programs...)...)
	if err := runReporting(cmd, began, progress); err != nil {
		return err
	}
	for _, link := range s.links {
		if err := os.Symlink(path.Base(s.programs[0]), filepath.Join(dir, link)); err != nil {
			return fmt.Errorf("cannot link %q: %w", link, err)
		}
	}
	for _, dependency := range s.filesOf {
		if err := s.copyFiles(ctx, module, dependency, dir); err != nil {
			return err
		}
	}
	_, _ = fmt.Fprintf(progress, "built %s in %s\n", s.name, time.Since(began).Round(time.Second))
	return nil
}

// copyFiles copies runtime files, so that the entry does not depend on the module cache.
func (s set) copyFiles(ctx context.Context, module, dependency, dir string) error {
	out, err := goCommand(ctx, module, "list", "-m", "-f", "{{.Dir}}", dependency).Output()
	if err != nil {
		return fmt.Errorf("cannot find module %q: %w", dependency, err)
	}
	for from, to := range s.files {
		if err := os.CopyFS(filepath.Join(dir, to), os.DirFS(filepath.Join(strings.TrimSpace(string(out)), from))); err != nil {
			return fmt.Errorf("cannot copy %q of module %q: %w", from, dependency, err)
		}
	}
	return nil
}

// runReporting runs go build -v and periodically reports the number of compiled packages.
func runReporting(cmd *exec.Cmd, began time.Time, progress io.Writer) error {
	stderr, err := cmd.StderrPipe()
	if err != nil {
		return fmt.Errorf("cannot read the build output: %w", err)
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("cannot start %s: %w", cmd, err)
	}
	var compiled atomic.Int64
	stop := make(chan struct{})
	go report(stop, &compiled, began, progress)
	diagnostics := scanBuildOutput(stderr, &compiled)
	close(stop)
	if err := cmd.Wait(); err != nil {
		return fmt.Errorf("cannot build the cluster's programs: %w\n%s", err, strings.Join(diagnostics, "\n"))
	}
	return nil
}

// scanBuildOutput counts package lines and returns all other lines.
func scanBuildOutput(stderr io.Reader, compiled *atomic.Int64) (diagnostics []string) {
	lines := bufio.NewScanner(stderr)
	for lines.Scan() {
		if line := lines.Text(); isPackage(line) {
			compiled.Add(1)
		} else {
			diagnostics = append(diagnostics, line)
		}
	}
	_, _ = io.Copy(io.Discard, stderr) // A line too long to scan must not block the build.
	return diagnostics
}

func isPackage(line string) bool {
	return line != "" && !strings.HasPrefix(line, "#") && !strings.ContainsAny(line, " \t:")
}

func report(stop <-chan struct{}, compiled *atomic.Int64, began time.Time, progress io.Writer) {
	tick := time.NewTicker(reportInterval)
	defer tick.Stop()
	for {
		select {
		case <-stop:
			return
		case <-tick.C:
			_, _ = fmt.Fprintf(progress, "building the cluster's programs: %s, %d packages compiled\n",
				time.Since(began).Round(time.Second), compiled.Load())
		}
	}
}

func goVersion(ctx context.Context, module string) (string, error) {
	out, err := goCommand(ctx, module, "version").Output()
	if err != nil {
		return "", fmt.Errorf("cannot run go version (is go on PATH?): %w", err)
	}
	return strings.TrimSpace(string(out)), nil
}

// goCommand returns a go command for the tool module that ignores the caller's
// GOWORK and GOFLAGS.
func goCommand(ctx context.Context, module string, args ...string) *exec.Cmd {
	cmd := process.Command(ctx, "go", args...)
	cmd.Dir = module
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOFLAGS=", "GOWORK=off", "PWD="+module)
	return cmd
}

func exists(dir string) bool {
	_, err := os.Stat(dir)
	return err == nil
}
