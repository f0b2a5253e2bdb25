package install

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

const (
	uiDeployment = "Deployment/finops-operator-ui"
	uiIngress    = "Ingress/finops-operator-ui"
	uiPolicy     = "NetworkPolicy/finops-operator-ui"
	enableUI     = enableAPI + ",ui.enabled=true"
	withIssuer   = ",ui.oauth2Proxy.issuerURL=https://id.example.org:5556/dex,ui.oauth2Proxy.clientID=finops,ui.oauth2Proxy.existingSecret=oidc"
)

// TestConformanceHostedPage in test/ui runs the arguments of both containers.
func TestChartUI(t *testing.T) {
	o := render(t, "--values=testdata/values.yaml", enableUI+withIssuer,
		"--set=ui.url=https://example.org:8443/bills/,ui.ingress.className=public,ui.ingress.tlsSecret=tls")
	const restricted = `{"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true}`
	for _, tc := range []struct{ object, path, want string }{
		{uiDeployment, "{..automountServiceAccountToken} {..serviceAccountName} {..volumes}", `false finops-operator-ui [{"configMap":{"name":"kube-root-ca.crt"},"name":"cluster-ca"}]`},
		{uiDeployment, "{..containers[0].env}{..secretKeyRef}", `{"key":"client-secret","name":"oidc"} {"key":"cookie-secret","name":"oidc"}`},
		{uiDeployment, "{.spec.template.spec.securityContext.runAsNonRoot} {..containers[*].securityContext}", "true " + restricted + " " + restricted},
		{uiDeployment, "{..containers[0].args[3:]}", "--ui-path-prefix=/bills/ --ui-bind-address=127.0.0.1:8080 --ui-sign-out-url=/bills/oauth2/sign_out"},
		{uiDeployment, `{..containers[*].ports[?(@.name=="http")].containerPort} {..nodeSelector.pool}`, "4180 system"},
		{"Service/finops-operator-ui", "{.spec.selector} {..targetPort}", o.get(t, uiDeployment, "{.spec.template.metadata.labels} http")},
		{uiIngress, "{..ingressClassName} {..tls} {..host} {..path}", `public [{"hosts":["example.org"],"secretName":"tls"}] example.org /bills`},
		{uiPolicy, "{.spec.ingress..port} {.spec.egress[1:].ports[*].port}", "4180 443 6443 5556 6432"},
	} {
		equal(t, tc.object+" "+tc.path, tc.want, o.get(t, tc.object, tc.path))
	}
	for key := range o {
		if strings.Contains(key, "Binding/") && slices.Contains(strings.Fields(o.get(t, key, "{.subjects[*].name}")), "finops-operator-ui") {
			t.Errorf("%s gives the page a permission", key)
		}
	}
}

func TestChartUIBehindAnotherProxy(t *testing.T) {
	o := render(t, "--show-only=templates/ui.yaml", enableUI+",ui.oauth2Proxy.enabled=false,ui.ingress.enabled=false")
	equal(t, "objects", []string{uiDeployment, "Service/finops-operator-ui", "ServiceAccount/finops-operator-ui"}, slices.Sorted(maps.Keys(o)))
	equal(t, "pod", "ui --ui-path-prefix=/ --ui-bind-address=:8080 8080",
		o.get(t, uiDeployment, `{..containers[*].name} {..args[3:]} {..ports[?(@.name=="http")].containerPort}`))
	equal(t, "with the values of an earlier chart", "absent", render(t, "--set=ui=null").get(t, uiDeployment, ""))
}

func TestChartRejectsInvalidUI(t *testing.T) {
	const url = ",ui.url=https://bills.example.org"
	for values, want := range map[string]string{
		"--set=ui.enabled=true": "needs billingAPI.enabled",
		enableUI:                "set ui.url",
		enableUI + ",ui.url=http://bills.example.org": "/ui/url",
		enableUI + url: "set ui.oauth2Proxy.issuerURL",
		enableUI + url + ",ui.oauth2Proxy.enabled=false":    "nothing signs users in",
		enableUI + url + ",ui.oauth2Proxy=null":             "--reset-then-reuse-values",
		enableUI + withIssuer + ",ui.url=https://192.0.2.1": "needs a DNS name",

		enableUI + withIssuer + url + ",ui.oauth2Proxy.extraArgs={--client-secret=hunter2}": "contains a secret",
	} {
		_, err := helmTemplate(t, values)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want an error with %q and no password", values, err, want)
		}
	}
}
