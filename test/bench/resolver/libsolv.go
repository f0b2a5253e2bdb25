package resolver

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/provider-finops/provider-finops/internal/testkit/catalogtest"
	"github.com/provider-finops/provider-finops/test/bench"
)

func installLibsolv(ctx context.Context, env *bench.Env) (catalogtest.Libsolv, error) {
	cmd := exec.CommandContext(ctx, "go", "run", "-C", "cluster", "./cmd/harness", "tool", "testsolv")
	cmd.Stderr = env.Progress
	out, err := cmd.Output()
	if err != nil {
		return catalogtest.Libsolv{}, fmt.Errorf("cannot install testsolv: %w", err)
	}
	dir, err := os.MkdirTemp("", "bench-libsolv-")
	if err != nil {
		return catalogtest.Libsolv{}, err
	}
	env.Cleanup(func() { _ = os.RemoveAll(dir) })
	return catalogtest.Libsolv{Program: filepath.Join(strings.TrimSpace(string(out)), "testsolv"), Dir: dir}, nil
}

// load compares the CPU time to index and resolve 500 components with that of libsolv,
// an independent dependency solver.
func load(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
	libsolv, err := installLibsolv(ctx, env)
	if err != nil {
		return bench.Measurement{}, err
	}
	f := newFixture(env)
	solvable, cpu, err := libsolv.Solve(ctx, f.versions)
	if err != nil {
		return bench.Measurement{}, err
	}
	if !solvable {
		return bench.Measurement{}, errors.New("libsolv finds no solution for the catalog")
	}
	m, err := f.measure(func() {
		f.index()
		f.resolve()
	})
	m.Baseline = cpu.Seconds() * 1000
	return m, err
}
