package billing

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/preview"
	"github.com/provider-finops/provider-finops/internal/billing/starter"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
)

func TestInstallationSteps(t *testing.T) {
	const (
		complete = "Complete what 'my bills/chart/values.yaml' marks as required."
		prices   = "enter yours in 'my bills/20-prices.yaml'"
	)
	for name, tc := range map[string]struct {
		url          string
		example      bool
		want, absent string
	}{
		"ServiceAndExamplePrices": {"http://prometheus.monitoring.svc:9090", true, prices, complete},
		"PortForwardAndOwnPrices": {"http://localhost:9090", false, complete, prices},
	} {
		t.Run(name, func(t *testing.T) {
			result := &preview.Result{PriceBook: "finance/prices", ExamplePrices: tc.example}
			got := installationSteps("my bills/", result, starter.Values(tc.url, prometheus.Config{}))
			wantParts(t, got, tc.want, "make push", `"oci://$REGISTRY/charts/provider-finops"`, "-n finance ", "kubectl apply -f 'my bills'\n",
				"-n finance --reuse-values --set collectAfterInstall=true\n")
			if strings.Contains(got, tc.absent) {
				t.Errorf("want no %q in:\n%s", tc.absent, got)
			}
		})
	}
}
