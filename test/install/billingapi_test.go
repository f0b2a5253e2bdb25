package install

import (
	"testing"
)

const (
	apiService    = "APIService/v1alpha1.billing.finops.stakater.com"
	apiDeployment = "Deployment/finops-operator-billing-api"
	enableAPI     = "--set=billingAPI.enabled=true"
)

func TestChartBillingAPIMatchesPlainManifests(t *testing.T) {
	got := render(t, enableAPI, "--set=networkPolicy.enabled=true")
	delete(got[apiService]["spec"].(map[string]any), "caBundle")
	want := parse(t, kustomize(t, "cluster/install/billing-api"))
	for key := range want {
		const content = "{.metadata.namespace} {.spec} {.rules} {.roleRef} {.subjects}"
		equal(t, key, want.get(t, key, content), got.get(t, key, content))
	}
	equal(t, "with the values of an earlier chart", "absent", render(t, "--set=billingAPI=null").get(t, apiService, ""))
}

func TestChartBillingAPICertificate(t *testing.T) {
	o := render(t, enableAPI, "--namespace=123")
	secret := "Secret/" + o.get(t, apiDeployment, "{..secretName}")
	verifyCertificate(t, o, secret, o.get(t, apiService, "{.spec.caBundle}"), o.get(t, apiService, "{.spec.service.name}.123.svc"))
}

func TestChartBillingAPIValues(t *testing.T) {
	o := render(t, enableAPI, "--values=testdata/values.yaml", "--set=billingAPI.existingSecret=reader,billingAPI.replicaCount=3,billingAPI.extraArgs={--debug}")
	const certificate = "Certificate/finops-operator-billing-api"
	for _, tc := range []struct{ object, path, want string }{
		{apiDeployment, "{.spec.replicas} {..args[-1]} {..image} {..nodeSelector.pool}", "3 --debug registry.example.org:5000/finops:1.10 system"},
		{apiDeployment, "{..secretKeyRef} {..env[*].value}", `{"key":"uri","name":"reader"} eu: "west" #1 billing 10m`},
		{apiDeployment, "{..volumes[*].secret.secretName}", o.get(t, certificate, "{.spec.secretName} db-ca")},
		{certificate, "{.spec.issuerRef.name} {.spec.dnsNames[0]}", "internal finops-operator-billing-api.finops-operator-system.svc"},
		{apiService, "{.metadata.annotations.*}", "finops-operator-system/finops-operator-billing-api"},
		{"NetworkPolicy/finops-operator-billing-api", "{.spec.egress[-1].ports[0].port}", "6432"},
	} {
		equal(t, tc.object+" "+tc.path, tc.want, o.get(t, tc.object, tc.path))
	}
}
