package controlplane

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/cluster/toolbox"
)

// leftovers would block a deletion through the API, and deny later ConfigMaps.
const leftovers = `
apiVersion: v1
kind: Namespace
metadata: {name: acme}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: stuck, namespace: acme, finalizers: [example.org/never]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: alice}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: User, name: alice}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: unreachable}
webhooks:
  - name: unreachable.example.org
    admissionReviewVersions: [v1]
    sideEffects: None
    clientConfig: {service: {namespace: default, name: missing}}
    rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]
`

const widgetCRD = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.org}
spec:
  group: example.org
  scope: Cluster
  names: {kind: Widget, plural: widgets}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`

func TestReset(t *testing.T) {
	root, err := toolbox.ProjectRoot(".")
	if err != nil {
		t.Fatal(err)
	}
	tools, err := toolbox.Open(t.Context(), root, t.Output(), toolbox.ControlPlane...)
	if err != nil {
		t.Fatal(err)
	}
	c, err := Start(t.Context(), tools, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Stop)
	cache := t.TempDir()
	try := func(stdin, args string) (string, error) {
		cmd := exec.Command(tools.Path("kubectl"), append(strings.Fields(args), "--kubeconfig="+c.Kubeconfig(), "--cache-dir="+cache)...)
		cmd.Stdin = strings.NewReader(stdin)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	kubectl := func(stdin, args string) string {
		t.Helper()
		out, err := try(stdin, args)
		if err != nil {
			t.Fatalf("kubectl %s: %v\n%s", args, err, out)
		}
		return out
	}
	if err := c.Reset(t.Context()); err == nil {
		t.Error("Reset() succeeded without a checkpoint")
	}

	const summary = "get namespaces,secrets --all-namespaces --output=custom-columns=NAME:.metadata.name,UID:.metadata.uid,LABELS:.metadata.labels"
	kubectl("", "create secret generic deleted")
	kubectl("", "create secret generic modified")
	want := kubectl("", summary)
	if err := c.Checkpoint(t.Context()); err != nil {
		t.Fatal(err)
	}
	kubectl("", "delete secret deleted")
	kubectl("", "label secret modified by=test")
	kubectl(leftovers, "create -f -")
	if err := c.Reset(t.Context()); err != nil {
		t.Fatal(err)
	}

	if diff := cmp.Diff(want, kubectl("", summary)); diff != "" {
		t.Errorf("objects after Reset: -want, +got:\n%s", diff)
	}
	if out, _ := try("", "auth can-i delete secrets --as=alice"); out != "no\n" {
		t.Errorf("a deleted ClusterRoleBinding still applies: %s", out)
	}
	// The names are free, the webhook is gone, and the controllers run.
	kubectl("", "create namespace acme")
	kubectl("", "create configmap stuck --namespace=acme")
	kubectl("", "wait --for=jsonpath={.metadata.name}=default serviceaccount/default --timeout=240s")
	select {
	case <-c.Done():
		t.Errorf("Reset was reported as a failure: %v", c.Ended())
	default:
	}

	kubectl(widgetCRD, "create -f -")
	if err := c.Reset(t.Context()); err == nil || !strings.Contains(err.Error(), "widgets.example.org") {
		t.Errorf("Reset() = %v, want an error that names the new CRD", err)
	}
}
