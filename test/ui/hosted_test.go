package ui

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/billing/api"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/aggregationtest"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
	"github.com/provider-finops/provider-finops/internal/testkit/oidctest"
	"github.com/provider-finops/provider-finops/internal/testkit/providertest"
	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

// hostedClaims gives each user of hosted.test.js a group. The API server requires the claim cluster.
func hostedClaims(user string, refreshed bool) map[string]any {
	if user == "stranger" || user == "renewed" && !refreshed {
		return nil
	}
	group := map[string]string{"alice": "acme-finance", "renewed": "acme-finance", "bob": "buyers", "fiona": "finance"}[user]
	return map[string]any{"cluster": "test", "groups": []string{group}}
}

// TestConformanceHostedPage runs the containers of the chart's Deployment as processes, in
// front of a real API server and the billing API. The issuer and the Ingress are stand-ins.
func TestConformanceHostedPage(t *testing.T) {
	chromium, err := exec.LookPath(cmp.Or(os.Getenv("CHROMIUM"), "chromium"))
	if err != nil {
		t.Fatalf("install Chromium, or set CHROMIUM to its path: %v", err)
	}
	if command(t, "npm", "ls").Run() != nil {
		run(t, command(t, "npm", "ci"))
	}
	programs := map[string]string{"ui": providertest.Binary(t), "oauth2-proxy": tooltest.Path(t, "oauth2-proxy")}
	issuer := oidctest.Start(t, hostedClaims)
	cluster := startTenants(t, issuer)
	clusterCA := filepath.Join(t.TempDir(), "ca.crt")
	must(t, os.WriteFile(clusterCA, cluster.CAData, 0o600))

	page, probes, proxy := providertest.FreeAddress(t), providertest.FreeAddress(t), providertest.FreeAddress(t)
	ingress := httptest.NewTLSServer(httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: proxy}))
	t.Cleanup(ingress.Close)
	pod := renderPod(t, "ui.url="+ingress.URL+"/bills", "ui.ingress.enabled=false", "ui.oauth2Proxy.issuerURL="+issuer.URL,
		"ui.oauth2Proxy.clientID="+oidctest.ClientID, "ui.oauth2Proxy.existingSecret=oidc", "ui.oauth2Proxy.caSecret=ca", "ui.oauth2Proxy.refresh=1s",
		fmt.Sprintf("ui.extraArgs={--debug,--ui-api-server=%s,--clock-offset=%s}", cluster.Host, time.Until(billingtest.At("2027-01-19T12")))) //nolint:forbidigo // The page's clock is set to the month of the charges.

	// Only the pod's ports and mounts are replaced.
	local := strings.NewReplacer("127.0.0.1:8080", page, "=:8081", "="+probes, "=:4180", "="+proxy,
		"/etc/finops/cluster/ca.crt", clusterCA, "/etc/finops/issuer/ca.crt", issuer.CAFile)
	secret := map[string]string{"client-secret": oidctest.ClientSecret, "cookie-secret": "cookie-secret-of-the-test-32byte"}
	for _, container := range pod.Containers {
		cmd := exec.Command(programs[container.Name])
		cmd.Env = []string{}
		for _, arg := range container.Args {
			cmd.Args = append(cmd.Args, local.Replace(arg))
		}
		for _, variable := range container.Env {
			cmd.Env = append(cmd.Env, variable.Name+"="+secret[variable.ValueFrom.SecretKeyRef.Key])
		}
		start(t, cmd, func() []string { return append(issuer.Issued(), secret["client-secret"], secret["cookie-secret"]) })
		for _, probe := range []*corev1.Probe{container.LivenessProbe, container.ReadinessProbe} {
			address := map[string]string{"probes": probes, "http": proxy}[probe.HTTPGet.Port.StrVal]
			await(t, http.DefaultClient, "http://"+address+probe.HTTPGet.Path, http.StatusOK)
		}
	}
	await(t, http.DefaultClient, "http://"+page+"/bills"+api.Prefix+"/bills", http.StatusUnauthorized)

	node := command(t, "node", "--test-reporter=spec", "hosted.test.js")
	node.Env = append(os.Environ(), "CHROMIUM="+chromium, "PAGE="+ingress.URL+"/bills/")
	run(t, node)
}

// startTenants returns an API server that trusts the issuer. In January 2027, the namespace acme
// owes 1,234.56 EUR, and the account globex owes 777.77 EUR for its namespace globex-prod.
func startTenants(t *testing.T, issuer *oidctest.Issuer) *rest.Config {
	t.Helper()
	db := billingtest.New(t)
	cluster, err := aggregationtest.StartWithFlags(t.Context(), t.TempDir(), audit.Settings{Database: postgres.Config{DSN: db.DSN}, ClusterID: billingtest.Cluster},
		map[string]string{
			"oidc-issuer-url": issuer.URL, "oidc-client-id": oidctest.ClientID, "oidc-ca-file": issuer.CAFile, "oidc-required-claim": "cluster=test",
			"oidc-username-claim": "email", "oidc-groups-claim": "groups", "oidc-groups-prefix": "oidc:",
		})
	must(t, err)
	t.Cleanup(func() { must(t, cluster.Stop()) })
	create := func(manifest string) string {
		o := &unstructured.Unstructured{}
		must(t, yaml.Unmarshal([]byte(manifest), &o.Object))
		must(t, cluster.Client.Create(t.Context(), o))
		return string(o.GetUID())
	}

	for namespace, micros := range map[string]int64{"acme": 1234_560_000, "acme-labs": 0, "globex-prod": 777_770_000} {
		tenant, _, _ := strings.Cut(namespace, "-")
		s := db.Subscription(billingtest.Subscription{Namespace: namespace, Name: "app", NamespaceLabels: billingtest.Tenant(tenant)})
		db.Charge(s, billingtest.Charge{Hour: billingtest.At("2027-01-10"), Micros: micros})
		db.Exec("INSERT INTO subscription_namespaces (cluster_id, namespace_uid, subscription_uid) VALUES ($1, $2, $3)",
			billingtest.Cluster, create(`{apiVersion: v1, kind: Namespace, metadata: {name: `+namespace+`}}`), s.UID)
	}
	db.Account(billingtest.Account{Name: "globex", UID: create(`{apiVersion: finops.stakater.com/v1alpha1, kind: BillingAccount,
    metadata: {name: globex}, spec: {namespaceSelector: {matchLabels: {stakater.com/tenant: globex}}}}`)})

	shipped, err := os.ReadFile("../../cluster/install/billing-api/10-access.yaml")
	must(t, err)
	for manifest := range strings.SplitSeq(string(shipped), "\n---\n") {
		if strings.Contains(manifest, "\nkind: ClusterRole") {
			create(manifest)
		}
	}
	create(`{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: account-globex},
    rules: [{apiGroups: [finops.stakater.com], resources: [billingaccounts], resourceNames: [globex], verbs: [get]}]}`)
	const viewer = "finops-operator-billing-viewer-role"
	for _, b := range []struct{ kind, namespace, role, group, user, path string }{
		{"RoleBinding", "acme", viewer, "acme-finance", "alice", "/namespaces/acme"},
		{"RoleBinding", "acme-labs", viewer, "acme-finance", "alice", "/namespaces/acme-labs"},
		{"ClusterRoleBinding", "", "account-globex", "buyers", "bob", "/billingaccounts/globex"},
		{"ClusterRoleBinding", "", viewer, "finance", "fiona", ""},
	} {
		create(fmt.Sprintf(`{apiVersion: rbac.authorization.k8s.io/v1, kind: %s, metadata: {name: %s, namespace: %q},
    roleRef: {kind: ClusterRole, name: %s}, subjects: [{kind: Group, name: "oidc:%[2]s"}]}`, b.kind, b.group, b.namespace, b.role))
		// The API server reads the issuer's keys and the bindings in the background.
		config := rest.AnonymousClientConfig(cluster.Config)
		config.BearerToken = issuer.IDToken(b.user, false)
		c, err := rest.HTTPClientFor(config)
		must(t, err)
		await(t, c, strings.TrimSuffix(config.Host, "/")+api.Prefix+b.path+"/bills", http.StatusOK)
	}
	return cluster.Config
}

// renderPod returns the pod of the page with the given chart values.
func renderPod(t *testing.T, values ...string) corev1.PodSpec {
	t.Helper()
	helm := exec.Command(tooltest.Path(t, "helm"), "template", "../../cluster/charts/provider-finops", "--kube-version=1.30.0",
		"--show-only=templates/ui.yaml", "--set=billingAPI.enabled=true,ui.enabled=true,"+strings.Join(values, ","))
	helm.Stderr = t.Output()
	manifests, err := helm.Output()
	must(t, err)
	var deployment appsv1.Deployment
	for manifest := range strings.SplitSeq(string(manifests), "\n---\n") {
		if strings.Contains(manifest, "\nkind: Deployment\n") {
			must(t, yaml.UnmarshalStrict([]byte(manifest), &deployment))
		}
	}
	return deployment.Spec.Template.Spec
}

// start runs a server until the test ends. It must then exit cleanly, and have logged no secret.
func start(t *testing.T, cmd *exec.Cmd, secrets func() []string) {
	t.Helper()
	var log strings.Builder
	cmd.Stdout, cmd.Stderr = &log, &log
	must(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM) // Wait reports an earlier exit.
		if err := cmd.Wait(); err != nil {
			t.Errorf("%s: %v", cmd.Path, err)
		}
		for _, secret := range secrets() {
			if strings.Contains(log.String(), secret) {
				t.Errorf("%s logged the secret %s", cmd.Path, secret)
			}
		}
		if t.Failed() {
			t.Logf("%s:\n%s", cmd, &log)
		}
	})
}

func await(t *testing.T, c *http.Client, address string, want int) {
	t.Helper()
	apitest.Eventually(t, address, func(context.Context) error {
		response, err := c.Get(address)
		if err != nil {
			return err
		}
		_ = response.Body.Close()
		if response.StatusCode != want {
			return fmt.Errorf("got %s, want %d", response.Status, want)
		}
		return nil
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
