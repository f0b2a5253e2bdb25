package dev

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/statedir"
	"github.com/provider-finops/provider-finops/cluster/process"
	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// In a copy of the project, a valid change restarts the controller, a broken one
// leaves it running, and stopping removes all state.
func TestConformanceRebuildOnChange(t *testing.T) {
	root := projectCopy(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var output transcript
	ended := make(chan error, 1)
	go func() { ended <- Run(ctx, Options{Root: root, Out: &output, Prometheus: true}) }()

	output.wait(t, "To stop and remove everything", ended)
	attached := attach(t, root)
	attached("kubectl get crd costjobs.finops.stakater.com")
	attached(`test -n "$FINOPS_TEST_PROMETHEUS" && test "$FINOPS_TEST_PROMETHEUS" = "$PROMETHEUS_URL"`)
	attached("kubectl apply -f examples/meters/storage.yaml -f examples/meters/plan/costjob.yaml")
	attached("kubectl wait custommeter storage --for=condition=Ready --timeout=240s") // Only if the controller reaches Prometheus.

	// Add a log line that identifies the new binary.
	write(t, root, "cmd/provider-finops/zz.go", "package main\n\nimport \"os\"\n\nfunc init() { _, _ = os.Stderr.WriteString(\"new build marker\\n\") }\n")
	output.wait(t, "controller rebuilt and restarted", ended)
	attached(`grep -q "new build marker" "$LOGS"`)

	write(t, root, "cmd/provider-finops/zz.go", "package main\n\nbroken\n")
	output.wait(t, "waiting for the next change", ended)
	attached("kubectl apply -f examples/quickstart") // The previous build still serves the webhooks.
	attached("kubectl wait --for=condition=Active subscriptions.finops.stakater.com --all -n acme --timeout=240s")

	crd := filepath.Join(root, "package/crds/finops.stakater.com_costjobs.yaml")
	text, err := os.ReadFile(crd)
	if err != nil {
		t.Fatal(err)
	}
	write(t, root, "package/crds/finops.stakater.com_costjobs.yaml", strings.Replace(string(text), "annotations:\n", "annotations:\n    finops.test/changed: \"true\"\n", 1))
	output.wait(t, "CRDs and RBAC applied", ended)
	attached("kubectl get crd costjobs.finops.stakater.com -o yaml | grep -q finops.test/changed")

	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	left, err := filepath.Glob(filepath.Join(root, "_output", "dev-*"))
	if err != nil || len(left) > 0 {
		t.Errorf("leftover directories %v, error %v", left, err)
	}
}

// attach returns a function that runs a script in an attached shell and fails the
// test on error.
func attach(t *testing.T, root string) func(script string) {
	t.Helper()
	text, err := statedir.Attach(root, "")
	if err != nil {
		t.Fatal(err)
	}
	logs, err := filepath.Glob(filepath.Join(root, "_output", "dev-*", "controller.log"))
	if err != nil || len(logs) != 1 {
		t.Fatalf("got logs %q and error %v, want one", logs, err)
	}
	return func(script string) {
		cmd := exec.CommandContext(t.Context(), "sh", "-e", "-c", text+script)
		cmd.Dir = root
		cmd.Env = append(os.Environ(), "LOGS="+logs[0])
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", script, err, out)
		}
	}
}

// projectCopy copies the provider's sources, tools and examples to a temporary root.
func projectCopy(t *testing.T) string {
	t.Helper()
	from, err := toolbox.ProjectRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	root := t.TempDir()
	for _, name := range append([]string{"cluster/tools", "cmd/kubectl-finops", "embed.go", "examples", "kuttl-tests", "package-solar"}, watched...) {
		info, err := os.Stat(filepath.Join(from, name))
		if err != nil {
			t.Fatal(err)
		}
		if info.IsDir() {
			err = os.CopyFS(filepath.Join(root, name), os.DirFS(filepath.Join(from, name)))
		} else {
			var text []byte
			if text, err = os.ReadFile(filepath.Join(from, name)); err == nil {
				write(t, root, name, string(text))
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return root
}

// A transcript collects Run's output and is safe for concurrent use.
type transcript struct {
	mu   sync.Mutex
	text strings.Builder
	seen int // Offset after the last match.
}

func (s *transcript) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

// wait blocks until want appears after the previous match.
func (s *transcript) wait(t *testing.T, want string, ended <-chan error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	err := process.WaitFor(ctx, want, func(context.Context) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		select {
		case err := <-ended:
			t.Fatalf("Run() returned early: %v\n%s", err, s.text.String())
		default:
		}
		at := strings.Index(s.text.String()[s.seen:], want)
		if at < 0 {
			return errors.New("output so far: " + s.text.String()[s.seen:])
		}
		s.seen += at + len(want)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
