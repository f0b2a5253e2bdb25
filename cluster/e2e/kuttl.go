package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/provider-finops/provider-finops/cluster/control"
	"github.com/provider-finops/provider-finops/cluster/internal/plugin"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/product"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// serve runs kuttl along with the control server, the HTTP API through which test
// steps set the provider's simulated time and run CostJobs.
func (r *run) serve(ctx context.Context, s testCase, dir string, out io.Writer, p control.Product, tools toolbox.Toolbox, env []string, flags ...string) error {
	server, err := control.ServeContext(ctx, p)
	if err != nil {
		return err
	}
	defer server.Stop()
	return r.kuttl(ctx, s, dir, out, tools, append(env, control.Variable+"="+server.URL), flags...)
}

// stepVariables returns the variables that the steps of every test case get.
func (r *run) stepVariables(s testCase, dir string) []string {
	testDir := s.dir(r.testsDir())
	return []string{
		"HARNESS=" + r.harness, "PROVIDER=" + r.binary,
		"LOGS=" + dir, "TEST_DIR=" + testDir,
		"STORY=" + testDir, // Deprecated alias of TEST_DIR.
		"ASSERTIONS=" + filepath.Join(r.Root, suites, "assertions.sh"),
		"EXAMPLES=" + filepath.Join(r.Root, "examples"),
	}
}

func databaseVariables(p product.Psql) []string {
	return append(plugin.Variables(p.DSN), "DSN="+p.DSN, "PSQL="+p.Path)
}

// kuttl runs kuttl in the test case's working directory, because kuttl writes an
// admin kubeconfig to its current directory.
func (r *run) kuttl(ctx context.Context, s testCase, dir string, out io.Writer, tools toolbox.Toolbox, env []string, flags ...string) error {
	plugins, err := plugin.Wrap(dir, filepath.Dir(r.binary))
	if err != nil {
		return err
	}
	args := append([]string{
		"test", filepath.Dir(s.dir(r.testsDir())),
		"--config=" + filepath.Join(r.Root, suites, "kuttl-test.yaml"),
		"--test=^" + regexp.QuoteMeta(s.name) + "$",
		"--skip-delete", // The cluster is disposable, and deletion would block until a charge run.
		"--artifacts-dir=" + r.reports(), "--report=xml", "--report-name=" + s.suite + "-" + s.name,
	}, flags...)
	ctx, cancel, err := withCaseTimeout(ctx)
	if err != nil {
		return err
	}
	defer cancel()
	cmd := process.Command(ctx, tools.Path("kubectl-kuttl"), args...)
	cmd.Dir = dir
	path := strings.Join([]string{plugins, filepath.Dir(r.binary), tools.Dir, os.Getenv("PATH")}, ":")
	cmd.Env = slices.Concat(os.Environ(), env, r.stepVariables(s, dir), []string{"PATH=" + path})
	var output strings.Builder
	cmd.Stdout = io.MultiWriter(out, &output)
	cmd.Stderr = cmd.Stdout
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("kuttl: %w", cmp.Or(context.Cause(ctx), err))
	}
	// kuttl also succeeds if it finds nothing to run.
	if !strings.Contains(output.String(), "| starting test step ") {
		return errors.New("kuttl ran no test step; note that it ignores a test case that is a symlink")
	}
	return nil
}
