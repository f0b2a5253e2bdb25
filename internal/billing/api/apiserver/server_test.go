package apiserver_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/aggregationtest"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// get sends a request whose identity headers claim to be an administrator.
func get(t *testing.T, config *rest.Config, path string) (code int, body string, readErr error) {
	t.Helper()
	c, err := rest.HTTPClientFor(config)
	must(t, err)
	r, err := http.NewRequest(http.MethodGet, strings.TrimSuffix(config.Host, "/")+path, nil)
	must(t, err)
	r.Header = http.Header{"X-Remote-User": {"admin"}, "X-Remote-Group": {"system:masters"}}
	response, err := c.Do(r)
	if err != nil {
		return 0, "", err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	return response.StatusCode, string(text), err
}

func expect(t *testing.T, config *rest.Config, path string, wantCode int, wantText string) {
	t.Helper()
	if code, body, err := get(t, config, path); err != nil || code != wantCode || !strings.Contains(body, wantText) {
		t.Errorf("%s: got %d %s (%v), want %d with %s", path, code, body, err, wantCode, wantText)
	}
}

func awaitOK(t *testing.T, config *rest.Config, path string) {
	t.Helper()
	apitest.Eventually(t, path, func(context.Context) error {
		if code, body, _ := get(t, config, path); code != http.StatusOK {
			return errors.New(body)
		}
		return nil
	})
}

// The subtests share one kube-apiserver and run in order.
func TestAggregatedServer(t *testing.T) {
	const bills = api.Prefix + "/bills?period=2027-01"
	db := billingtest.New(t)
	db.Charge(db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "web"}), billingtest.Charge{Hour: billingtest.At("2027-01"), Hours: 700, Micros: 1})
	dsn, alterRole := pgtest.Role(t, db.DB)
	alterRole("NOLOGIN")
	c, err := aggregationtest.Start(t.Context(), t.TempDir(), audit.Settings{Database: postgres.Config{DSN: dsn}, ClusterID: billingtest.Cluster})
	must(t, err)
	t.Cleanup(func() { must(t, c.Stop()) })
	anonymous, proxy := c.Direct(billingwebhook.Certificate{}), c.Direct(c.Certificates[aggregationtest.ProxyName])

	t.Run("only reports need the database", func(t *testing.T) {
		for range 2 { // Before the first connection, and after it.
			alterRole("NOLOGIN")
			db.Exec(`SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity
				WHERE datname = current_database() AND application_name = 'provider-finops api'`)
			expect(t, anonymous, "/readyz", http.StatusOK, "ok")
			expect(t, c.Config, api.Prefix, http.StatusOK, `"verbs":["get"]`)
			expect(t, c.Config, bills, http.StatusServiceUnavailable, `"message":"the billing data is unavailable; try again later"`)
			alterRole("LOGIN")
			expect(t, c.Config, bills, http.StatusOK, `"total":{"EUR":"700"}`)
		}
	})

	t.Run("identity headers need the proxy's certificate", func(t *testing.T) {
		untrusted, err := aggregationtest.ClientCertificate(aggregationtest.ProxyName)
		must(t, err)
		for _, config := range []*rest.Config{anonymous, c.Direct(untrusted), c.Direct(c.Certificates[aggregationtest.OtherName])} {
			expect(t, config, bills, http.StatusUnauthorized, `"kind":"Status"`)
		}
		expect(t, proxy, bills, http.StatusOK, "700")
	})

	t.Run("the allowed names are reloaded", func(t *testing.T) {
		published := &corev1.ConfigMap{}
		must(t, c.Client.Get(t.Context(), client.ObjectKey{Namespace: "kube-system", Name: "extension-apiserver-authentication"}, published))
		patch := client.MergeFrom(published.DeepCopy())
		published.Data["requestheader-allowed-names"] = fmt.Sprintf("[%q,%q]", aggregationtest.ProxyName, aggregationtest.OtherName)
		must(t, c.Client.Patch(t.Context(), published, patch))
		awaitOK(t, c.Direct(c.Certificates[aggregationtest.OtherName]), bills)
	})

	t.Run("every namespace is authorized", func(t *testing.T) {
		meta := metav1.ObjectMeta{Namespace: "default", Name: "bills"}
		must(t, c.Client.Create(t.Context(), &rbacv1.Role{
			ObjectMeta: meta, Rules: []rbacv1.PolicyRule{{APIGroups: []string{api.Group}, Resources: []string{"bills"}, Verbs: []string{"list"}}},
		}))
		must(t, c.Client.Create(t.Context(), &rbacv1.RoleBinding{
			ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: "bills"}, Subjects: []rbacv1.Subject{{Kind: "Group", Name: "team"}},
		}))
		alice := rest.CopyConfig(c.Config)
		alice.Impersonate = rest.ImpersonationConfig{UserName: "alice", Groups: []string{"team"}}
		const own = api.Prefix + "/namespaces/default/bills"
		awaitOK(t, alice, own)
		expect(t, alice, own+"?namespace=acme", http.StatusForbidden, "acme") // It does not reveal that acme is absent.
		expect(t, c.Config, own+"?namespace=acme", http.StatusNotFound, "acme")
	})

	// One user has two slots and a queue of 16, so the 19th request is rejected.
	t.Run("a busy server rejects reports and serves discovery", func(t *testing.T) {
		tx, err := db.Pool.Begin(t.Context())
		must(t, err)
		_, err = tx.Exec(t.Context(), "LOCK TABLE subscription_charges")
		must(t, err)
		var requests sync.WaitGroup
		codes := make(chan int, 19)
		for range cap(codes) {
			requests.Go(func() {
				code, _, _ := get(t, c.Config, bills)
				codes <- code
			})
		}
		if code := <-codes; code != http.StatusTooManyRequests {
			t.Errorf("the first response is %d, want 429", code)
		}
		expect(t, c.Config, api.Prefix, http.StatusOK, "bills")
		must(t, tx.Rollback(t.Context()))
		requests.Wait()
	})

	// The export fails at the second Subscription's label, after 700 rows of the first.
	t.Run("a partial export is an error", func(t *testing.T) {
		db.Subscription(billingtest.Subscription{Namespace: "acme", Name: "broken"})
		db.Exec(`INSERT INTO subscriptions (cluster_id, id, generation, valid_from, uid, namespace, name, content_hash, offering_namespace, offering_name, spec, labels)
			OVERRIDING SYSTEM VALUE
			SELECT cluster_id, 99, 2, valid_from, uid, namespace, name, 'x', 'a', 'b', spec, '{"a": 1}' FROM subscriptions WHERE name = 'broken'`)
		if code, body, err := get(t, c.Config, api.Prefix+"/exports?period=2027-01&granularity=hour"); err == nil {
			t.Errorf("got a complete response %d of %d bytes, want an aborted one", code, len(body))
		}
		db.Exec("DELETE FROM subscriptions WHERE id = 99")
	})

	t.Run("accounts need get", func(t *testing.T) { tenants{t, c}.testAccounts(db) })
	t.Run("margins have their own permission", func(t *testing.T) { tenants{t, c}.testMargins() })
	t.Run("workloads are named where the caller may read", func(t *testing.T) { tenants{t, c}.testWorkloads(db) })
}
