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

// modulePath is the first tool module's folder, from the project's root.
const modulePath = "cluster/tools"

// A set is what is built from one tool module into one folder of the cache.
type set struct {
	name     string // The folder's, before its key.
	module   string // Folder, from the project's root.
	contents string // As people call it, with how long it takes.
	programs []string
	flags    []string

	// links are further names of the first program.
	links []string

	// files are copied out of a module that the programs come from: its path,
	// and from there each folder with the name it gets.
	filesOf string
	files   map[string]string
}

// buildFlags returns the product's compiler flags with the given linker flags.
// Any other compiler flag would compile the shared dependencies again.
func buildFlags(linker string) []string {
	return []string{"-trimpath", "-buildvcs=false", "-ldflags=" + linker}
}

// reportInterval is how often a running build says that it runs.
const reportInterval = 10 * time.Second

// cached returns the folder for this state of the tool module, building it
// under a lock, so that two harnesses do the work once.
func (s set) cached(ctx context.Context, root string, progress io.Writer) (Toolbox, error) {
	module := filepath.Join(root, s.module)
	version, err := goVersion(ctx, module)
	if err != nil {
		return Toolbox{}, err
	}
	key, err := cacheKey(module, version, s.flags)
	if err != nil {
		return Toolbox{}, err
	}
	return cacheEntry(ctx, s.name+"-"+key, progress, func(dir string) error { return s.build(ctx, module, dir, progress) })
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
	if err := s.copyFiles(ctx, module, dir); err != nil {
		return err
	}
	_, _ = fmt.Fprintf(progress, "built %s in %s\n", s.name, time.Since(began).Round(time.Second))
	return nil
}

// copyFiles takes what the programs need from where they come from, so that
// they work when the module cache is gone.
func (s set) copyFiles(ctx context.Context, module, dir string) error {
	if s.filesOf == "" {
		return nil
	}
	out, err := goCommand(ctx, module, "list", "-m", "-f", "{{.Dir}}", s.filesOf).Output()
	if err != nil {
		return fmt.Errorf("cannot find module %q: %w", s.filesOf, err)
	}
	for from, to := range s.files {
		if err := os.CopyFS(filepath.Join(dir, to), os.DirFS(filepath.Join(strings.TrimSpace(string(out)), from))); err != nil {
			return fmt.Errorf("cannot copy %q of module %q: %w", from, s.filesOf, err)
		}
	}
	return nil
}

// runReporting runs go build -v, which names each package it compiles, and
// says now and then how far it is.
func runReporting(cmd *exec.Cmd, began time.Time, progress io.Writer) error {
	stderr, err := cmd.StderrPipe()
	if err != nil {
		return fmt.Errorf("cannot follow the build: %w", err)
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

// scanBuildOutput counts the packages and keeps what else the build says.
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
		return "", fmt.Errorf("cannot ask go for its version, is it on the PATH? %w", err)
	}
	return strings.TrimSpace(string(out)), nil
}

// goCommand runs go in the tool module, whatever workspace or flags are set
// around it, and takes it down with the harness.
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
