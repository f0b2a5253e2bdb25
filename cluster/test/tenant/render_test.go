package tenant

import (
	"context"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

var update = flag.Bool("update", false, "update the golden files")

// A renderer runs the Crossplane CLI against function-auto-ready and cluster/function,
// which stands in for the other two composition functions of the example.
type renderer struct {
	root, cli, core, kubectl string
	functions                string // Function manifests with local addresses.
}

var render renderer

// startRenderer sets up render until the test ends.
func startRenderer(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	stop, err := render.start(ctx, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stop)
}

// start builds any missing binaries and starts the functions.
func (r *renderer) start(ctx context.Context, dir string) (stop func(), err error) {
	if r.root, err = toolbox.ProjectRoot("."); err != nil {
		return nil, err
	}
	cli, err := toolbox.CrossplaneCLI(ctx, r.root, os.Stderr)
	if err != nil {
		return nil, err
	}
	core, err := toolbox.Crossplane(ctx, r.root, os.Stderr)
	if err != nil {
		return nil, err
	}
	function, err := toolbox.Function(ctx, r.root, os.Stderr)
	if err != nil {
		return nil, err
	}
	autoReady, err := toolbox.AutoReady(ctx, r.root, os.Stderr)
	if err != nil {
		return nil, err
	}
	tools, err := toolbox.Open(ctx, r.root, os.Stderr, "kubectl")
	if err != nil {
		return nil, err
	}
	r.cli, r.core, r.kubectl = cli.Path("crossplane"), core.Path("crossplane"), tools.Path("kubectl")
	standIn, stopStandIn, err := serve(ctx, function.Path("function"), dir)
	if err != nil {
		return nil, err
	}
	upstream, stopUpstream, err := serve(ctx, autoReady.Path("function-auto-ready"), dir)
	if err != nil {
		stopStandIn()
		return nil, err
	}
	r.functions = filepath.Join(dir, "functions.yaml")
	return func() { stopStandIn(); stopUpstream() }, os.WriteFile(r.functions, []byte(functions(standIn, upstream)), 0o600)
}

// serve starts a function without TLS and waits until it listens.
func serve(ctx context.Context, program, dir string) (address string, stop func(), err error) {
	ports, err := process.FreePorts(1)
	if err != nil {
		return "", nil, err
	}
	address = fmt.Sprintf("127.0.0.1:%d", ports[0])
	p, err := process.Start(process.Spec{Name: filepath.Base(program), Path: program, Args: []string{"--insecure", "--address=" + address}, LogDir: dir})
	if err != nil {
		return "", nil, err
	}
	stop = func() { p.Stop(5 * time.Second) }
	if err := process.WaitFor(ctx, "the function to listen", func(ctx context.Context) error {
		connection, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
		if err != nil {
			return err
		}
		return connection.Close()
	}, p); err != nil {
		stop()
		return "", nil, err
	}
	return address, stop, nil
}

// functions returns Function manifests that point to the given addresses.
func functions(standIn, autoReady string) string {
	var text strings.Builder
	for name, address := range map[string]string{"function-patch-and-transform": standIn, "function-cel-filter": standIn, "function-auto-ready": autoReady} {
		_, _ = fmt.Fprintf(&text, `---
apiVersion: pkg.crossplane.io/v1
kind: Function
metadata:
  name: %s
  annotations:
    render.crossplane.io/runtime: Development
    render.crossplane.io/runtime-development-target: %s
spec:
  package: example.org/%[1]s:v0.0.0
`, name, address)
	}
	return text.String()
}

// file resolves a path relative to the repository root.
func (r *renderer) file(names ...string) string {
	return filepath.Join(append([]string{r.root}, names...)...)
}

// composition returns the path of the example Composition.
func (r *renderer) composition() string { return r.file("examples", "tenant", "composition.yaml") }

// compositionWithoutPlan returns a Composition without the standard plan.
func (r *renderer) compositionWithoutPlan(t *testing.T) string {
	t.Helper()
	out, err := exec.Command(r.kubectl, "patch", "--local", "-f", r.composition(), "--type=json",
		"-p", `[{"op":"remove","path":"/spec/pipeline/0/input/resources/0"}]`, "-o", "yaml").Output()
	if err != nil {
		t.Fatalf("cannot remove the plan from the Composition: %v", err)
	}
	return write(t, "composition.yaml", string(out))
}

// run renders a Tenant and returns its status, the composed resources and the
// function warnings.
func (r *renderer) run(t *testing.T, tenant, composition, observed string) string {
	t.Helper()
	args := []string{
		"composition", "render", write(t, "tenant.yaml", tenant), composition, r.functions,
		"--crossplane-binary=" + r.core, "--xrd=" + r.file("examples", "tenant", "definition.yaml"), "--include-function-results",
	}
	if observed != "" {
		args = append(args, "--observed-resources="+write(t, "observed.yaml", observed))
	}
	cmd := exec.Command(r.cli, args...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("cannot render: %v: %s", err, &stderr)
	}
	return dropInfoResults(string(out))
}

// dropInfoResults drops informational results, whose order is not deterministic.
func dropInfoResults(output string) string {
	documents := slices.DeleteFunc(strings.SplitAfter(output, "\n---\n"), func(document string) bool {
		return strings.Contains(document, "kind: Result\n") && strings.Contains(document, "severity: Normal\n")
	})
	return strings.TrimSuffix(strings.Join(documents, ""), "---\n")
}

func write(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// golden compares with a file of testdata.
func golden(t *testing.T, reason, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s\n-want (%s; -update writes it), +got:\n%s", reason, path, diff)
	}
}
