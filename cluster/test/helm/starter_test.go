//go:build linux

package helm

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/namespaces"
	"github.com/provider-finops/provider-finops/cluster/internal/prometheus"
	"github.com/provider-finops/provider-finops/cluster/node"
)

const (
	gettingStartedPage = "docs/getting-started.md"
	installPage        = "docs/operations/install.md"
	postgreSQLPage     = "docs/operations/postgresql.md"

	upgrade = "helm upgrade provider-finops oci://registry.example.org/finops/charts/provider-finops --version 0.2.0 " +
		"-n finops-operator-system --reset-then-reuse-values --wait "

	inChartDatabase = "kubectl exec finops-operator-postgresql-0 -n finops-operator-system -- psql -U finops -Atc "

	// A new database would record the example prices at another time.
	firstPrices = `"SELECT first_seen_at AT TIME ZONE 'UTC' FROM pricebooks WHERE example ORDER BY id LIMIT 1"`
	password    = "kubectl get secret finops-operator-postgresql -n finops-operator-system -o jsonpath='{.data.password}' | sha256sum"
)

var positiveTotal = regexp.MustCompile(`"total":\{"EUR":"[1-9]`)

// TestConformanceStarter follows the README from a cluster with Prometheus to the first amount,
// and the manual from there to another database.
func TestConformanceStarter(t *testing.T) {
	if !namespaces.Inside() {
		reexecForManual(t)
		return
	}
	m := startManual(t)
	contains := func(text string, wanted ...string) {
		t.Helper()
		for _, want := range wanted {
			if !strings.Contains(text, want) {
				t.Errorf("want %q in:\n%s", want, text)
			}
		}
	}

	t.Log("first number")
	ui := m.follow("README.md", "Install")
	showsAmount := func() {
		t.Helper()
		header, body := m.readPage(ui, "apis/billing.finops.stakater.com/v1alpha1/bills?by=meter")
		if !positiveTotal.Match(body) {
			t.Errorf("the page has no amount: %s", body)
		}
		contains(string(body), `"memory"`)
		t.Log(header.Values("Warning"), string(body))
	}
	showsAmount()
	contains(m.shell("kubectl finops bill -A --by meter"), "Example prices apply", "cpu", "memory")
	contains(m.shell("kubectl finops doctor || true"), "has example prices", "every Subscription can be billed", "the collectors are on schedule")
	m.follow(installPage, "Install the starter")
	contains(m.shell("head -c 5 drafts.pdf"), "%PDF-")
	credentials, history := m.shell(password), m.shell(inChartDatabase+firstPrices)
	keepsData := func() {
		t.Helper()
		contains(m.shell(password), credentials)
		contains(m.shell(inChartDatabase+firstPrices), history)
	}

	t.Log("own prices, a refused switch of the database, and an upgrade")
	m.follow(gettingStartedPage, "4. Set your prices")
	out, err := m.try(upgrade + "--set postgresql.enabled=false")
	if err == nil {
		t.Fatal("the upgrade succeeded")
	}
	contains(out, "database.switchTo=external")
	m.shell(upgrade + "--set networkPolicy.enabled=true")
	m.await("prices", "get", "pricebooks", "-A", "-o=jsonpath={.items[?(@.status.active==true)].metadata.name}")
	keepsData()

	t.Log("uninstall and reinstall")
	m.shell("helm uninstall provider-finops -n finops-operator-system --wait")
	m.await("", "get", "pods", m.inRelease, "--selector=app.kubernetes.io/name", "-o=name")
	_, afterPush, _ := strings.Cut(m.blocks("README.md", "Install"), "\n")
	m.shell(uiCommand.ReplaceAllString(afterPush, ""))
	keepsData()
	showsAmount()

	t.Log("move to another server")
	m.follow(postgreSQLPage, "Move to another server")
	m.await("", "get", "pods", m.inRelease, "--selector=app.kubernetes.io/name=finops-postgresql", "-o=name")
	m.await("1", "get", "deployment/finops-operator-controller-manager", m.inRelease, "-o=jsonpath={.status.readyReplicas}")
	psql := m.servers.Psql.Path + ` "$DSN" -Atc `
	contains(m.shell(psql+firstPrices), history)
	const lastRun = `"SELECT max(updated_at) FROM custom_meter_hours"`
	before := m.shell(psql + lastRun)
	m.shell(`for job in meters charges; do
		kubectl wait --for=create cronjob/$job-hourly-cronjob -n finops-operator-system --timeout=2m
		kubectl create job $job-moved --from=cronjob/$job-hourly-cronjob -n finops-operator-system
		kubectl wait --for=condition=Complete job/$job-moved -n finops-operator-system --timeout=3m
	done`)
	if m.shell(psql+lastRun) == before {
		t.Error("the collectors do not write to the new database")
	}
	showsAmount()
	m.shell(`POSTGRES_CONNECTION_STRING="$DSN" kubectl finops verify --database`)
}

// pastSeries give the preview two hours in which a pod uses two cores.
const pastSeries = `from -2h
up{job="kubelet", metrics_path="/metrics/cadvisor"} 1x119
up{job="kube-state-metrics"} 1x119
container_cpu_usage_seconds_total{namespace="shop", pod="web", id="/kubepods/pod1"} 0+120x119
`

// TestConformanceGettingStarted runs every command of that page.
func TestConformanceGettingStarted(t *testing.T) {
	if !namespaces.Inside() {
		reexecForManual(t)
		return
	}
	m := startManual(t)
	_, err := prometheus.Load(t.Context(), m.prometheus, strings.NewReader(pastSeries), time.Now())
	check(t, err)
	address, err := url.Parse(m.prometheus)
	check(t, err)
	m.shell(fmt.Sprintf(`sed 's/ADDRESS/%s/; s/PORT/%s/' cluster/test/helm/testdata/prometheus.yaml | kubectl apply -f -`, node.Address, address.Port()))
	m.kubectl("patch", "pod/prometheus", "--namespace=default", "--subresource=status", "--type=merge",
		fmt.Sprintf(`-p={"status": {"podIP": %q, "podIPs": [{"ip": %[1]q}]}}`, node.Address))

	m.follow(gettingStartedPage, "")
	if got := m.shell("head -c 5 acme.pdf"); got != "%PDF-" {
		t.Errorf("acme.pdf starts with %q", got)
	}
	draft := m.shell("kubectl finops statements --account acme --draft -o json")
	for _, want := range []string{"Acme GmbH", `"0.04"`} {
		if !strings.Contains(draft, want) {
			t.Errorf("the draft lacks %s", want)
		}
	}
}
