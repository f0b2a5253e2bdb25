package apiserver_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/aggregationtest"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// tenants creates objects in the cluster of TestAggregatedServer.
type tenants struct {
	*testing.T

	cluster *aggregationtest.Cluster
}

func (t tenants) create(manifest string) *unstructured.Unstructured {
	o := &unstructured.Unstructured{}
	must(t.T, yaml.Unmarshal([]byte(manifest), &o.Object))
	must(t.T, t.cluster.Client.Create(t.Context(), o))
	return o
}

func (t tenants) account(name string) *unstructured.Unstructured {
	return t.create(`{apiVersion: finops.stakater.com/v1alpha1, kind: BillingAccount, metadata: {name: ` + name + `}, spec: {namespaceSelector: {matchLabels: {a: b}}}}`)
}

func (t tenants) installShippedRoles() {
	root, err := apitest.Root()
	must(t.T, err)
	text, err := os.ReadFile(filepath.Join(root, "cluster/install/billing-api/10-access.yaml"))
	must(t.T, err)
	for manifest := range strings.SplitSeq(string(text), "\n---\n") {
		if strings.Contains(manifest, "\nkind: ClusterRole") {
			t.create(manifest)
		}
	}
}

// user binds a ClusterRole, in a namespace unless that is empty. With rules, it creates the role.
func (t tenants) user(name, role, namespace string, rules ...rbacv1.PolicyRule) *rest.Config {
	c := t.cluster.Client
	if rules != nil {
		must(t.T, c.Create(t.Context(), &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: role}, Rules: rules}))
	}
	meta, ref, subjects := metav1.ObjectMeta{Name: name, Namespace: namespace}, rbacv1.RoleRef{Kind: "ClusterRole", Name: role}, []rbacv1.Subject{{Kind: "User", Name: name}}
	if namespace == "" {
		must(t.T, c.Create(t.Context(), &rbacv1.ClusterRoleBinding{ObjectMeta: meta, RoleRef: ref, Subjects: subjects}))
	} else {
		must(t.T, c.Create(t.Context(), &rbacv1.RoleBinding{ObjectMeta: meta, RoleRef: ref, Subjects: subjects}))
	}
	config := rest.CopyConfig(t.cluster.Config)
	config.Impersonate = rest.ImpersonationConfig{UserName: name}
	return config
}

// sees expects a response with one text and without the others.
func (t tenants) sees(user *rest.Config, path string, wantCode int, want string, hidden ...string) {
	t.Helper()
	code, body, err := get(t.T, user, api.Prefix+path)
	if err != nil || code != wantCode || !strings.Contains(body, want) {
		t.Errorf("%s, %s: got %d %s (%v), want %d with %s", user.Impersonate.UserName, path, code, body, err, wantCode, want)
	}
	for _, text := range hidden {
		if strings.Contains(body, text) {
			t.Errorf("%s, %s: %s is visible in %s", user.Impersonate.UserName, path, text, body)
		}
	}
}

// The amounts are derived in the comment on billingtest.DB.Contract.
func (t tenants) testAccounts(db *billingtest.DB) {
	const viewer, period = "finops-operator-billing-viewer-role", "?period=2027-01"
	t.installShippedRoles()
	object := t.account("acme")
	t.account("globex")
	recorded := db.Contract(billingtest.Account{UID: string(object.GetUID())})
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "acme-a"}}
	must(t.T, t.cluster.Client.Create(t.Context(), namespace))
	db.Exec(`INSERT INTO subscription_namespaces (cluster_id, namespace_uid, subscription_uid)
		SELECT cluster_id, $1, uid FROM subscriptions WHERE namespace = 'acme-a'`, string(namespace.UID))
	_, err := statements.Close(t.Context(), db.Store, statements.CloseRequest{Month: bill.MonthNamed("2027-01"), Now: billingtest.At("2027-02-03"), Allow: statements.Waivable})
	must(t.T, err)

	getAccount := func(name string) rbacv1.PolicyRule {
		return rbacv1.PolicyRule{APIGroups: []string{"finops.stakater.com"}, Resources: []string{"billingaccounts"}, ResourceNames: []string{name}, Verbs: []string{"get"}}
	}
	rival := t.user("rival", "globex", "", getAccount("globex"))
	developer, finance := t.user("developer", viewer, "acme-a"), t.user("finance", viewer, "")
	operator := t.user("operator", "reports", "", rbacv1.PolicyRule{APIGroups: []string{api.Group}, Resources: []string{"*"}, Verbs: []string{"get", "list"}})
	owner := t.user("owner", "acme", "", getAccount("acme"))
	awaitOK(t.T, developer, api.Prefix+"/namespaces/acme-a/bills")
	awaitOK(t.T, owner, api.Prefix+"/billingaccounts/acme/bills")

	for resource, want := range map[string]string{"bills": `"total":{"EUR":"30000000"}`, "statements": `"total":"30.00"`, "explanations": `"percent":"10"`, "exports": "starter"} {
		t.sees(owner, "/billingaccounts/acme/"+resource+period, http.StatusOK, want, "globex")
		t.sees(owner, "/"+resource+period, http.StatusForbidden, "forbidden")
		for _, user := range []*rest.Config{rival, developer, operator} {
			_, existing, _ := get(t.T, user, api.Prefix+"/billingaccounts/acme/"+resource+period)
			t.sees(user, "/billingaccounts/absent/"+resource+period, http.StatusForbidden, strings.ReplaceAll(existing, "acme", "absent"))
		}
	}
	t.sees(owner, "/billingaccounts/acme/bills?subscription=globex/app&namespace=globex", http.StatusBadRequest, `parameter \"subscription\"`)
	t.sees(owner, "/billingaccounts/acme/statements?number=default-000002", http.StatusNotFound, "not found")

	contract := []string{"starter", "shortfall", "GmbH", "PO-4711", "differenceMicros"}
	const explanation = "/explanations" + period + "&subscription=acme-a/app"
	for path, want := range map[string]string{
		"/bills" + period: `"own":{"EUR":"170000000"}`, "/statements": `"lastClosed":"2027-01"`, "/exports" + period: "acme-a/app", explanation: `"pool":null`,
	} {
		t.sees(developer, "/namespaces/acme-a"+path, http.StatusOK, want, contract...)
		t.sees(operator, path, http.StatusOK, want, contract...)
	}
	t.sees(operator, "/exports"+period+"&account=acme", http.StatusBadRequest, "account")
	t.sees(finance, "/statements", http.StatusOK, "PO-4711")
	t.sees(finance, explanation, http.StatusOK, `"quantity":"20"`)
	t.wantWarning(operator, "BillingAccounts are left out")
	t.wantWarning(finance, "")

	// The database learns of the deletion and of the namesake only later.
	const list = "/billingaccounts/acme/statements"
	must(t.T, t.cluster.Client.Delete(t.Context(), object))
	t.sees(owner, list, http.StatusNotFound, "not found")
	namesake := t.account("acme")
	t.sees(owner, list, http.StatusNotFound, "not found")
	db.DeleteAccount(recorded, billingtest.At("2027-02-04"))
	db.Account(billingtest.Account{UID: string(namesake.GetUID()), Name: "acme", At: billingtest.At("2027-02-05")})
	t.sees(owner, list, http.StatusOK, `"statements":[]`)
	t.sees(owner, "/billingaccounts/acme/bills"+period, http.StatusOK, `"total":{}`, "acme-a")
}

func (t tenants) wantWarning(user *rest.Config, want string) {
	t.Helper()
	remote, err := api.NewClient(user, nil)
	must(t.T, err)
	var got string
	remote.Warn = func(warning string) { got, _, _ = strings.Cut(warning, ":") }
	_, err = remote.Statements(t.Context(), statements.Filter{})
	if must(t.T, err); got != want {
		t.Errorf("%s: got the warning %q, want %q", user.Impersonate.UserName, got, want)
	}
}
