package e2e

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// In a shared cluster, cleanup selects only what the test case created: new
// objects with kuttl's field manager, and the contents of such namespaces. The
// UIDs "old" and "own" existed before the test case.
func TestCleanupOrder(t *testing.T) {
	const text = `[
		{"kind": "Namespace", "metadata": {"uid": "1", "name": "acme", "managedFields": [{"manager": "kubectl-kuttl"}]}},
		{"kind": "Namespace", "metadata": {"uid": "2", "name": "unrelated", "managedFields": [{"manager": "kubectl-create"}]}},
		{"kind": "Namespace", "metadata": {"uid": "old", "name": "catalogue", "managedFields": [{"manager": "kubectl-kuttl"}]}},
		{"kind": "Namespace", "metadata": {"uid": "own", "name": "test-namespace", "managedFields": [{"manager": "kubectl-create"}]}},
		{"kind": "ClusterRole", "apiVersion": "rbac.authorization.k8s.io/v1", "metadata": {"uid": "4", "name": "targets", "managedFields": [{"manager": "kubectl-kuttl"}]}},
		{"kind": "Subscription", "metadata": {"uid": "5", "namespace": "acme", "name": "web", "managedFields": [{"manager": "kubectl-create"}]}},
		{"kind": "Subscription", "metadata": {"uid": "6", "namespace": "unrelated", "name": "web", "managedFields": [{"manager": "kubectl-create"}]}},
		{"kind": "Subscription", "metadata": {"uid": "7", "namespace": "test-namespace", "name": "web", "managedFields": [{"manager": "kubectl-kuttl"}]}},
		{"kind": "Offering", "metadata": {"uid": "8", "namespace": "acme", "name": "web", "managedFields": [{"manager": "kubectl-kuttl"}]}},
		{"kind": "PriceBook", "metadata": {"uid": "9", "namespace": "catalogue", "name": "tariff", "managedFields": [{"manager": "kubectl-kuttl"}, {"manager": "controller"}]}},
		{"kind": "PriceBook", "metadata": {"uid": "10", "namespace": "catalogue", "name": "theirs", "managedFields": [{"manager": "argocd"}]}}]`
	var found []object
	if err := json.Unmarshal([]byte(text), &found); err != nil {
		t.Fatal(err)
	}
	subscriptions, others := snapshot{before: map[string]bool{"old": true, "own": true}}.partition(found, "test-namespace")
	for what, tc := range map[string]struct {
		reason string
		got    []object
		want   []string
	}{
		"Subscriptions": {"Subscriptions that the test created outside its namespace are deleted first.", subscriptions, []string{"Subscription web --namespace=acme"}},
		"Others": {
			"Namespaced objects precede namespaces. Existing and unrelated objects are kept.", others,
			[]string{"PriceBook tariff --namespace=catalogue", "Namespace acme", "ClusterRole.v1.rbac.authorization.k8s.io targets"},
		},
	} {
		var got []string
		for _, o := range tc.got {
			got = append(got, strings.Join(o.arguments(), " "))
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: %s\n-want, +got:\n%s", what, tc.reason, diff)
		}
	}
}
