package install

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

const (
	starterValues  = "--values=" + chart + "/values-starter.yaml"
	withPrometheus = "--set=prometheus.url=http://prometheus:9090"
	postgreSQL     = "StatefulSet/finops-operator-postgresql"
	selectDatabase = "Job/finops-operator-select-database"
	dsnReference   = `{..env[?(@.name=="POSTGRES_CONNECTION_STRING")].valueFrom.secretKeyRef.name}`
	resourcePolicy = `{.metadata.annotations.helm\.sh/resource-policy}`
)

func TestStarter(t *testing.T) {
	type field struct{ object, path, want string }
	for name, tc := range map[string]struct {
		flags []string
		want  []field
	}{
		"Prometheus": {[]string{withPrometheus}, []field{
			{"Offering/all-namespaces-prometheus", "{.spec.pricing.*[*].name}", "cpu memory storage gpu"},
			{"Offering/all-namespaces", "", "absent"},
			{"SubscriptionSet/all-namespaces", "{..offeringRef.name}", "all-namespaces-prometheus"},
			{"CustomMeter/cpu", resourcePolicy, "keep"},
			{"PriceBook/example-prices", "{.metadata.namespace} {.spec.example} {..customRates[*].meter}", "billing true cpu memory storage gpu"},
			{"Job/finops-operator-collect", "{..args[*]}", "collect --set=all-namespaces billing meters-hourly charges-hourly"},
			{"CostJob/month-close-hourly", "", "absent"},
			{deployment, dsnReference, "finops-operator-postgresql"},
			{"Deployment/finops-operator-billing-api", dsnReference, "finops-operator-postgresql"},
			{"PersistentVolumeClaim/finops-operator-postgresql", resourcePolicy + ` {..argocd\.argoproj\.io/sync-options}`, "keep Prune=false,Delete=false"},
			{"Secret/finops-operator-postgresql", "", "absent"}, // Argo CD would replace a rendered password.
			{selectDatabase, "{..args[*]}", "select-database --confirmed=false billing chart"},
		}},
		"BothSourcesBillCPUOnce": {[]string{withPrometheus, "--set=opencost.enabled=true"}, []field{
			{"Offering/all-namespaces", "{.spec.pricing.*[*].name}", "cpuHour ramGbHour gpuHour pvGbHour networkGb"},
			{"Offering/all-namespaces-prometheus", "", "absent"},
			{"CustomMeter/cpu", "", "absent"},
			{"Job/finops-operator-collect", "{..args[3:]}", "allocations-hourly meters-hourly charges-hourly"},
		}},
		"MonthClose": {[]string{withPrometheus, "--set=costJobs.monthClose.enabled=true,costJobs.monthClose.spec.monthClose.issuer.name=Platform"}, []field{
			{"CostJob/month-close-hourly", "{..holdAbove}", `{"amount":"500.00","changePercent":"50"}`},
		}},
		"AssignedUser": {[]string{withPrometheus, "--set=postgresql.userID=null"}, []field{{postgreSQL, "{..runAsUser}{..fsGroup}{..runAsNonRoot}", "true"}}},
		"Moved": {[]string{withPrometheus, "--set=postgresql.enabled=false,database.switchTo=external"}, []field{
			{postgreSQL, "", "absent"},
			{deployment, dsnReference, "finops-operator-postgres-config"},
			{selectDatabase, "{..args[1:]}", "--confirmed=true billing external"},
		}},
		"ConfirmationOfTheOppositeSwitch": {[]string{withPrometheus, "--set=database.switchTo=external"}, []field{{selectDatabase, "{..args[1]}", "--confirmed=false"}}},
		"ValuesOfAnOlderChart":            {[]string{"--set=postgresql=null,examples=null,collectAfterInstall=null,database.switchTo=null"}, []field{{postgreSQL, "", "absent"}}},
	} {
		o := render(t, append([]string{starterValues, "--namespace=billing"}, tc.flags...)...)
		for _, f := range tc.want {
			equal(t, name+": "+f.object+" "+f.path, f.want, o.get(t, f.object, f.path))
		}
	}
}

func TestStarterRejectsInvalidValues(t *testing.T) {
	for flag, want := range map[string]string{
		"--set=prometheus.url=":                              "set prometheus.url",
		withPrometheus + ",database.existingSecret=mine":     "unset one of them",
		withPrometheus + ",costJobs.monthClose.enabled=true": "needs spec.monthClose.issuer.name",
		withPrometheus + ",postgresql.size=10":               "/postgresql/size",
	} {
		if _, err := helmTemplate(t, starterValues, flag); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", flag, err, want)
		}
	}
}

// Earlier charts accepted these values, so only a new use of them is refused.
func TestChartRefusesToBillNothing(t *testing.T) {
	const values = "--set=opencost.enabled=false,billAllNamespaces.enabled=true"
	server := apitest.NewServer(t)
	live := []string{
		values, "--namespace=default", "--dry-run=server", "--kubeconfig=" + server.Kubeconfig(t, "admin"), "--api-versions=finops.stakater.com/v1alpha1/Offering",
	}
	if _, err := helmTemplate(t, live...); err == nil || !strings.Contains(err.Error(), "set examples.meters=true") {
		t.Errorf("got %v, want a refusal with the fix", err)
	}
	offering := &unstructured.Unstructured{Object: render(t, values, "--namespace=default")["Offering/all-namespaces"]}
	check(t, server.Client(t).Create(t.Context(), offering))
	equal(t, "the hook of a release without the chart's database", "absent", render(t, live...).get(t, selectDatabase, ""))
}
