package install

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/tooltest"
)

func TestAlerts(t *testing.T) {
	const key = "PrometheusRule/finops-operator"
	o := render(t, allFeatures)
	rules, cases := o.get(t, key, "{.spec}"), read(t, "testdata/alerts.yaml")
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "rules.json"), []byte(rules), 0o600))
	check(t, os.WriteFile(filepath.Join(dir, "alerts.yaml"), []byte(cases), 0o600))
	_, err := run(tooltest.Path(t, "promtool"), "test", "rules", filepath.Join(dir, "alerts.yaml"))
	check(t, err)

	// The page's table is generated from the metrics in the code.
	page := read(t, root+"docs/reference/metrics.md")
	for _, metric := range regexp.MustCompile(`finops_\w+`).FindAllString(rules, -1) {
		if !strings.Contains(page, "\n| `"+metric+"` |") {
			t.Errorf("an alert uses the unknown metric %s", metric)
		}
	}
	for alert := range strings.FieldsSeq(o.get(t, key, "{..alert}")) {
		if !strings.Contains(cases, `"`+alert+`"`) || !strings.Contains(page, "`"+alert+"`") {
			t.Errorf("%s needs a case in testdata/alerts.yaml and a row in docs/reference/metrics.md", alert)
		}
	}

	// The Prometheus Operator names the job after the Service that it selects.
	service := "Service/" + regexp.MustCompile(`job="(.*?)"`).FindStringSubmatch(o.get(t, key, "{..expr}"))[1]
	equal(t, "port and labels of "+service,
		o.get(t, "ServiceMonitor/finops-operator", `{..port} {..matchLabels.control-plane} {..matchLabels.app\.kubernetes\.io/name}`),
		o.get(t, service, `{..ports[0].name} {..labels.control-plane} {..labels.app\.kubernetes\.io/name}`))
}
