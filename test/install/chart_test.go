package install

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

const allFeatures = "--set=networkPolicy.enabled=true,serviceMonitor.enabled=true,prometheusRule.enabled=true,opencost.tenantOperator=true"

// The chart must render the same objects as the plain manifests, apart from Helm's
// labels, the pod annotations and the name of the certificate's Secret. Only the plain
// manifests make the Secret for Prometheus optional.
func TestChartMatchesPlainManifests(t *testing.T) {
	want := parse(t,
		strings.NewReplacer("webhook-server-cert", "finops-operator-serving-cert", "optional: true", "").Replace(kustomize(t, "cluster/install/cert-manager")),
		kustomize(t, "cluster/install/tenant-isolation"),
		read(t, root+"examples/collectors/costjobs.yaml"))
	delete(want, "Namespace/finops-operator-system")

	got := render(t, "--include-crds", "--no-hooks", "--set=prometheus.existingSecret=finops-operator-prometheus-config,costJobs.meters.enabled=false",
		"--set=certManager.enabled=true,networkPolicy.enabled=true,opencost.existingSecret=finops-operator-opencost-config")
	unstructured.RemoveNestedField(got[deployment], "spec", "template", "metadata", "annotations")
	for _, o := range got {
		for _, label := range []string{"app.kubernetes.io/instance", "app.kubernetes.io/managed-by", "helm.sh/chart"} {
			unstructured.RemoveNestedField(o, "metadata", "labels", label)
		}
		if labels, _, _ := unstructured.NestedMap(o, "metadata", "labels"); len(labels) == 0 {
			unstructured.RemoveNestedField(o, "metadata", "labels")
		}
	}
	equal(t, "objects", want, got)
}

func TestChartLint(t *testing.T) {
	_, err := run(tooltest.Path(t, "helm"), "lint", "--strict", "--kube-version=1.30.0", chart, allFeatures)
	check(t, err)
}

func TestChartNamespaces(t *testing.T) {
	// YAML reads 123 as a number, and opencost is also a namespace of the plain manifests.
	for _, namespace := range []string{"123", "opencost"} {
		for key, o := range render(t, allFeatures, "--namespace="+namespace, "--set=opencost.namespace=costs,certManager.enabled=true") {
			if strings.Contains(toJSON(t, o), "finops-operator-system") {
				t.Errorf("%s refers to the default namespace", key)
			}
			want := namespace
			if strings.HasSuffix(key, "-opencost") || strings.HasSuffix(key, "-tenant-operator") {
				want = "costs"
			}
			if got, found, _ := unstructured.NestedFieldNoCopy(o, "metadata", "namespace"); found {
				equal(t, key, want, got)
			}
		}
	}
}

// The CA bundle of each webhook must verify the generated certificate.
func TestChartCertificate(t *testing.T) {
	o := render(t, "--namespace=billing")
	secret := "Secret/" + o.get(t, deployment, "{..secretName}")
	for _, i := range []string{"0", "1", "2", "3", "4", "5"} {
		verifyCertificate(t, o, secret, o.get(t, webhooks, "{.webhooks["+i+"].clientConfig.caBundle}"), "finops-operator-webhook-service.billing.svc")
	}
}

// verifyCertificate checks a TLS Secret against a base64-encoded CA bundle.
func verifyCertificate(t *testing.T, o objects, secret, caBundle, host string) {
	t.Helper()
	decode := func(text string) []byte {
		data, err := base64.StdEncoding.DecodeString(text)
		check(t, err)
		return data
	}
	pair, err := tls.X509KeyPair(decode(o.get(t, secret, `{.data.tls\.crt}`)), decode(o.get(t, secret, `{.data.tls\.key}`)))
	check(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(decode(caBundle))
	_, err = pair.Leaf.Verify(x509.VerifyOptions{Roots: roots, DNSName: host})
	check(t, err)
}

// The settings in testdata/values.yaml must reach the rendered objects.
func TestChartValues(t *testing.T) {
	o := render(t, "--values=testdata/values.yaml")
	for name, want := range map[string]string{
		"POSTGRES_CONNECTION_STRING": `{"key":"uri","name":"db-app"}`,
		"OPENCOST_BEARER_TOKEN":      `{"key":"token","name":"opencost-token"}`,
		"OPENCOST_CA_FILE":           "/etc/finops/opencost/ca.crt",
		"COLLECTOR_SECRET_MOUNTS":    `[{"mountPath":"/etc/finops/postgres","secretName":"db-ca"},{"mountPath":"/etc/finops/opencost","secretName":"opencost-ca"}]`,
		"OPERATOR_IMAGE":             "registry.example.org:5000/finops:1.10",
		"IMAGE_PULL_SECRETS":         `[{"name":"registry"}]`,
		"CLUSTER_ID":                 `eu: "west" #1`,
		"FINOPS_DB_SCHEMA":           "billing",
		"MTO_ENABLED":                "true",
		"SETTLE_DELAY":               "10m",
	} {
		variable := `{..env[?(@.name=="` + name + `")]`
		equal(t, name, want, o.get(t, deployment, variable+".value}"+variable+".valueFrom.secretKeyRef}"))
	}
	for _, tc := range []struct{ object, path, want string }{
		{deployment, "{.spec.replicas} {..args[-1]}", "2 --detect-parent-cycles"},
		{deployment, "{..volumes[1].secret.secretName} {..volumeMounts[1].mountPath}", "db-ca /etc/finops/postgres"},
		{"Job/finops-operator-apply-crds", "{..imagePullSecrets[0].name} {..nodeSelector.pool}", "registry system"},
		{"CostJob/allocations-hourly", "{.spec.interval} {.spec.resources.limits.memory}", "6h 1Gi"},
		{"CostJob/charges-hourly", "", "absent"},
		{"Certificate/finops-operator-serving-cert", "{.spec.issuerRef}", `{"kind":"ClusterIssuer","name":"internal"}`},
		{"Issuer/finops-operator-selfsigned-issuer", "", "absent"},
		{"NetworkPolicy/finops-operator-collectors", "{.spec.egress[-1].ports[0].port}", "6432"},
		{"ServiceMonitor/finops-operator", "{.metadata.labels.release}", "prometheus"},
		{"PrometheusRule/finops-operator", `{..rules[?(@.alert=="FinOpsUsageUnclaimed")]}`, ""},
		{"PrometheusRule/finops-operator", `{..rules[?(@.alert=="FinOpsAllocationGap")].for}`, "7h"}, // One interval and an hour.
	} {
		equal(t, tc.object+" "+tc.path, tc.want, o.get(t, tc.object, tc.path))
	}
	for key := range o {
		if strings.HasPrefix(key, "ValidatingAdmissionPolicy") {
			t.Errorf("%s is rendered with tenantIsolation.enabled=false", key)
		}
	}
}

func TestChartWithPrometheusOnly(t *testing.T) {
	o := render(t, "--set=opencost.enabled=false,networkPolicy.enabled=true,prometheus.url=https://mimir.example.org:8080/prometheus",
		"--set=prometheus.caSecret=ca,prometheus.tokenSecret=token,prometheus.headers.X-Scope-OrgID=a")
	for key, object := range o {
		if text := toJSON(t, object); strings.Contains(key, "opencost") || strings.Contains(text, "OPENCOST_") || key == "CostJob/allocations-hourly" {
			t.Errorf("%s needs OpenCost", key)
		}
	}
	for _, tc := range []struct{ object, path, want string }{
		{deployment, `{..env[?(@.name=="PROMETHEUS_HEADERS")].value}`, "X-Scope-OrgID: a\n"},
		{deployment, `{..env[?(@.name=="PROMETHEUS_BEARER_TOKEN")].valueFrom.secretKeyRef.name} {..volumeMounts[1].mountPath}`, "token /etc/finops/prometheus"},
		{"CostJob/meters-hourly", "{.spec.type} {.metadata.annotations.*}", "CustomMeterCollection finops-operator-meter-runner"},
		{"NetworkPolicy/finops-operator-controller-manager", "{.spec.egress[-1].ports[0].port}", "8080"},
	} {
		equal(t, tc.object+" "+tc.path, tc.want, o.get(t, tc.object, tc.path))
	}
}

func TestChartWithAWSRoles(t *testing.T) {
	o := render(t, "--set=networkPolicy.enabled=true,prometheus.url=https://aps.example.org/workspaces/ws-1,prometheus.sigv4Region=eu-west-1",
		"--set=serviceAccountAnnotations.controller.role=a,serviceAccountAnnotations.meters.role=b,serviceAccountAnnotations.monthClose.role=c")
	for _, tc := range []struct{ object, path, want string }{
		{deployment, `{..env[?(@.name=="PROMETHEUS_SIGV4_REGION")].value}`, "eu-west-1"},
		{"ServiceAccount/finops-operator-controller-manager", "{..role}", "a"},
		{"ServiceAccount/finops-operator-meter-runner", "{..role}", "b"},
		{"ServiceAccount/finops-operator-close-runner", "{..role}", "c"},
		{"ServiceAccount/finops-operator-charge-runner", "{..role}", ""},
		{"NetworkPolicy/finops-operator-collectors", "{.spec.egress[-1].to[0].ipBlock.cidr} {.spec.egress[-1].ports[0].port}", "169.254.170.23/32 80"},
	} {
		equal(t, tc.object+" "+tc.path, tc.want, o.get(t, tc.object, tc.path))
	}
}

func TestChartWithMonthClose(t *testing.T) {
	const spec = "--set=costJobs.monthClose.spec.monthClose."
	o := render(t, "--set=costJobs.monthClose.enabled=true,networkPolicy.enabled=true", spec+"issuer.name=Platform",
		spec+"delivery.mail.port=2525", spec+"delivery.s3.endpoint=https://s3.example:9000")
	equal(t, "the CostJob", "MonthClose 1h Platform finops-operator-close-runner",
		o.get(t, "CostJob/month-close-hourly", "{.spec.type} {.spec.interval} {.spec.monthClose.issuer.name} {.metadata.annotations.*}"))
	equal(t, "its egress", "25 465 587 2525 9000", o.get(t, "NetworkPolicy/finops-operator-collectors", "{.spec.egress[-2:].ports[*].port}"))
}

func TestChartStarterValuesReviewTheClose(t *testing.T) {
	o := render(t, "--values="+root+"cluster/charts/provider-finops/values-month-close.yaml")
	equal(t, "the review", `{"holdAbove":{"amount":"500.00","changePercent":"50"},"to":["finance@platform.example"]}`,
		o.get(t, "CostJob/month-close-hourly", "{.spec.monthClose.review}"))
}

// The Offering must be admitted before the controller runs, and outlive the release.
func TestChartBillsAllNamespaces(t *testing.T) {
	o := render(t, "--namespace=billing", "--set=billAllNamespaces.enabled=true")
	for _, tc := range []struct{ object, path, want string }{
		{"SubscriptionSet/all-namespaces", "{.spec}", `{"namespaceSelector":{},"template":{"spec":{"offeringRef":{"name":"all-namespaces","namespace":"billing"}}}}`},
		{"Offering/all-namespaces", `{.metadata.namespace} {.metadata.annotations.helm\.sh/resource-policy} {.metadata.annotations.finops\.stakater\.com/optional-rates}`, "billing keep true"},
		{webhooks, "{.webhooks[0].matchConditions[0].expression}", "request.operation != 'CREATE' || request.namespace != 'billing' || request.name != 'all-namespaces'"},
	} {
		equal(t, tc.object+" "+tc.path, tc.want, o.get(t, tc.object, tc.path))
	}
}

// null removes a value, as with "helm upgrade --reuse-values" from an older chart.
func TestChartReservesPricesAndCollectors(t *testing.T) {
	const name = "finops-operator-prices-and-collectors"
	for values, want := range map[string]struct{ policy, lastArg string }{
		"tenantIsolation.reservePricesAndCollectors=null,tenantIsolation.costJobNamespaces=null": {name, "--costjob-namespaces=billing"},

		"tenantIsolation.costJobNamespaces={a,billing}":    {name, "--costjob-namespaces=billing,a"},
		"tenantIsolation.enabled=false":                    {"absent", "--costjob-namespaces=billing"},
		"tenantIsolation.reservePricesAndCollectors=false": {"absent", "--costjob-namespaces=*"},
	} {
		o := render(t, "--namespace=billing", "--set="+values)
		equal(t, values, want.lastArg, o.get(t, deployment, "{..args[-1]}"))
		for _, kind := range []string{"ValidatingAdmissionPolicy/", "ValidatingAdmissionPolicyBinding/"} {
			equal(t, values, want.policy, o.get(t, kind+name, "{.metadata.name}"))
		}
	}
}

func TestChartRejectsInvalidValues(t *testing.T) {
	for values, want := range map[string]string{
		"database.secret=db":                  "'secret' not allowed",
		"database.existingSecret=":            "/database/existingSecret",
		"clusterID=42":                        "/clusterID",
		"image.repository=example.org/app:v1": "/image/repository",
		"tenantIsolation.enabled=no":          "/tenantIsolation/enabled",
		"costJobs.charges.spec.interval=2h":   "/costJobs/charges/spec/interval", // It would run daily.
		"opencost.url=opencost:9003":          "/opencost/url",
		"opencost.url=":                       "set opencost.url or opencost.existingSecret",
		"opencost.url=http://u:hunter2@host":  "opencost.url contains credentials",
		"prometheus.url=http://u:hunter2@h":   "prometheus.url contains credentials",
		"prometheus.tokenSecret=a":            "need prometheus.url",
		"webhookPort=443":                     "/webhookPort",
		"webhookPort=8443":                    "webhookPort 8443 is taken",
		"metrics.maxAccounts=-1":              "/metrics/maxAccounts",

		"opencost.tokenSecret=a,opencost.useServiceAccountToken=true": "set only one of",
		"prometheusRule.enabled=true,prometheusRule.disabled={Typo}":  "unknown alerts [Typo]",
		"webhookPort=9443,extraArgs={--webhook-bind-address=:9000}":   "remove the flag",
	} {
		_, err := helmTemplate(t, "--set="+values)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("--set=%s: got %v, want an error with %q and no password", values, err, want)
		}
	}
}

func TestChartAcceptsEveryCostJobField(t *testing.T) {
	var schema map[string]any
	check(t, json.Unmarshal([]byte(read(t, chart+"/values.schema.json")), &schema))
	got, _, err := unstructured.NestedMap(schema, "definitions", "costJob", "properties", "spec", "properties")
	check(t, err)

	crd := parse(t, read(t, root+"package/crds/finops.stakater.com_costjobs.yaml"))
	fields := crd.get(t, "CustomResourceDefinition/costjobs.finops.stakater.com", "{..openAPIV3Schema.properties.spec.properties}")
	var want map[string]any
	check(t, json.Unmarshal([]byte(fields), &want))
	delete(want, "type")
	equal(t, "fields", slices.Sorted(maps.Keys(want)), slices.Sorted(maps.Keys(got)))
}
