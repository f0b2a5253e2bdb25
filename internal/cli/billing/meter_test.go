package billing

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

func TestMeterTry(t *testing.T) {
	from := testNow.Add(-2 * time.Hour)
	disk := func(namespace, class string, value float64) promtest.Series {
		return promtest.Series{Name: "disk", Labels: map[string]string{"namespace": namespace, "class": class}, Samples: promtest.Constant(from, testNow, time.Minute, value)}
	}
	server := promtest.Start(t)
	server.Load(t, promtest.Up("node", from, testNow), disk("shop", "ssd", 1536), disk("shop", "", 1024), disk("", "ssd", 512))

	const storage = `
kind: PriceBook
---
kind: CustomMeter
metadata: {name: storage}
spec:
  unit: KiB-Hours
  prometheus: {type: Gauge, query: disk, classLabel: class, divisor: "1024"}
`
	try := func(t *testing.T, manifest string, args ...string) outcome {
		file := filepath.Join(t.TempDir(), "meter.yaml")
		if err := os.WriteFile(file, []byte(manifest), 0o600); err != nil {
			t.Fatal(err)
		}
		return runPlugin(t, "", append([]string{"meter", "try", "-f", file, "--period", "2027-02-03T11", "--prometheus-url", server.URL}, args...)...)
	}

	table := try(t, storage).wantCode(t, 0)
	wantEqual(t, `METER     NAMESPACE   CLASS   QUANTITY   UNIT
storage   <none>      ssd          0.5   KiB-Hours
storage   shop                       1   KiB-Hours
storage   shop        ssd          1.5   KiB-Hours
storage   TOTAL                      3   KiB-Hours
`, table.stdout)
	for _, warning := range []string{"0.5 KiB-Hours have no label namespace and cannot be billed; name another in namespaceLabel", "1 KiB-Hours have no label class"} {
		wantEqual(t, true, strings.Contains(table.stderr, warning))
	}

	today := try(t, strings.Replace(storage, "query: disk", `query: 'disk{class="ssd"}'`, 1), "--period", "2027-02-03", "-n", "shop", "-o", "json").wantCode(t, 0)
	wantEqual(t, decodeJSON[any](t, `{
		"period": {"from": "2027-02-03T00:00:00Z", "to": "2027-02-03T12:00:00Z"},
		"meters": [{"name": "storage", "unit": "KiB-Hours", "type": "Gauge", "total": "3.025",
			"rows": [{"namespace": "shop", "class": "ssd", "quantity": "3.025"}],
			"warnings": ["the health query is empty for part of 10 hours (2027-02-03T00:00:00Z to 2027-02-03T09:00:00Z), so usage may be missing"]}]}`),
		decodeJSON[any](t, today.stdout))

	cases := map[string]struct {
		old, new, flag string
		code           int
		want           string
	}{
		"Empty":        {"query: disk", "query: absent_metric", "", 0, "returns no series"},
		"Syntax":       {"query: disk", "query: sum(disk", "", exitFailed, `meter "storage": cannot measure hour 2027-02-03T11:00:00Z: spec.prometheus.query: the query was rejected`},
		"NoSelector":   {"Gauge, query: disk", "Counter, query: sum(disk)", "", exitFailed, "must be a series selector"},
		"Namespace":    {"classLabel: class", "namespaceLabel: a-b", "", exitUsage, `spec.prometheus.namespaceLabel: "a-b" is not a Prometheus label name`},
		"Class":        {"classLabel: class", "classLabel: a/b", "", exitUsage, `spec.prometheus.classLabel: "a/b" is not`},
		"Ignored":      {"Gauge,", "Counter, ignoreLabels: [a, 1b],", "", exitUsage, `spec.prometheus.ignoreLabels: "1b" is not`},
		"Distinct":     {"Gauge,", "Counter, distinctLabels: [a b],", "", exitUsage, `spec.prometheus.distinctLabels: "a b" is not`},
		"NoCounter":    {"Gauge,", "Gauge, distinctLabels: [job],", "", exitUsage, "distinctLabels needs the type Counter"},
		"BothLists":    {"Gauge,", "Counter, distinctLabels: [a], ignoreLabels: [a],", "", exitUsage, `"a" is also in ignoreLabels`},
		"GaugeMinimum": {"Gauge,", "Gauge, minimumQuery: least,", "", exitUsage, "minimumQuery needs the type Counter"},
		"TotalMinimum": {"Gauge,", "Counter, minimumQuery: disk,", "", exitUsage, "minimumQuery must differ from query"},
		"SubtractsAll": {"Gauge,", "Counter, subtractQuery: disk,", "", exitUsage, "subtractQuery must differ from query"},
		"Misspelt":     {"classLabel", "classlabel", "", exitUsage, `unknown field "spec.prometheus.classlabel"`},
		"Number":       {`"1024"`, "1024", "", exitUsage, "quote numbers"},
		"ZeroDivisor":  {`"1024"`, `"0"`, "", exitUsage, "divisor must be a number above zero"},
		"Type":         {"Gauge", "gauge", "", exitUsage, "must be Gauge or Counter"},
		"NoMeter":      {"CustomMeter", "Offering", "", exitUsage, "has no CustomMeter"},
		"Future":       {"", "", "--period=2027-02-03T12", exitUsage, "has passed"},
		"NoURL":        {"", "", "--prometheus-url=", exitUsage, "pass --prometheus-url"},
		"WrongURL":     {"", "", "--prometheus-url=" + server.URL + "/api/v1", exitFailed, "before /api/v1"},
		"Header":       {"", "", "--prometheus-header=secret", exitUsage, "must be a header"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := try(t, strings.Replace(storage, tc.old, tc.new, 1), strings.Fields(tc.flag)...).wantCode(t, tc.code)
			if !strings.Contains(got.stderr, tc.want) {
				t.Errorf("got %q, want %q", got.stderr, tc.want)
			}
		})
	}
}
