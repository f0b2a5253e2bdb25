package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/provider-finops/provider-finops/cluster/process"
)

// oldestMajor is the oldest PostgreSQL that the provider supports.
const oldestMajor = 14

const serverProgram = "postgres"

// debianDirs matches Debian's server binary directories, which are not on PATH.
const debianDirs = "/usr/lib/postgresql/*/bin"

var versionText = regexp.MustCompile(`\(PostgreSQL\) (\d+)`)

// Binaries are the server programs of one PostgreSQL installation.
type Binaries struct {
	Dir   string
	Major int
}

// Path returns the path of a program.
func (b Binaries) Path(program string) string { return filepath.Join(b.Dir, program) }

// Find returns the newest installation on PATH or in Debian's directories. If
// there is none, it installs one with apt when running as root, and otherwise
// returns an error.
func Find(ctx context.Context, progress io.Writer) (Binaries, error) {
	found, ok := newest(ctx, candidates())
	if ok {
		return found, nil
	}
	missing := fmt.Errorf("cannot find PostgreSQL %d or newer (initdb, postgres, psql) on the PATH or in %s: install the package \"postgresql\", or set FINOPS_TEST_POSTGRES to an existing server", oldestMajor, debianDirs)
	apt, err := exec.LookPath("apt-get")
	if os.Geteuid() != 0 || err != nil {
		return Binaries{}, missing
	}
	_, _ = fmt.Fprintln(progress, "PostgreSQL is not installed: installing the package \"postgresql\"")
	if err := process.AptInstall(ctx, apt, progress, "postgresql"); err != nil {
		return Binaries{}, errors.Join(missing, err)
	}
	if found, ok = newest(ctx, candidates()); !ok {
		return Binaries{}, missing
	}
	return found, nil
}

func candidates() []string {
	dirs, _ := filepath.Glob(debianDirs) // The pattern is valid.
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		// Resolve symlinks to find the other binaries.
		if initdb, err := filepath.EvalSymlinks(filepath.Join(dir, "initdb")); err == nil {
			dirs = append(dirs, filepath.Dir(initdb))
		}
	}
	return dirs
}

func newest(ctx context.Context, dirs []string) (Binaries, bool) {
	var best Binaries
	for _, dir := range dirs {
		b := Binaries{Dir: dir, Major: major(ctx, dir)}
		if b.Major >= oldestMajor && b.Major > best.Major {
			best = b
		}
	}
	return best, best.Major > 0
}

// major returns the major version in dir, or 0 if the installation is incomplete.
func major(ctx context.Context, dir string) int {
	for _, program := range []string{"initdb", "psql"} {
		if _, err := os.Stat(filepath.Join(dir, program)); err != nil {
			return 0
		}
	}
	out, err := exec.CommandContext(ctx, filepath.Join(dir, serverProgram), "--version").Output()
	if err != nil {
		return 0
	}
	match := versionText.FindSubmatch(out)
	if match == nil {
		return 0
	}
	n, _ := strconv.Atoi(string(match[1])) // The pattern admits digits only.
	return n
}
