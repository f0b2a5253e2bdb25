package catalogtest

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/catalog/snapshot"
)

// Libsolv runs libsolv's testsolv, an independent dependency solver.
type Libsolv struct {
	Program string
	Dir     string // For the input file.
}

// Solve reports whether the root of a catalog from [Large] or [Random] can be
// installed, and how much CPU time testsolv used.
func (l Libsolv) Solve(ctx context.Context, versions []snapshot.ComponentVersion) (bool, time.Duration, error) {
	path := filepath.Join(l.Dir, "catalog.t")
	if err := os.WriteFile(path, testcase(versions), 0o600); err != nil {
		return false, 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, l.Program, path)
	out, err := cmd.CombinedOutput()
	if err != nil {
		return false, 0, fmt.Errorf("testsolv failed: %w\n%s", err, out)
	}
	// testsolv also exits with 0 if there is no solution.
	unsolvable := bytes.Contains(out, []byte("Found 1 problems"))
	if !unsolvable && !bytes.Contains(out, []byte(versions[0].Ref.Name)) {
		return false, 0, fmt.Errorf("testsolv printed neither a problem nor the root:\n%s", out)
	}
	return !unsolvable, cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), nil
}

// testcase passes on the bounds of each range, so that libsolv evaluates them itself.
func testcase(versions []snapshot.ComponentVersion) []byte {
	out := []byte("repo system 0 empty\nrepo available 0 testtags <inline>\n")
	for _, v := range versions {
		out = fmt.Appendf(out, "#>=Pkg: %s %s 1 noarch\n", v.Component, v.Tag)
		for _, d := range v.Dependencies {
			low, high, _ := strings.Cut(strings.TrimPrefix(d.Requirement, ">="), " <")
			out = fmt.Appendf(out, "#>=Req: %s >= %s + %s < %s\n", d.Component, low, d.Component, high)
		}
	}
	return fmt.Appendf(out, "system x86_64 rpm system\njob install name %s = %s\n", versions[0].Component, versions[0].Tag)
}
