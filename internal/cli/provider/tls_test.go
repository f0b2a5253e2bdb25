package provider

import (
	"context"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

// TestConformanceCollectorsVerifyPrivateCAs runs both collectors as their CronJobs
// specify, against PostgreSQL with sslmode=verify-full and a fake OpenCost that
// requires TLS and a token. The test takes the kubelet's part.
func TestConformanceCollectorsVerifyPrivateCAs(t *testing.T) {
	db := pgtest.NewServer(t).Database()
	g := &fixture{Client: apitest.Client(t), t: t, db: db}
	opencost := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer valid" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		serveOneAllocation(w, r)
	}))
	t.Cleanup(opencost.Close)

	allocations := g.setupCharge()
	ns := allocations.Namespace
	charges := &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "charges"}}
	charges.Spec.Type = v1alpha1.CostJobTypeSubscriptionChargeCollection
	files := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "files"}, Data: map[string][]byte{
		"postgres.crt": enableTLS(t, db),
		"opencost.crt": pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: opencost.Certificate().Raw}),
		"token":        []byte("valid"),
	}}
	g.create(charges, files)

	dir := t.TempDir()
	common := []string{runMainEnv + "=yes", "KUBECONFIG=" + apitest.Kubeconfig(t, "tls"), "TMPDIR=" + t.TempDir()}
	launch(t, slices.Concat(common, []string{
		fmt.Sprintf("POSTGRES_CONNECTION_STRING=host=localhost port=%d user=postgres sslmode=verify-full sslrootcert=%s/postgres.crt", db.Pool.Config().ConnConfig.Port, dir),
		fmt.Sprintf(`COLLECTOR_SECRET_MOUNTS=[{"secretName":"files","mountPath":%q}]`, dir),
		"OPENCOST_CONNECTION_STRING=" + opencost.URL, "OPENCOST_CA_FILE=" + dir + "/opencost.crt", "OPENCOST_BEARER_TOKEN_FILE=" + dir + "/token",
		"OPENCOST_DEPLOYMENT_NAME=opencost", "OPENCOST_DEPLOYMENT_NAMESPACE=" + ns, "OPERATOR_IMAGE=finops:v1",
	}), "--skipDBConnection", "--costjob-namespaces="+ns, "--health-probe-bind-address=0", clockOffsetFlag(t, soonAfter))

	for _, j := range []*v1alpha1.CostJob{allocations, charges} {
		if p := g.startPod(j, common); p.exitCode() != 0 {
			t.Fatalf("CostJob %s failed:\n%s", j.Name, &p.output)
		}
	}
	// The current hour and the five before it; the two Subscriptions of setupCharge.
	got := g.lines(`SELECT (SELECT count(*) FROM provider_allocations) || ' hours, ' || count(DISTINCT subscription_uid) || ' charged'
		FROM subscription_charges JOIN subscriptions ON uid = subscription_uid WHERE namespace = $1`, ns)
	if want := "6 hours, 2 charged"; got[0] != want {
		t.Errorf("got %s, want %s", got[0], want)
	}

	files.Data["postgres.crt"] = files.Data["opencost.crt"]
	if err := g.Update(t.Context(), files); err != nil {
		t.Fatal(err)
	}
	if p := g.startPod(charges, common); p.exitCode() != 1 || !strings.Contains(p.output.String(), "unknown authority") {
		t.Errorf("want a certificate error with the wrong CA, got:\n%s", &p.output)
	}
}

// enableTLS gives a dedicated server a certificate for localhost and returns its CA.
func enableTLS(t *testing.T, db pgtest.DB) []byte {
	t.Helper()
	var dir string
	var owner syscall.Stat_t
	c, err := billingwebhook.SelfSigned([]string{"localhost"}, time.Now(), time.Hour)
	err = errors.Join(err, db.Pool.QueryRow(t.Context(), "SHOW data_directory").Scan(&dir))
	if err := errors.Join(err, syscall.Stat(dir, &owner)); err != nil {
		t.Fatal(err)
	}
	for file, content := range map[string][]byte{dir + "/server.crt": c.Cert, dir + "/server.key": c.Key} {
		if err := errors.Join(os.WriteFile(file, content, 0o600), os.Chown(file, int(owner.Uid), int(owner.Gid))); err != nil {
			t.Fatal(err)
		}
	}
	db.Run(t, "ALTER SYSTEM SET ssl = on")
	db.Run(t, "SELECT pg_reload_conf()")
	apitest.Eventually(t, "TLS to be enabled", func(ctx context.Context) error {
		return db.Pool.QueryRow(ctx, "SELECT WHERE current_setting('ssl')::boolean").Scan()
	})
	return c.Cert
}

// startPod waits for the CronJob of j and starts its container as a local process,
// with the variables and files that it takes from Secrets.
func (g *fixture) startPod(j *v1alpha1.CostJob, env []string) *process {
	g.t.Helper()
	get := func(name string, into client.Object) {
		apitest.Eventually(g.t, name, func(ctx context.Context) error {
			return g.Get(ctx, client.ObjectKey{Namespace: j.Namespace, Name: name}, into)
		})
	}
	secret := func(name string) map[string][]byte {
		s := &corev1.Secret{}
		get(name, s)
		return s.Data
	}
	cronJob := &batchv1.CronJob{}
	get(j.Name+"-cronjob", cronJob)
	pod := cronJob.Spec.JobTemplate.Spec.Template.Spec
	c := pod.Containers[0]
	for _, v := range c.Env {
		if from := v.ValueFrom; from != nil && from.SecretKeyRef != nil {
			v.Value = string(secret(from.SecretKeyRef.Name)[from.SecretKeyRef.Key])
		}
		env = append(env, v.Name+"="+v.Value)
	}
	for _, m := range c.VolumeMounts {
		volume := pod.Volumes[slices.IndexFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name })]
		if volume.Secret == nil {
			continue
		}
		for name, content := range secret(volume.Secret.SecretName) {
			if err := os.WriteFile(filepath.Join(m.MountPath, name), content, 0o600); err != nil {
				g.t.Fatal(err)
			}
		}
	}
	return launch(g.t, env, c.Args...)
}
