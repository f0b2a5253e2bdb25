package doctor

import (
	"cmp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// clusterWith returns a client with one object per line: its kind, [NAMESPACE/]NAME and other fields.
func clusterWith(t *testing.T, lines string) client.Client {
	t.Helper()
	versions := map[string]string{
		"Namespace": "v1", "ValidatingAdmissionPolicyBinding": "admissionregistration.k8s.io/v1",
		"ClusterRole": "rbac.authorization.k8s.io/v1", "Role": "rbac.authorization.k8s.io/v1", "RoleBinding": "rbac.authorization.k8s.io/v1",
	}
	b := fake.NewClientBuilder().WithScheme(apitest.Scheme())
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		words := strings.SplitN(strings.TrimSpace(line), " ", 3)
		o := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(words[2]), &o.Object); err != nil {
			t.Fatal(err)
		}
		o.SetKind(words[0])
		o.SetAPIVersion(cmp.Or(versions[words[0]], "finops.stakater.com/v1alpha1"))
		o.SetName(words[1])
		if namespace, name, ok := strings.Cut(words[1], "/"); ok {
			o.SetNamespace(namespace)
			o.SetName(name)
		}
		b.WithObjects(o)
	}
	return b.Build()
}

func wantCheck(t *testing.T, got Check, want string) {
	t.Helper()
	if text := string(got.Status) + ": " + got.Message; text != want {
		t.Errorf("got  %s\nwant %s", text, want)
	}
}

func TestIsolation(t *testing.T) {
	const (
		base = `
			ClusterRole cluster-admin {rules: [{apiGroups: ["*"], resources: ["*"], verbs: ["*"]}]}
			ClusterRole reader {rules: [{apiGroups: ["*"], resources: ["*"], verbs: [get, list]}, {apiGroups: [finops.stakater.com], resources: [subscriptions], verbs: ["*"]}]}
			RoleBinding system/readers {roleRef: {kind: ClusterRole, name: reader}}
			PriceBook system/prices {}
			CostJob system/charges {}
			Namespace catalogue {metadata: {labels: {finops.stakater.com/platform: "true"}}}
			RoleBinding catalogue/sales {roleRef: {kind: ClusterRole, name: cluster-admin}}
			Offering catalogue/standard {}`
		tenants = `
			RoleBinding beta/owner {roleRef: {kind: ClusterRole, name: cluster-admin}}
			Role acme/plans {rules: [{apiGroups: [finops.stakater.com], resources: [offerings], verbs: [create]}]}
			RoleBinding acme/plans {roleRef: {kind: Role, name: plans}}`
		policy = `
			ValidatingAdmissionPolicyBinding a {spec: {policyName: finops-operator-prices-and-collectors, validationActions: [Deny]}}`
		written = `
			PriceBook beta/free {status: {active: true}}
			CostJob beta/mine {status: {conditions: [{type: NamespaceAllowed, status: "False"}]}}
			Offering acme/free {}`
		healthy = "ok: no PriceBook, Offering or CostJob is in a tenant's namespace"
	)
	for objects, want := range map[string]string{
		base:                    healthy,
		base + tenants + policy: healthy,
		base + tenants:          "warn: no policy keeps the RoleBindings in these namespaces from writing prices or collectors: acme, beta",
		base + tenants + policy + written: "warn: a tenant may have written the active PriceBook beta/free, CostJob beta/mine, Offering acme/free; " +
			"the controller writes no Secrets for CostJob beta/mine",
	} {
		c := checker{Installation: Installation{Cluster: clusterWith(t, objects)}}
		wantCheck(t, c.isolation(t.Context()), want)
	}
}
