// Package flux tests what the catalog publishes against Flux's source and kustomize
// controllers. One API server is both the control plane and the target cluster. No pods
// run, so the tests write the status of workloads and HelmReleases.
package flux

import (
	"bytes"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

func TestMain(m *testing.M) { os.Exit(catalogapitest.Main(m)) }

func TestConformanceFlux(t *testing.T) {
	startFlux(t)
	t.Run("Lifecycle", testLifecycle)
	t.Run("Helm", testHelm)
	t.Run("Permissions", testPermissions)
	t.Run("ChartArchive", testChartArchive)
}

// startFlux runs the controllers on loopback until the test ends.
func startFlux(t *testing.T) {
	dir := tooltest.Dir(t, "flux")
	helmCRD := corpusFile("flux/helmreleases.yaml")
	if helmCRD == "" {
		helmCRD = "testdata/helmreleases.yaml"
	}
	_, err := envtest.InstallCRDs(catalogapitest.Config(t), envtest.CRDInstallOptions{
		Paths: []string{filepath.Join(dir, "crds"), helmCRD, "testdata/workloads.yaml"}, ErrorIfPathMissing: true, MaxTime: 3 * time.Minute,
	})
	check.OK(t, err)

	// source-controller must be told its port. The listener reserves that port, and the
	// controller uses it on a second loopback address.
	reserved, err := net.Listen("tcp", "127.0.0.1:0")
	check.OK(t, err)
	t.Cleanup(func() { _ = reserved.Close() })
	_, port, err := net.SplitHostPort(reserved.Addr().String())
	check.OK(t, err)
	storage := net.JoinHostPort("127.0.0.2", port)

	runController(t, dir, "source-controller", "--storage-path="+t.TempDir(), "--storage-addr="+storage, "--storage-adv-addr="+storage)
	runController(t, dir, "kustomize-controller", "--no-remote-bases", "--requeue-dependency=1s", "--concurrent=16",
		"--feature-gates=CancelHealthCheckOnNewRevision=true")
}

func runController(t *testing.T, dir, name string, flags ...string) {
	cmd := exec.CommandContext(t.Context(), filepath.Join(dir, name), append(flags, "--metrics-addr=127.0.0.1:0", "--health-addr=127.0.0.1:0", "--log-level=error")...)
	cmd.Env = []string{"KUBECONFIG=" + apitest.Kubeconfig(t, name), "HOME=" + t.TempDir(), "TMPDIR=" + t.TempDir()}
	var log bytes.Buffer
	cmd.Stdout, cmd.Stderr = &log, &log
	check.OK(t, cmd.Start())
	t.Cleanup(func() {
		if err := cmd.Wait(); t.Failed() {
			t.Logf("%s: %v\n%s", name, err, &log)
		}
	})
}

// corpusFile returns the path of a third-party file below CORPUS, or "".
func corpusFile(name string) string {
	corpus := os.Getenv("CORPUS")
	for _, path := range []string{filepath.Join(corpus, name), filepath.Join(corpus, "ocm", name)} {
		if _, err := os.Stat(path); corpus != "" && err == nil {
			return path
		}
	}
	return ""
}
