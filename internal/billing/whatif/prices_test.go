package whatif

import (
	_ "embed"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

//go:embed testdata/unchanged.yaml
var unchanged string

// edited returns the unchanged prices with the first occurrence of a text replaced.
func edited(from, to string) string { return strings.Replace(unchanged, from, to, 1) }

func parse(t *testing.T, file string) Prices {
	t.Helper()
	p, err := ParsePrices([]byte(file))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func jsonObjects(t *testing.T) []string {
	objects := strings.Split(unchanged, "---\n")
	for i, document := range objects {
		object, err := yaml.YAMLToJSON([]byte(document))
		if err != nil {
			t.Fatal(err)
		}
		objects[i] = string(object)
	}
	return objects
}

// Equivalent encodings of a price file parse to the same prices.
func TestParsePricesIgnoresLayout(t *testing.T) {
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(unchanged)
	for name, file := range map[string]string{
		"Windows":        "\uFEFF" + strings.ReplaceAll(unchanged, "\n", "\r\n"),
		"PowerShell":     utf16,
		"EmptyDocuments": "---\n# A comment.\n---\n" + unchanged + "---\n",
		"Markdown":       "```yaml\n" + strings.ReplaceAll(unchanged, "  ", "\u00A0\u00A0") + "```\n",
		"TrailingZeros":  edited("0.031", "0.03100"),
		"Status":         edited("spec:", "status: {active: true}\nspec:"),
		"List":           `{"kind": "List", "items": [` + strings.Join(jsonObjects(t), ",") + "]}",
	} {
		if diff := cmp.Diff(parse(t, unchanged), parse(t, file), cmp.AllowUnexported(Prices{})); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestUnambiguousNumbersAreAccepted(t *testing.T) {
	for spelling, plain := range map[string]string{"500000000.00": "500000000", "250000.000": "250000", "300.00": "300", "007": "7", "0900": "900"} {
		if diff := cmp.Diff(parse(t, edited("250000", plain)), parse(t, edited("250000", spelling)), cmp.AllowUnexported(Prices{})); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", spelling, diff)
		}
	}
	for _, zero := range []string{"0.00", "0.000", "00"} {
		parse(t, edited("factorMilli: 1150", "absoluteMicros: "+zero))
	}
}

// Each invalid price file is keyed by a part of its expected error.
func TestParsePricesNamesTheMistake(t *testing.T) {
	book := func(field string) string { return edited("  rates:", "  "+field+"\n  rates:") }
	for want, file := range map[string]string{
		"no PriceBook or Offering":                "",
		"expected a manifest":                     "meter,rate\ncpuHour,0.031",
		"text after the object":                   strings.Join(jsonObjects(t), "\n"),
		"second PriceBook":                        unchanged + "---\n" + unchanged,
		"spec.pricing is required":                unchanged[:strings.LastIndex(unchanged, "spec:")],
		"spec.rates must have a rate":             strings.Split(unchanged, "cpuHour")[0],
		`key "kind" already set`:                  edited("---\n", ""),
		`document 2: kind must be`:                edited("kind: Offering", "kind: Subscription"),
		"apiVersion must be":                      edited("v1alpha1", "v1"),
		`unknown field "spec.rates.cpuhour"`:      edited("cpuHour", "cpuhour"),
		"spec.rates.cpuHour must be a quoted":     edited(`"0.031"`, "0.031"),
		"spec.rates.cpuHour must be a plain":      edited("0.031", "0,031"),
		"spec.rates: ":                            edited("0.031", "99999999999999999999"),
		"spec.currency must be":                   edited("EUR", "eur"),
		"spec.valuationMode must be":              edited("Mode: currency", "Mode: percent"),
		"metadata.namespace":                      edited("namespace: catalogue", ""),
		"is repeated":                             edited("support-monthly", "managed-web"),
		"priceMicros must be a whole number":      edited("250000", "0.25"),
		"priceMicros 250.000 is ambiguous":        edited("250000", "250.000"),
		"factorMilli 01150 is ambiguous":          edited("1150", "01150"),
		"line 5 is indented with a tab":           edited("  name", "\tname"),
		"priceMicros 0":                           edited("250000", "0"),
		"subscriptionFee.currency must be":        edited("250000", "1, currency: $"),
		`period "weekly"`:                         edited("1h", "weekly"),
		"resourcePricing[2].name must be":         edited("networkGb", "networkGiB"),
		"declared twice":                          edited("networkGb", "cpuHour"),
		"must not be negative":                    edited("1150", "-1"),
		"spec.customRates[0].price: ":             book(`customRates: [{meter: a, price: "0,1"}]`),
		"price must be a quoted string":           book(`customRates: [{meter: a, price: 0.1}]`),
		"spec.customRates[0].meter":               book(`customRates: [{meter: cpuHour, price: "1"}]`),
		"spec.customRates[1] repeats":             book(`customRates: [{meter: a, price: "1"}, {meter: a, price: "2"}]`),
		"per must be Hour or Month":               book(`customRates: [{meter: a, price: "1", per: month}]`),
		"class must be at most 128":               book(`customRates: [{meter: a, price: "1", class: ` + strings.Repeat("x", 129) + `}]`),
		"spec.customRates has 1001":               book(`customRates: [` + strings.Repeat(`{meter: a, price: "1"},`, 1001) + `]`),
		"spec.scheduled has 37":                   book(`scheduled: [` + strings.Repeat(`{},`, 37) + `]`),
		"spec.scheduled[0].from is required":      book(`scheduled: [{rates: {cpuHour: "1"}}]`),
		"must be a full UTC hour":                 book(`scheduled: [{from: "2027-01-01T00:30:00Z", rates: {cpuHour: "1"}}]`),
		"must be a time with its zone":            book(`scheduled: [{from: "2027-01-01", rates: {cpuHour: "1"}}]`),
		"spec.scheduled[0].rates.cpuHour must be": book(`scheduled: [{from: "2027-01-01T00:00:00Z", rates: {cpuHour: "1e3"}}]`),
		"customMeters[0].name must be":            edited("resourcePricing:", "customMeters: [{name: a/b}]\n    resourcePricing:"),
		"customMeters[1] repeats":                 edited("resourcePricing:", "customMeters: [{name: a}, {name: a}]\n    resourcePricing:"),
		"only one of":                             edited("1150", "1, absoluteMicros: 1"),
	} {
		_, err := ParsePrices([]byte(file))
		if invalid := new(bill.InputError); !errors.As(err, &invalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("want an input error with %q, got %v", want, err)
		}
	}
	parse(t, exampleFile)
}
