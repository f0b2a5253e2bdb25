package provider

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/database"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestPaddedVariables runs every mode and command with a byte order mark and a line
// ending around every variable. All must find the rows that an earlier release
// stored under the untrimmed cluster ID "prod\n". Those charges total 70037438
// micros.
func TestPaddedVariables(t *testing.T) {
	kube, db := apitest.Client(t), chargedDatabase(t, "prod\n")
	r := &replicas{WithWatch: kube, t: t, ns: apitest.Namespace(t, kube)}
	name := metav1.ObjectMeta{Namespace: r.ns, Name: "padded"}
	job := &v1alpha1.CostJob{ObjectMeta: name}
	if err := errors.Join(kube.Create(t.Context(), job), kube.Create(t.Context(), &v1alpha1.Offering{ObjectMeta: name})); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = kube.Delete(context.Background(), job) })
	opencost := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"code":200,"data":[{}]}`) }))
	t.Cleanup(opencost.Close)

	server := pgtest.Admin(t)
	r.environment = []string{runMainEnv + "=yes", "PGHOST=" + server.Host, fmt.Sprint("PGPORT=", server.Port)}
	// Without a cache directory, envtest's init creates one under the padded TMPDIR, a relative path.
	r.environment = append(r.environment, "XDG_CACHE_HOME="+t.TempDir())
	for name, value := range map[string]string{
		"POSTGRES_CONNECTION_STRING": db.DSN, "FINOPS_DB_SCHEMA": "public", "CLUSTER_ID": "prod", "HOURS_LOOKBACK": "1",
		"OPENCOST_CONNECTION_STRING": opencost.URL, "OPENCOST_AGGREGATE": "namespace,pod,container", "ENABLE_WEBHOOKS": "false",
		"OPENCOST_DEPLOYMENT_NAME": "opencost", "OPENCOST_DEPLOYMENT_NAMESPACE": r.ns, "POD_NAMESPACE": r.ns, "PGCONNECT_TIMEOUT": "30",
		"COSTJOB_NAMESPACE": r.ns, "COSTJOB_NAME": job.Name, "KUBECONFIG": apitest.Kubeconfig(t, "padded"), "TMPDIR": t.TempDir(),
	} {
		r.environment = append(r.environment, name+"=\uFEFF"+value+"\r\n")
	}
	for _, step := range []struct{ args, want string }{
		{"migrate", "up to date"},
		{"verify", "70037438 micros in all: 0 differences"},
		{"explain team-a/orders 2026-04", "70037438"},
		{"--mode=cronjob", `"cluster":"prod\n"`},
		{"--mode=collectionjob", `"cluster":"prod\n"`},
	} {
		cmd := exec.CommandContext(t.Context(), os.Args[0], strings.Fields(step.args)...)
		cmd.Env = r.environment
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), step.want) {
			t.Errorf("%s: want %s, got %v:\n%s", step.args, step.want, err, out)
		}
	}

	r.start()
	apitest.Eventually(t, "the mirrored Offering", func(ctx context.Context) error {
		return db.Pool.QueryRow(ctx, "SELECT FROM offerings WHERE name = 'padded'").Scan()
	})
	var ids string
	err := db.Pool.QueryRow(t.Context(), `SELECT string_agg(cluster_id, ',') FROM (
		SELECT cluster_id FROM offerings UNION SELECT cluster_id FROM allocation_hours UNION SELECT cluster_id FROM cluster_ids) AS ids`).Scan(&ids)
	if err != nil || ids != "prod\n" {
		t.Errorf("cluster IDs in use: %q, %v", ids, err)
	}
}

// A controller that starts during a database outage assumes the configured cluster
// ID. It must stop once it finds its rows under another spelling of that ID.
func TestControllerStopsAfterAssumingWrongClusterID(t *testing.T) {
	unavailable, cancel := context.WithCancel(t.Context())
	cancel()
	cfg := locate(unavailable, logr.Discard(), postgres.Config{DSN: chargedDatabase(t, "prod\n").DSN, Owner: postgres.Owner{ClusterID: "prod"}})
	connection, err := database.New(t.Context(), cfg, businessClock(0), logging.NewNopLogger())
	if err != nil {
		t.Fatal(err)
	}
	if err := connection.Start(t.Context()); !errors.Is(err, postgres.ErrWrongLocation) {
		t.Errorf("want ErrWrongLocation, got %v", err)
	}
}
