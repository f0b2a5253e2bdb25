//go:build linux

package airgap

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
)

// TestConformanceAirGap installs a manifest component and two charts from the published
// index, and upgrades one chart. Each container prints the name that its author gave its
// image, followed by its arguments.
func TestConformanceAirGap(t *testing.T) {
	if !namespaces.Inside() {
		reexecIsolated(t)
		return
	}
	c := startCluster(t)
	sources := t.TempDir()
	check(t, os.CopyFS(sources, os.DirFS("testdata")))
	gateway := filepath.Join(sources, "gateway.yaml")
	for _, reference := range []string{"acme/gateway:1.0", "acme/gateway:1.1", "acme/migrate:2", "acme/db:16", "acme/db:17", "cache:7"} {
		c.mirrorImage(reference)
	}
	c.deliver(sources)
	c.deliver(gateway, "--version=1.0.0", "--var=TAG=1.0")

	t.Log("Install the chart without a values template.")
	c.release("gateway", "ingress-gateway-1-0-0", "{greeting: from-release}")
	c.follow()
	c.reconcileHelmRelease("gateway", 1)
	c.awaitContainers("gateway", "cache: cache:7", "gateway: acme/gateway:1.0 from-release", "migrate: acme/migrate:2 revision-1")

	t.Log("Install the manifests, after the chart with a values template on which they depend.")
	c.release("shop", "shop-1-0-0", "{}")
	c.reconcileHelmRelease("shop", 1)
	c.awaitContainers("shop", "cache: cache:7", "database: acme/db:17", "gateway: acme/gateway:1.0 from-template",
		"migrate: acme/migrate:2 revision-1", "old-database: acme/db:16")

	t.Log("Upgrade the first chart to a version whose CRD has a new field.")
	_, err := c.catalog.Kubectl.Run(t.Context(), "patch", "route/default", "--namespace=gateway", "--type=merge", `--patch={"spec": {"timeout": "1s"}}`)
	check(t, err)
	timeoutField := []string{"get", "route/default", "--namespace=gateway", "--output=jsonpath={.spec.timeout}"}
	if got := c.kubectl(timeoutField...); got != "" {
		t.Fatalf("the first CRD already has the field: %q", got)
	}
	for _, file := range []string{"Chart.yaml", "crds/routes.yaml"} {
		check(t, os.Rename(filepath.Join(sources, "upgrade", file), filepath.Join(sources, "chart", file)))
	}
	c.deliver(gateway, "--version=1.1.0", "--var=TAG=1.1")
	c.release("gateway", "ingress-gateway-1-1-0", "{greeting: from-release}")
	c.reconcileHelmRelease("gateway", 2)
	c.awaitContainers("gateway", "cache: cache:7", "gateway: acme/gateway:1.1 from-release", "migrate: acme/migrate:2 revision-2")
	if got := c.kubectl(timeoutField...); got != "30s" {
		t.Errorf("the new field of the Route is %q, want 30s", got)
	}

	c.kubectl("wait", "kustomizations", "--all", "--namespace=flux-system", "--for=condition=Ready", waitFlag)
	for pulled := range strings.FieldsSeq(c.kubectl("get", "pods", "--all-namespaces", "--output=jsonpath={..imageID}")) {
		if !strings.HasPrefix(pulled, c.mirror.Address+"/") {
			t.Errorf("the node pulled %s", pulled)
		}
	}
}
