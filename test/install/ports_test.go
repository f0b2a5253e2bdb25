package install

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

// A server is a Deployment that the control plane calls.
type server struct {
	name, service, flag string
	portName            string // As in the released pods, which the Service selects during an upgrade.
	released            string // The port of those pods.
}

var (
	controller = server{"finops-operator-controller-manager", "finops-operator-webhook-service", "webhook-bind-address", "webhooks", "9443"}
	billingAPI = server{"finops-operator-billing-api", "finops-operator-billing-api", "api-bind-address", "https", "9444"}
	catalog    = server{"solar-catalog", "solar-catalog-webhook", "webhook-bind-address", "webhooks", "9443"}
)

// listensOn returns the port of the last occurrence of a flag, which is the one that applies.
func listensOn(args, flag string) string {
	port := "none"
	for _, match := range regexp.MustCompile(flag+`=\S*:(\d+)`).FindAllStringSubmatch(args, -1) {
		port = match[1]
	}
	return port
}

// verify checks that the flag, the container, the Service and the NetworkPolicy agree on a port, and
// that older pods stay reachable.
func (s server) verify(t *testing.T, o objects, port string, older ...string) {
	t.Helper()
	equal(t, s.name+": flag", port, listensOn(o.get(t, "Deployment/"+s.name, "{..args[*]}"), s.flag))
	equal(t, s.name+": container port", port, o.get(t, "Deployment/"+s.name, `{..ports[?(@.name=="`+s.portName+`")].containerPort}`))
	equal(t, s.name+": target port", s.portName, o.get(t, "Service/"+s.service, "{..targetPort}"))
	admitted := strings.Fields(o.get(t, "NetworkPolicy/"+s.name, "{.spec.ingress[*].ports[*].port}"))
	for _, want := range append(older, port, s.released) {
		if !slices.Contains(admitted, want) {
			t.Errorf("%s: the NetworkPolicy admits %v, but not %s", s.name, admitted, want)
		}
	}
}

func TestManifestPorts(t *testing.T) {
	dirs := map[string]server{"default": controller, "billing-api": billingAPI, "catalog/default": catalog}
	overlay := t.TempDir()
	install, err := filepath.Abs(root + "cluster/install")
	check(t, err)
	install, err = filepath.Rel(overlay, install)
	check(t, err)
	var resources []string
	for dir, s := range dirs {
		s.verify(t, parse(t, kustomize(t, "cluster/install/"+dir)), "10250")
		resources = append(resources, install+"/"+dir)
	}
	kustomization := toJSON(t, map[string][]string{"resources": resources, "components": {install + "/previous-ports"}})
	check(t, os.WriteFile(filepath.Join(overlay, "kustomization.yaml"), []byte(kustomization), 0o600))
	manifest, err := run(filepath.Join(apitest.Assets(t), "kubectl"), "kustomize", overlay)
	check(t, err)
	previous := parse(t, manifest)
	for _, s := range dirs {
		s.verify(t, previous, s.released)
	}
}

// Crossplane's Service targets the port named webhook. It adds that port and metrics, with its own
// numbers, unless the names exist.
func TestCrossplanePorts(t *testing.T) {
	for file, key := range map[string]string{"runtime.yaml": "provider-finops", "catalog/provider.yaml": "provider-solar"} {
		o, key := parse(t, read(t, root+"examples/crossplane/"+file)), "DeploymentRuntimeConfig/"+key
		args := o.get(t, key, "{..args[*]}")
		equal(t, file+": flags", "10250 8443", listensOn(args, "webhook-bind-address")+" "+listensOn(args, "metrics-bind-address"))
		equal(t, file+": ports", "10250 8443 false",
			o.get(t, key, `{..ports[?(@.name=="webhook")].containerPort} {..ports[?(@.name=="metrics")].containerPort} {..annotations.prometheus\.io/scrape}`))
	}
}

const withPolicies = "--set=networkPolicy.enabled=true,billingAPI.enabled=true"

func TestChartPorts(t *testing.T) {
	for values, want := range map[string][2]string{
		"webhookPort=null,billingAPI.port=null,metrics=null":                                           {"10250", "10250"}, // The values of an earlier chart.
		"webhookPort=4443,billingAPI.port=10251":                                                       {"4443", "10251"},
		"extraArgs={--webhook-bind-address=:9443},billingAPI.extraArgs={--api-bind-address=[::]:9444}": {"9443", "9444"},
	} {
		o := render(t, withPolicies, "--set="+values)
		controller.verify(t, o, want[0])
		billingAPI.verify(t, o, want[1])
	}
}

func TestChartDisablesAccountMetrics(t *testing.T) {
	equal(t, "flag", "--metrics-max-accounts=0", render(t, "--set=metrics.maxAccounts=0").get(t, deployment, "{..args[-1]}"))
}

// An upgrade keeps the installed ports until a value changes them.
func TestConformanceChartKeepsInstalledPorts(t *testing.T) {
	kubeconfig := "--kubeconfig=" + apitest.NewServer(t).Kubeconfig(t, "admin")
	installed := render(t, withPolicies, "--namespace=default", "--set=webhookPort=4443,billingAPI.port=9444")
	file := filepath.Join(t.TempDir(), "installed.json")
	check(t, os.WriteFile(file, []byte(toJSON(t, installed[deployment])+toJSON(t, installed[apiDeployment])), 0o600))
	_, err := run(filepath.Join(apitest.Assets(t), "kubectl"), kubeconfig, "create", "-f", file)
	check(t, err)
	upgrade := func(flags ...string) objects {
		args := []string{"template", "finops", chart, kubeconfig, "--namespace=default", "--dry-run=server", withPolicies}
		manifest, err := run(tooltest.Path(t, "helm"), append(args, flags...)...)
		check(t, err)
		return parse(t, manifest)
	}

	o := upgrade()
	controller.verify(t, o, "4443")
	billingAPI.verify(t, o, "9444")
	o = upgrade("--set=webhookPort=10250,billingAPI.port=10250")
	controller.verify(t, o, "10250", "4443")
	billingAPI.verify(t, o, "10250")
}
