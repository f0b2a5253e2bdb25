package v1alpha1_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

const customMeter = `
apiVersion: finops.stakater.com/v1alpha1
kind: CustomMeter
metadata: {name: storage}
spec:
  unit: GiB-Hours
  prometheus: {type: Gauge, query: volume_bytes}
`

const monthClose = `
apiVersion: finops.stakater.com/v1alpha1
kind: CostJob
metadata: {name: close}
spec:
  type: MonthClose
  monthClose:
    issuer: {name: Platform}
    delivery:
      s3: {endpoint: "https://s3.example", bucket: billing, credentialsSecret: s3}
      mail: {host: smtp.example, from: billing@platform.example, credentialsSecret: smtp}
`

// TestCustomMeterRules sets one field to a YAML value. want is part of the error, or empty
// if the object is valid.
func TestCustomMeterRules(t *testing.T) {
	c := apitest.Client(t)
	ns := apitest.Namespace(t, c)
	check := func(what string, err error, want string) {
		t.Helper()
		if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%.100s: got %.300v, want %q", what, err, want)
		}
	}
	list := func(n int, item string) string { return "[" + strings.Repeat(item+",", n) + "]" }
	const rate, from, quantity = `{meter: a, price: "1"}`, `{from: "2027-06-01T00:00:00Z"}`, `{meter: a, value: "1"}`
	for _, tc := range []struct{ manifest, path, value, want string }{
		{customMeter, "metadata.name", strings.Repeat("a", 63), ""},
		{customMeter, "metadata.name", strings.Repeat("a", 64), "up to 63"},
		{customMeter, "metadata.name", "subscription", "reserved"},
		{customMeter, "spec.declared", "{}", "exactly one of"},
		{customMeter, "spec.prometheus", "null", "exactly one of"},
		{customMeter, "spec.unit", "=1+1", "such as GiB-Hours"},
		{customMeter, "spec.prometheus.divisor", `"0.0"`, "above zero"},
		{customMeter, "spec.prometheus.classLabel", "a-b", "label name"},
		{customMeter, "spec.prometheus.ignoreLabels", "[replica]", "only to type Counter"},
		{priceBook, "spec.customRates", `[{meter: a, class: "A100 80GB", price: "0.000000000000000001", per: Month}]`, ""},
		{priceBook, "spec.customRates", `[{meter: a, price: "0.0000000000000000001"}]`, "at most 18 digits"},
		{priceBook, "spec.customRates", `[{meter: a, price: "-1"}]`, "plain decimal"},
		{priceBook, "spec.customRates", `[{meter: a, price: "-1.25"}]`, "must not be negative"},
		{priceBook, "spec.customRates", `[{meter: cpuHour, price: "1"}]`, "name of a CustomMeter"},
		{priceBook, "spec.customRates", `[{meter: a, price: "1", per: Day}]`, `"Hour", "Month"`},
		{priceBook, "spec.customRates", list(1000, rate), ""},
		{priceBook, "spec.customRates", list(1001, rate), "at most 1000"},
		{priceBook, "spec.scheduled", `[{from: "2027-06-01T05:30:00+05:30", rates: {cpuHour: "0.035"}}]`, ""},
		{priceBook, "spec.scheduled", `[{from: "2027-06-01T00:30:00Z"}]`, "full UTC hour"},
		{priceBook, "spec.scheduled", list(36, from), ""},
		{priceBook, "spec.scheduled", list(37, from), "at most 36"},
		{offering, "spec.pricing.customMeters", "[{name: a}, {name: a}]", "Duplicate"},
		{offering, "spec.pricing.customMeters", `[{name: a, monthly: {roundUpTo: "0"}}]`, "above zero"},
		{offering, "spec.pricing.customMeters", `[{name: a, monthly: {tiers: {mode: Volume, steps: [{upTo: "1", factorMilli: 1}]}}}]`, "must omit upTo"},
		{subscription, "spec.quantities", `[{meter: a, value: "1e3"}]`, "plain decimal"},
		{subscription, "spec.quantities", list(100, quantity), ""},
		{subscription, "spec.quantities", list(101, quantity), "at most 100"},
		{costJob, "spec.type", "CustomMeterCollection", ""},
		{costJob, "spec.type", "MonthClose", "monthClose is required"},
		{monthClose, "spec.type", "ResourceCostCollection", "not allowed for others"},
		{monthClose, "spec.monthClose.review", `{to: [finance@platform.example], holdAbove: {changePercent: "150", amount: "500.00"}}`, ""},
		{monthClose, "spec.monthClose.review", "{to: []}", "set to, holdAbove or both"},
		{monthClose, "spec.monthClose.review", "{to: [finance]}", "one mail address"},
		{monthClose, "spec.monthClose.review", `{holdAbove: {changePercent: "50"}}`, "holdAbove.amount: Required"},
		{monthClose, "spec.monthClose.review", `{holdAbove: {changePercent: "50%", amount: "1"}}`, "plain decimal"},
		{monthClose, "spec.monthClose", "{issuer: {name: P}, review: {to: [finance@platform.example]}}", "set delivery.mail"},
		{monthClose, "spec.monthClose", `{issuer: {name: P}, review: {holdAbove: {changePercent: "0", amount: "0"}}}`, ""},
		{monthClose, "spec.monthClose.mixedCurrencies", "[{account: a, currencies: [EUR, USD]}, {namespace: b, currencies: [EUR, USD]}]", ""},
		{monthClose, "spec.monthClose.mixedCurrencies", "[{currencies: [EUR, USD]}]", "either account or namespace"},
		{monthClose, "spec.monthClose.mixedCurrencies", "[{account: a, namespace: b, currencies: [EUR, USD]}]", "either account or namespace"},
		{monthClose, "spec.monthClose.mixedCurrencies", "[{account: a, currencies: [USD]}]", "at least 2"},
		{monthClose, "spec.monthClose.grace", "0s", ""},
		{monthClose, "spec.monthClose.grace", "-1h", "from 0s"},
		{monthClose, "spec.monthClose.firstMonth", "2027-13", "such as 2027-01"},
		{monthClose, "spec.monthClose.numberPrefix", "../x", "such as INV"},
		{monthClose, "spec.monthClose.issuer.name", `""`, "at least 1"},
		{monthClose, "spec.monthClose.issuer.name", `"A\r\nBcc: b@b.example"`, "one line"},
		{monthClose, "spec.monthClose.delivery.s3.endpoint", "http://s3.example", "unless allowHTTP"},
		{monthClose, "spec.monthClose.delivery.s3.endpoint", "https://user:key@s3.example", "without credentials"},
		{monthClose, "spec.monthClose.delivery.s3.prefix", "finance/v1.2/", ""},
		{monthClose, "spec.monthClose.delivery.s3.prefix", "finance/../other", "start with a dot"},
		{monthClose, "spec.monthClose.delivery.s3.prefix", "/finance", "start with a dot"},
		{monthClose, "spec.monthClose.delivery.mail.host", `"::1"`, ""},
		{monthClose, "spec.monthClose.delivery.mail.host", "smtp.example:25", "without a port"},
		{monthClose, "spec.monthClose.delivery.mail.tls", "None", "never sent in plain text"},
		{monthClose, "spec.monthClose.delivery.mail.from", `"a@a.example\nBcc: b@b.example"`, "one mail address"},
	} {
		var value any
		if err := yaml.Unmarshal([]byte(tc.value), &value); err != nil {
			t.Fatal(err)
		}
		check(tc.path+" "+tc.value, dryRun(t, c, object(t, ns, tc.manifest, change{tc.path, value})), tc.want)
	}

	m := object(t, "", customMeter, change{"metadata.name", "immutable"})
	check("create", c.Create(t.Context(), m), "")
	for spec, want := range map[string]string{
		`{"prometheus":{"query":"other"},"displayName":"Disk"}`: "",
		`{"unit":"TiB-Hours"}`:              "unit is immutable",
		`{"prometheus":{"type":"Counter"}}`: "type is immutable",
		`{"prometheus":null,"declared":{}}`: "kind of source is immutable",
	} {
		check(spec, c.Patch(t.Context(), m.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`)), client.DryRunAll), want)
	}
	check("delete", c.Delete(t.Context(), m), "")
}
