package billing

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

// previewServer has the three hours before testNow, and a few minutes more. The shop requests 2 cores,
// 4 GiB and 100 GiB of storage, and uses less. The lab requests nothing, and uses half a core and 1 GiB.
func previewServer(t *testing.T) string {
	t.Helper()
	const gib = 1 << 30
	from := testNow.Add(-3*time.Hour - 10*time.Minute - 30*time.Second)
	var all []promtest.Series
	add := func(name, pairs string, first, increment float64) {
		labels := map[string]string{}
		for pair := range strings.FieldsSeq(pairs) {
			label, value, _ := strings.Cut(pair, "=")
			labels[label] = value
		}
		all = append(all, promtest.Series{Name: name, Labels: labels, Samples: promtest.Linear(from, testNow, time.Minute, first, increment)})
	}
	const kubelet, state = "job=kubelet instance=node ", "job=kube-state-metrics instance=state "
	add("up", kubelet, 1, 0)
	add("up", state, 1, 0)
	for _, name := range []string{"shop", "lab"} {
		pod := "namespace=" + name + " pod=web "
		add("container_cpu_usage_seconds_total", kubelet+pod+"id=/"+name, 0, 30)
		add("container_memory_working_set_bytes", kubelet+pod+"id=/"+name, gib, 0)
		add("container_start_time_seconds", kubelet+pod+"id=/"+name, float64(from.Unix()), 0)
		add("kube_pod_status_phase", state+pod+"uid=1 phase=Running", 1, 0)
	}
	const shop = state + "namespace=shop "
	add("kube_pod_container_resource_requests", shop+"pod=web uid=1 container=a resource=cpu", 2, 0)
	add("kube_pod_container_resource_requests", shop+"pod=web uid=1 container=a resource=memory", 4*gib, 0)
	add("kube_persistentvolumeclaim_resource_requests_storage_bytes", shop+"persistentvolumeclaim=a", 100*gib, 0)
	add("kube_persistentvolumeclaim_status_phase", shop+"persistentvolumeclaim=a phase=Bound", 1, 0)
	add("kube_persistentvolumeclaim_info", shop+"persistentvolumeclaim=a storageclass=ssd", 1, 0)
	add("disks", "namespace=shop pod=a class=ssd", 1, 0)
	add("disks", "namespace=shop pod=b class=ssd", 3, 0)
	add("disks", "namespace=lab pod=a class=hdd", 10, 0)
	server := promtest.Start(t)
	server.Load(t, all...)
	return server.URL
}

const previewHours = "2027-02-03T09..2027-02-03T11"

func tempFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file.yaml")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// runPreview previews three hours without a cluster, unless args say otherwise.
func runPreview(t *testing.T, server string, args ...string) outcome {
	t.Helper()
	return runPlugin(t, "", append([]string{"preview", "--kubeconfig", tempFile(t, ""), "--prometheus-url", server, "--period", previewHours}, args...)...)
}

func wantParts(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("%q is missing from:\n%s", part, got)
		}
	}
}

func finopsObject(kind, metadata, spec string) string {
	return fmt.Sprintf("---\napiVersion: finops.stakater.com/v1alpha1\nkind: %s\nmetadata: {%s}\nspec: {%s}\n", kind, metadata, spec)
}

// At these prices, the disks of the shop cost 4.00 an hour, and those of the lab 1.00.
var diskPrices = finopsObject("CustomMeter", "name: disks", "unit: Disk-Hours, prometheus: {type: Gauge, query: disks, classLabel: class}") +
	finopsObject("PriceBook", "name: list, namespace: finops", `currency: EUR, valuationMode: currency, customRates: [{meter: disks, class: ssd, price: "1"}, {meter: disks, class: hdd, price: "0.1"}]`)

func diskOffering(more string) string {
	return finopsObject("Offering", "name: disks, namespace: finops", "pricing: {customMeters: [{name: disks}], "+more+"}")
}

func diskSubscription(namespace, more string) string {
	return finopsObject("Subscription", "name: disks, namespace: "+namespace, "offeringRef: {name: disks, namespace: finops}, usageSources: [{namespace: "+namespace+"}], "+more)
}

func diskSet(selector string) string {
	return finopsObject("SubscriptionSet", "name: all", "namespaceSelector: {"+selector+"}, template: {spec: {offeringRef: {name: disks, namespace: finops}}}")
}

func TestPreview(t *testing.T) {
	server := previewServer(t)
	for name, test := range map[string]func(*testing.T, string){
		"Defaults": testPreviewDefaults, "Manifests": testPreviewManifests, "BadInput": testPreviewBadInput,
		"Write": testPreviewWrite, "WrittenFiles": testPreviewWrittenFiles, "Cluster": testPreviewCluster, "CloudBill": testPreviewCloudBill,
	} {
		t.Run(name, func(t *testing.T) { test(t, server) })
	}
}

func testPreviewDefaults(t *testing.T, server string) {
	table := runPreview(t, server).wantCode(t, 0)
	wantEqual(t, `Preview for 2027-02-03T09..2027-02-03T11 (UTC), at EXAMPLE PRICES

NAMESPACE        CPU     MEMORY    STORAGE      TOTAL
shop        0.19 EUR   0.05 EUR   0.05 EUR   0.28 EUR
lab         0.05 EUR   0.01 EUR          -   0.06 EUR
TOTAL       0.23 EUR   0.06 EUR   0.05 EUR   0.34 EUR

To use your own prices, add --write DIR, edit DIR/20-prices.yaml and run preview -f DIR.
`, table.stdout)
	wantEqual(t, "", table.stderr)

	week := runPlugin(t, "", "preview", "--prometheus-url", server, "-o", "json").wantCode(t, 0)
	wantParts(t, week.stdout, `"from": "2027-01-27T12:00:00Z"`, `"to": "2027-02-03T12:00:00Z"`, `"examplePrices": true`,
		"data begins in hour 2027-02-03T08:00:00Z, so the first 164 of 168 hours have no usage")

	dir := t.TempDir()
	runPreview(t, server, "--dir", dir, "-n", "shop").wantCode(t, 0)
	drafts, _ := filepath.Glob(filepath.Join(dir, "*"))
	wantEqual(t, []string{filepath.Join(dir, "draft-2027-02-shop-EUR.pdf")}, drafts)
	title := strings.Join(strings.Split("DRAFT statement at example prices for shop", ""), "\x00") // In UTF-16.
	wantEqual(t, true, strings.Contains(runPreview(t, server, "-o", "pdf", "-n", "shop").wantCode(t, 0).stdout, title))
}

func testPreviewManifests(t *testing.T, server string) {
	const wholeMonth = "this-month" // The series have 3 hours and 11 minutes of it.
	plain := diskPrices + diskOffering("")
	account := finopsObject("BillingAccount", "name: acme", `namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}, minimum: {amount: "50", currency: EUR}`)
	cases := map[string]struct {
		reason, manifests string
		args              []string
		rows              string // The CSV by namespace, without the currency.
		warning           string
	}{
		"Implied":   {reason: "Every namespace pays.", manifests: diskPrices, rows: "lab,3 shop,12"},
		"Namespace": {reason: "-n selects Subscriptions.", manifests: diskPrices, args: []string{"-n", "lab"}, rows: "lab,3"},
		"Workloads": {reason: "The usage divides the charge.", manifests: diskPrices, args: []string{"--by", "day,workload"}, rows: "2027-02-03,lab/pod/a,3 2027-02-03,shop/pod/a,3 2027-02-03,shop/pod/b,9"},
		"NoRate": {
			reason: "Usage without a rate is reported.", manifests: strings.Replace(diskPrices, "class: hdd", "class: tape", 1),
			rows: "shop,12", warning: "meter disks/hdd: 30 Disk-Hours in lab are not charged, because the PriceBook has no rate",
		},
		"NoSubscription": {
			reason: "Usage without a payer is reported.", manifests: plain + diskSubscription("shop", ""),
			rows: "shop,12", warning: "30 Disk-Hours in lab are not charged, because no active Subscription",
		},
		"Dates": {
			reason:    "Only the minutes between the dates count.",
			manifests: plain + diskSubscription("shop", "startsAt: 2027-02-03T09:15:00Z, endsAt: 2027-02-03T10:45:00Z"), args: []string{"-n", "shop"},
			rows: "shop,6", warning: "6 Disk-Hours in shop are not charged",
		},
		"ParentEnds": {
			reason:    "A child ends with its parent.",
			manifests: plain + diskSubscription("shop", "endsAt: 2027-02-03T10:30:00Z") + diskSubscription("lab", "parent: {subscriptionRef: {name: disks, namespace: shop}}"),
			rows:      "lab,1.5 shop,6", warning: "21 Disk-Hours in lab, shop are not charged",
		},
		"NoParent": {
			reason: "The gates apply.", manifests: plain + diskSubscription("lab", "parent: {subscriptionRef: {name: disks, namespace: shop}}"),
			warning: "Subscription lab/disks: not charged, because the dates exclude the period, or the parent",
		},
		"NoOffering": {reason: "The gates apply.", manifests: diskPrices + diskSubscription("lab", ""), warning: "offering finops/disks does not exist"},
		"Target": {
			reason: "A target is not read.", manifests: plain + diskSubscription("lab", "lifecycle: {targetRef: {apiVersion: v1, kind: Service, name: a, namespace: lab}}"),
			rows: "lab,3", warning: "assumes that spec.lifecycle.targetRef exists",
		},
		"SetAndSubscription": {
			reason: "A set does not bill usage twice.", manifests: plain + diskSet("") + diskSubscription("shop", ""),
			rows: "lab,3 shop,12", warning: "namespace shop: skipped by SubscriptionSet all (AlreadyMetered)",
		},
		"SetTakesOver": {
			reason:    "A set subscribes a namespace a minute after its own Subscription has ended: 1 + 119/60 hours at 4.00.",
			manifests: plain + diskSet("") + diskSubscription("shop", "endsAt: 2027-02-03T10:00:00Z"),
			rows:      "lab,3 shop,11.933333", warning: "skipped by SubscriptionSet all (AlreadyMetered) until 2027-02-03T10:01:00Z",
		},
		"SetAndSuccessor": {
			reason: "A set waits until the successor has ended too.",
			manifests: plain + diskSet("") + diskSubscription("shop", "endsAt: 2027-02-03T10:00:00Z") +
				strings.Replace(diskSubscription("shop", "startsAt: 2027-02-03T10:00:00Z, endsAt: 2027-02-03T11:29:00Z"), "name: disks", "name: next", 1),
			rows: "lab,3 shop,11.933333", warning: "until 2027-02-03T11:30:00Z",
		},
		"LastFeePeriod": {
			reason:    "The hour after the last boundary is not charged yet.",
			manifests: diskPrices + diskOffering("subscriptionFee: {tickAlignment: ActivatedAt, period: 2h, priceMicros: 1000000}") + diskSet(""),
			rows:      "lab,4 shop,13", warning: "the fee from 2027-02-03T11:00:00Z is left out",
		},
		"RateWithoutMeter": {
			reason: "One's own meter replaces the shipped ones.", manifests: strings.Replace(diskPrices, "customRates: [", `customRates: [{meter: cpu, price: "1"}, `, 1),
			rows: "lab,3 shop,12", warning: "the rates for cpu price nothing",
		},
		"UnknownNamespace": {reason: "An empty result is explained.", manifests: diskPrices, args: []string{"-n", "shpo"}, warning: "namespace shpo: nothing is shown"},
		"Twice": {
			reason: "A set does not wait for a later Subscription.", manifests: plain + diskSet("") + diskSubscription("shop", "startsAt: 2027-02-03T11:00:00Z"),
			rows: "lab,3 shop,16", warning: "4 Disk-Hours in shop are charged to several Subscriptions",
		},
		"HourlyFee": {
			reason:    "A namespace that only the series have pays fees too.",
			manifests: diskPrices + diskOffering("subscriptionFee: {tickAlignment: HourBoundary, period: 1h, priceMicros: 1000000}") + diskSet(""), rows: "lab,6 shop,15",
		},
		"MonthlyFee": {
			reason:    "A fee counts when its period ends.",
			manifests: diskPrices + diskOffering("subscriptionFee: {tickAlignment: MonthBoundary, period: 1mo, priceMicros: 1000000}") + diskSet(""),
			rows:      "lab,3 shop,12", warning: "Subscriptions lab/all, shop/all: the fee is left out",
		},
		"OpenCost": {
			reason:    "Built-in meters cannot be measured.",
			manifests: strings.Replace(diskPrices, "currency: EUR", `currency: EUR, rates: {cpuHour: "1"}`, 1) + diskOffering("resourcePricing: [{name: cpuHour}]") + diskSet(""),
			rows:      "lab,3 shop,12", warning: "Offering finops/disks: the usage in resourcePricing is left out",
		},
		"PartOfMonth": {reason: "Contracts count in a month's first hour.", manifests: diskPrices + account, rows: "lab,3 shop,12", warning: "credits of 2027-02 are left out"},
		"MonthSoFar": {
			reason: "A minimum is not prorated.", manifests: diskPrices + account, args: []string{"--period", wholeMonth, "--by", "account"},
			rows: ",3.183333 acme,50", warning: "credits of 2027-02 apply in full",
		},
		"NoData":     {reason: "An empty period is explained.", manifests: diskPrices, args: []string{"--period", "2027-01-05T01"}, warning: "Prometheus has no data"},
		"OtherKinds": {reason: "No object is dropped silently.", manifests: diskPrices + "---\n{apiVersion: v1, kind: Secret, metadata: {name: a}}", rows: "lab,3 shop,12", warning: `Secret "a"`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := runPreview(t, server, append([]string{"-f", tempFile(t, tc.manifests), "--by", "namespace", "-o", "csv"}, tc.args...)...).wantCode(t, 0)
			var rows []string
			for _, row := range strings.Fields(got.stdout)[1:] {
				rows = append(rows, strings.TrimSuffix(strings.TrimRight(strings.Replace(row, ",EUR", "", 1), "0"), "."))
			}
			if strings.Join(rows, " ") != tc.rows || !strings.Contains(got.stderr, tc.warning) || tc.warning == "" && got.stderr != "" {
				t.Errorf("%s\ngot %q and %s\nwant %q and %s", tc.reason, rows, got.stderr, tc.rows, tc.warning)
			}
		})
	}
}

func testPreviewBadInput(t *testing.T, server string) {
	cases := map[string]struct {
		old, new, flag string
		code           int
		want           string
	}{
		"UnknownField": {"classLabel", "classLable", "", exitUsage, `file.yaml": invalid CustomMeter "disks": unknown field "spec.prometheus.classLable"`},
		"Type":         {`price: "1"`, "price: 1", "", exitUsage, `invalid PriceBook "finops/list": `},
		"Rule":         {"type: Gauge", "type: Gauge, subtractQuery: a", "", exitUsage, "subtractQuery"},
		"Namespace":    {", namespace: finops", "", "", exitUsage, "metadata.namespace: Required value"},
		"Version":      {"v1alpha1", "v1", "", exitUsage, "apiVersion must be finops.stakater.com/v1alpha1"},
		"Repeated":     {diskPrices, diskPrices + diskPrices, "", exitUsage, "already has it"},
		"NoManifest":   {diskPrices, "a: b", "", exitUsage, "expected a manifest"},
		"Empty":        {diskPrices, "", "", exitUsage, "-f has no CustomMeter"},
		"Unpriced":     {"name: disks", "name: tapes", "", exitUsage, "prices no meter"},
		"Query":        {"query: disks", "query: sum(disks", "", exitFailed, `meter "disks": cannot measure hour 2027-02-03T09:00:00Z`},
		"Future":       {"", "", "--period=2027-02-03T12", exitUsage, "no hour of --period"},
		"Database":     {"", "", "--database", exitUsage, "preview reads no database"},
		"Timeout":      {"", "", "--prometheus-timeout=0s", exitUsage, "invalid --prometheus-timeout 0s"},
		"Overwrite":    {"", "", "--write=.", exitUsage, "the directory is not empty"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			args := append([]string{"-f", tempFile(t, strings.Replace(diskPrices, tc.old, tc.new, 1))}, strings.Fields(tc.flag)...)
			wantParts(t, runPreview(t, server, args...).wantCode(t, tc.code).stderr, tc.want)
		})
	}
}

func previewTotal(t *testing.T, o outcome) bill.Sums {
	t.Helper()
	return decodeJSON[struct{ Total bill.Sums }](t, o.wantCode(t, 0).stdout).Total
}

func testPreviewWrite(t *testing.T, server string) {
	dir := filepath.Join(t.TempDir(), "billing")
	first := runPreview(t, server, "--write", dir, "-o", "json", "--prometheus-header", "X-Key: hunter2")
	want := bill.Sums{"EUR": 3 * (2.5*31_000 + 5*4_200 + 100*150)}
	wantEqual(t, want, previewTotal(t, first))
	wantParts(t, first.stderr, "-f "+dir+"/chart/values.yaml\n", "kubectl apply -f "+dir+"\n")
	wantEqual(t, want, previewTotal(t, runPreview(t, server, "-f", dir, "-o", "json")))
	for _, name := range []string{"10-meters.yaml", "20-prices.yaml", "30-offerings.yaml", "60-sets.yaml", valuesFile} {
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || strings.Contains(string(data), "hunter2") {
			t.Errorf("%s: error %v, content:\n%s", name, err, data)
		}
	}
}

func testPreviewWrittenFiles(t *testing.T, server string) {
	dir := filepath.Join(t.TempDir(), "all")
	if got := runPreview(t, server, "--write", dir).wantCode(t, 0); strings.Contains(got.stdout, "--write") {
		t.Errorf("--write is suggested after it was used:\n%s", got.stdout)
	}
	again := runPreview(t, server, "-f", dir).wantCode(t, 0)
	wantEqual(t, "", again.stderr) // No pod has a GPU.
	wantParts(t, again.stdout, "enter them in PriceBook finops-operator-system/example-prices and remove spec.example")

	mistyped := finopsObject("CustomMeter", "name: gpu", "unit: GPU-Hours, prometheus: {type: Gauge, query: gups}")
	wantParts(t, runPreview(t, server, "-f", tempFile(t, mistyped)).wantCode(t, 0).stderr, "meter gpu: the query returns no series")

	dir = filepath.Join(t.TempDir(), "storage")
	storage := finopsObject("CustomMeter", "name: storage", "unit: GiB-Hours, prometheus: {type: Gauge, query: disks}")
	runPreview(t, server, "-f", tempFile(t, storage), "--write", dir).wantCode(t, 0)
	prices, err := os.ReadFile(filepath.Join(dir, "20-prices.yaml"))
	if text := string(prices); err != nil || !strings.Contains(text, "meter: storage") || strings.Contains(text, "cpu") {
		t.Errorf("want only the rate of storage, got error %v and:\n%s", err, text)
	}
	runPreview(t, server, "-f", dir).wantCode(t, 0)
}

// testPreviewCluster uses an API server that has Prometheus in two namespaces, and a labeled shop.
func testPreviewCluster(t *testing.T, server string) {
	target, _ := url.Parse(server)
	const service = `{"metadata": {"namespace": %q, "name": "prometheus-operated"}, "spec": {"ports": [{"port": 9090}]}}`
	const proxy = "/api/v1/namespaces/%s/services/http:prometheus-operated:9090/proxy"
	api := http.NewServeMux()
	respond := func(path, body string) {
		api.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, body)
		})
	}
	respond("/api/v1/services", fmt.Sprintf(`{"items": [`+service+", "+service+"]}", "a", "b"))
	respond("/api/v1/namespaces", `{"apiVersion": "meta.k8s.io/v1", "kind": "PartialObjectMetadataList", "items": [{"metadata": {"name": "shop", "labels": {"tier": "paid"}}}]}`)
	for _, namespace := range []string{"a", "b"} {
		prefix := fmt.Sprintf(proxy, namespace)
		api.Handle(prefix+"/", http.StripPrefix(prefix, httputil.NewSingleHostReverseProxy(target)))
	}
	cluster := httptest.NewServer(api)
	defer cluster.Close()
	args := []string{
		"preview", "--kubeconfig", tempFile(t, ""), "--server", cluster.URL, "--period", previewHours, "-o", "json",
		"-f", tempFile(t, diskPrices+diskOffering("")+diskSet("matchLabels: {tier: paid}")),
	}

	wantParts(t, runPlugin(t, "", args...).wantCode(t, exitUsage).stderr, "--prometheus-service a/prometheus-operated", "--prometheus-service b/prometheus-operated")
	chosen := runPlugin(t, "", append(args, "--prometheus-service", "b/prometheus-operated")...)
	wantEqual(t, bill.Sums{"EUR": 12_000_000}, previewTotal(t, chosen))
	wantParts(t, chosen.stderr, "Using Prometheus at b/prometheus-operated:9090", "namespace lab: not found in the cluster")
}

func TestPreviewStopsWhenInterrupted(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // Only then does the server notice that the client has left.
		interrupt()
		<-r.Context().Done()
	}))
	defer server.Close()
	manifests := tempFile(t, diskPrices)
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)

	var stdout, stderr strings.Builder
	code := Run(ctx, []string{"preview", "--prometheus-url", server.URL, "-f", manifests, "--write", filepath.Join(dir, "billing")}, Environment{
		Getenv: func(string) string { return "" }, Now: func() time.Time { return testNow }, Stdout: &stdout, Stderr: &stderr,
	})
	left, _ := filepath.Glob(filepath.Join(dir, "*"))
	if code != exitFailed || stdout.Len() > 0 || len(left) > 0 || stderr.String() != "error: context canceled\n" {
		t.Errorf("exit code %d, files %q, output:\n%s%s", code, left, &stdout, &stderr)
	}
}
