package apiserver_test

import (
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

// The amounts are derived in the comment on billingtest.DB.Workloads.
func (t tenants) testWorkloads(db *billingtest.DB) {
	const viewer = "finops-operator-billing-viewer-role"
	// The namespaces of shop are older than their usage. Those of mall are newer, as after a reuse of their names.
	account := t.account("shop")
	now := account.GetCreationTimestamp().UTC()
	days := map[string]time.Time{"shop": now.AddDate(1, 0, 0).Truncate(24 * time.Hour), "mall": billingtest.At("2020-01-20")}
	bills := map[string]string{}
	for name, day := range days {
		s := db.Workloads(name, day)
		bills[name] = "/bills?by=workload,usage-namespace&period=" + day.Format(time.DateOnly)
		for _, suffix := range []string{"-jobs", "-pay", ""} {
			namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name + suffix}}
			must(t.T, t.cluster.Client.Create(t.Context(), namespace))
			if suffix == "" {
				db.Exec("INSERT INTO subscription_namespaces (cluster_id, namespace_uid, subscription_uid) VALUES ('default', $1, $2)", string(namespace.UID), s.UID)
			}
		}
	}
	db.Account(billingtest.Account{UID: string(account.GetUID()), Name: "shop", At: days["shop"]})

	var team *rest.Config
	for _, namespace := range []string{"shop", "shop-jobs", "mall", "mall-jobs"} {
		team = t.user("team", viewer, namespace)
		awaitOK(t.T, team, api.Prefix+"/namespaces/"+namespace+"/statements")
	}
	accountant := t.user("accountant", "shop", "", rbacv1.PolicyRule{
		APIGroups: []string{"finops.stakater.com"}, Resources: []string{"billingaccounts"}, ResourceNames: []string{"shop"}, Verbs: []string{"get"},
	})
	awaitOK(t.T, accountant, api.Prefix+"/billingaccounts/shop/statements")
	others := func(euros string) string {
		return `{"keys":{"usage-namespace":"(other namespaces)","workload":"(other namespaces)"},"total":{"EUR":"` + euros + `000000"}}`
	}

	t.sees(team, "/namespaces/shop"+bills["shop"], http.StatusOK, others("9"), "shop-pay", "ledger")
	t.sees(team, "/namespaces/shop"+bills["shop"], http.StatusOK, `"workload":"shop-jobs/job/backup"},"total":{"EUR":"4000000"}`)
	t.sees(team, "/namespaces/shop"+bills["shop"]+"&compare=2020-01", http.StatusOK, "shop/deployment/web", "shop-pay", "ledger")
	t.sees(team, "/namespaces/mall"+bills["mall"], http.StatusOK, others("13"), "mall-jobs", "backup")
	t.sees(team, "/namespaces/mall"+bills["mall"], http.StatusOK, `"workload":"mall/deployment/web"},"total":{"EUR":"7000000"}`)
	t.sees(t.cluster.Config, "/namespaces/mall"+bills["mall"], http.StatusOK, "mall-pay/statefulset/ledger", "other namespaces")

	t.sees(accountant, "/billingaccounts/shop"+bills["shop"], http.StatusOK, others("21"), "shop-", "web")
	t.user("accountant", viewer, "shop-pay")
	awaitOK(t.T, accountant, api.Prefix+"/namespaces/shop-pay/statements")
	t.sees(accountant, "/billingaccounts/shop"+bills["shop"], http.StatusOK, "shop-pay/statefulset/ledger", "shop-jobs", "web", "unselected")
}
