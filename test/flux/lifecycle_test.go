package flux

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

func testLifecycle(t *testing.T) {
	f := newFixture(t, true)
	f.run("apiVersion: v1\nkind: Namespace\nmetadata: {name: acme, labels: {team: acme}}", "apply", "-f", "-")
	f.run("", "create", "configmap", "own", "-n", "acme")
	operator, app := object("Workload", "operator-system", "operator"), object("ConfigMap", "acme", "app")
	for _, version := range []string{"1.0.0", "1.1.0", "1.2.0"} {
		f.push("stack.yaml", map[string]string{"VERSION": version})
	}

	t.Log("Installation and upgrades wait for the operator. Its version 1.1.0 never becomes healthy.")
	running := ""
	for _, version := range []string{"1.0.0", "1.1.0", "1.2.0"} {
		f.release("acme", "app", version)
		f.waitField(operator, "spec/version", version)
		f.waitHeld("acme", "database", running)
		f.waitHeld("acme", "app", running)
		if version != "1.1.0" {
			f.markHealthy(operator)
			catalogapitest.WaitCondition(t, f.client, f.node("acme", "app"), "Ready", "True", "")
			check.Equal(t, f.field(app, "data/version"), version)
			running = version
		}
	}
	var pod corev1.PodTemplate
	check.OK(t, f.client.Get(t.Context(), client.ObjectKeyFromObject(app), &pod))
	check.Equal(t, pod.Template.Spec.Containers[0].Image, f.host+"/mirror/acme/app@"+f.imageDigest)

	t.Log("An explicit Release adopts the operator and gives it back, without recreating it.")
	uids := func() []string {
		node := f.node("cluster", "operator")
		catalogapitest.WaitCondition(t, f.client, node, "Ready", "True", "")
		return []string{f.field(node, "metadata/uid"), f.field(operator, "metadata/uid")}
	}
	before := uids()
	explicit := f.release("operator-system", "operator", running)
	check.Equal(t, uids(), before)
	f.remove(explicit)
	check.Equal(t, uids(), before)

	t.Log("Removing one of two tenants keeps its database until the prune delay has passed.")
	first, second := f.release("acme", "app", running), f.release("globex", "app", running)
	f.waitField(object("ConfigMap", "globex", "app"), "data/version", running)
	f.remove(first)
	catalogapitest.WaitGone(t, f.client, app)
	check.Equal(t, f.exists(f.node("acme", "database")), true)
	check.Equal(t, f.exists(object("ConfigMap", "acme", "database")), true)
	f.skipPruneDelay()
	catalogapitest.WaitGone(t, f.client, object("ConfigMap", "acme", "database"))
	check.Equal(t, uids(), before)
	check.Equal(t, f.exists(f.node("globex", "database")), true)

	t.Log("Removing the last tenant removes one level of dependencies at a time, and no namespace.")
	f.remove(second)
	catalogapitest.WaitGone(t, f.client, object("ConfigMap", "globex", "app"))
	database := object("ConfigMap", "globex", "database")
	check.Equal(t, []bool{f.exists(f.node("globex", "database")), f.exists(database)}, []bool{true, true})
	f.skipPruneDelay()
	catalogapitest.WaitGone(t, f.client, database)
	check.Equal(t, uids(), before)
	f.skipPruneDelay()
	catalogapitest.WaitGone(t, f.client, operator)
	check.Equal(t, f.exists(object("ConfigMap", "acme", "own")), true)
	check.Equal(t, f.field(object("Namespace", "", "acme"), "metadata/labels/team"), "acme")
	check.Equal(t, f.field(object("Namespace", "", "operator-system"), "metadata/labels/team"), "platform")
	check.Equal(t, f.exists(object("Namespace", "", "globex")), true)
	check.Equal(t, f.exists(object("Namespace", "", "packaged")), false)
}

// testPermissions follows docs/design/catalog.md#permissions-on-the-target-cluster to restrict one of two namespaces.
func testPermissions(t *testing.T) {
	f := newFixture(t, false)
	f.push("permissions.yaml", map[string]string{"VERSION": "1.0.0"})
	f.run("", "create", "namespace", "restricted")
	f.run("", "create", "serviceaccount", "deployer", "-n", f.namespace)
	f.run("", "create", "rolebinding", "deployer", "-n", "restricted", "--clusterrole=cluster-admin", "--serviceaccount="+f.namespace+":deployer")
	f.run("", "patch", "kustomization", f.bootstrap, "-n", f.namespace, "--type=merge", "-p", `
spec:
  patches:
    - target: {kind: Kustomization, labelSelector: solar.opendefense.cloud/namespace=restricted}
      patch: '[{"op": "add", "path": "/spec/serviceAccountName", "value": "deployer"}]'`)

	f.release("restricted", "role", "1.0.0")
	if got := catalogapitest.WaitCondition(t, f.client, f.node("restricted", "role"), "Ready", "False", "ReconciliationFailed"); !strings.Contains(got.Message, "forbidden") {
		t.Errorf("got %q, want a denied request", got.Message)
	}
	for namespace, component := range map[string]string{"restricted": "settings", "unrestricted": "role"} {
		f.release(namespace, component, "1.0.0")
		catalogapitest.WaitCondition(t, f.client, f.node(namespace, component), "Ready", "True", "")
	}
}
