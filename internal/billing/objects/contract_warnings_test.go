package objects_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

func fromYAML[T any](t *testing.T, text string) T {
	t.Helper()
	var v T
	if err := yaml.Unmarshal([]byte(text), &v); err != nil {
		t.Fatal(err)
	}
	return v
}

// wantWarnings checks that each warning has its text.
func wantWarnings(t *testing.T, name string, got []warning.Warning, want []string) {
	t.Helper()
	var texts []string
	for i, w := range got {
		text := w.Message
		if i < len(want) && strings.Contains(text, want[i]) {
			text = want[i]
		}
		texts = append(texts, text)
	}
	if diff := cmp.Diff(want, texts); diff != "" {
		t.Errorf("%s: -want, +got:\n%s", name, diff)
	}
}

func TestAccountSelectorWarnings(t *testing.T) {
	for selector, want := range map[string][]string{
		"matchLabels: {finops.stakater.com/account: acme}":                                     nil,
		"matchLabels: {kubernetes.io/metadata.name: acme}":                                     nil,
		"matchExpressions: [{key: finops.stakater.com/account, operator: Exists}]":             nil,
		"matchLabels: {stakater.com/tenant: acme}":                                             {`"stakater.com/tenant"`},
		"matchLabels: {finops.stakater.com/account: acme, x.finops.stakater.com/tier: a}":      {`"x.finops.stakater.com/tier"`},
		"{matchLabels: {b: x, a: x}, matchExpressions: [{key: a, operator: Exists}]}":          {`"a"`, `"b"`},
		"matchExpressions: [{key: finops.stakater.com/account, operator: DoesNotExist}]":       {"every new namespace"},
		"matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [a]}]": {"every new namespace"},
	} {
		var a v1alpha1.BillingAccount
		a.Spec.NamespaceSelector = fromYAML[metav1.LabelSelector](t, selector)
		wantWarnings(t, selector, objects.AccountSelectorWarnings(&a), want)
	}
}

func TestExampleAccountsSelectByReservedLabels(t *testing.T) {
	files, err := filepath.Glob("../../../examples/price-lists/*/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for _, file := range append(files, "../../../cluster/demo/manifests/account.yaml") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for document := range strings.SplitSeq(string(text), "\n---\n") {
			if strings.Contains(document, "\nkind: BillingAccount\n") {
				wantWarnings(t, file, objects.AccountSelectorWarnings(new(fromYAML[v1alpha1.BillingAccount](t, document))), nil)
				checked++
			}
		}
	}
	if checked < 6 {
		t.Errorf("checked only %d accounts", checked)
	}
}

func TestCurrencyWarnings(t *testing.T) {
	books := fromYAML[[]v1alpha1.PriceBook](t, "[{spec: {currency: EUR}, status: {active: true}}, {spec: {currency: USD}}]")
	offerings := fromYAML[[]v1alpha1.Offering](t, `
- {metadata: {name: usage}, spec: {pricing: {resourcePricing: [{name: cpuHour}]}}}
- {metadata: {name: fee}, spec: {pricing: {subscriptionFee: {}}}}
- {metadata: {name: dollars}, spec: {pricing: {subscriptionFee: {currency: USD}, resourcePricing: [{name: subscription}]}}}`)
	const (
		dollarCredit = `credits: [{id: starter, amount: "5", currency: USD}]`
		neverDrawn   = `the credit "starter" is in USD, but the account is billed in EUR, so it is never drawn`
		usage        = "{spec: {offeringRef: {name: usage}}}"
		dollars      = "{spec: {offeringRef: {name: dollars}}}"
	)
	for name, tc := range map[string]struct {
		terms, subscriptions string
		noActiveBook         bool
		want                 []string
	}{
		"usage is in the active currency": {terms: dollarCredit, subscriptions: usage, want: []string{neverDrawn}},
		"so is a fee without its own":     {terms: dollarCredit, subscriptions: "{spec: {offeringRef: {name: fee}}}", want: []string{neverDrawn}},
		"a new account":                   {terms: dollarCredit, want: []string{neverDrawn}},
		"a fee draws the credit":          {terms: dollarCredit, subscriptions: usage + "," + dollars},
		"that fee has ended": {
			terms: dollarCredit, want: []string{neverDrawn},
			subscriptions: `{spec: {offeringRef: {name: dollars}}, status: {deactivatedAt: "2027-01-01T00:00:00Z"}}`,
		},
		"nothing is in the active currency": {terms: "credits: [{id: a, currency: EUR}]", subscriptions: dollars, want: []string{"is in EUR, but the account is billed in USD"}},
		"only unexpired credits":            {terms: "credits: [{id: a, currency: USD, until: 2027-01}, {id: b, currency: USD, until: 2027-02}]", want: []string{`"b"`}},
		"a credit pays the shortfall":       {terms: "{minimum: {currency: USD}, " + dollarCredit + "}", want: []string{"the minimum is in USD"}},
		"a surcharge's minimum":             {terms: `surcharges: [{id: a, minimum: "800", currency: USD}, {id: b, minimum: "800"}]`, want: []string{`surcharge "a" is in USD`}},
		"one of several currencies":         {terms: `surcharges: [{id: a, minimum: "800"}, {id: b}]`, subscriptions: usage + "," + dollars, want: []string{`"a" has no currency`}},
		"the currency is unknown":           {terms: dollarCredit, subscriptions: usage, noActiveBook: true},
	} {
		currencies := objects.NewCurrencies(books, offerings)
		if tc.noActiveBook {
			currencies = objects.NewCurrencies(books[1:], offerings)
		}
		billed := currencies.Billed(fromYAML[[]v1alpha1.Subscription](t, "["+tc.subscriptions+"]"))
		a := &v1alpha1.BillingAccount{Spec: fromYAML[v1alpha1.BillingAccountSpec](t, tc.terms)}
		wantWarnings(t, name, objects.CurrencyWarnings(a, billed, time.Date(2027, time.February, 28, 0, 0, 0, 0, time.UTC)), tc.want)
	}
}

func TestWarningsOfLimits(t *testing.T) {
	books := fromYAML[[]v1alpha1.PriceBook](t, "[{spec: {customRates: [{meter: storage, class: ssd}, {meter: tokens}, {meter: cpu}]}}]")
	offerings := fromYAML[[]v1alpha1.Offering](t, "[{metadata: {namespace: catalogue, name: business}}]")
	meters := fromYAML[[]v1alpha1.CustomMeter](t, `
- {metadata: {name: storage}, spec: {prometheus: {classLabel: storageclass}}}
- {metadata: {name: tokens}, spec: {prometheus: {classLabel: model}}}
- {metadata: {name: cpu}, spec: {prometheus: {}}}`)
	exists := func(name string) bool { return name == "storage" || name == "tokens" || name == "cpu" }
	for terms, want := range map[string][]string{
		"surcharges: [{meters: [storage/ssd, tokens/any, subscription], offerings: [catalogue/business]}]": nil,

		"discounts: [{meters: [storage/sdd]}]":       {`spec.discounts[0].meters names "storage/sdd", but no PriceBook has a rate`},
		"credits: [{meters: [cpu/fast]}]":            {"has no classLabel"},
		"surcharges: [{meters: [disk/ssd]}]":         {`spec.surcharges[0].meters names "disk/ssd", which is neither`},
		"credits: [{offerings: [catalog/business]}]": {`spec.credits[0].offerings names "catalog/business", but no Offering`},
	} {
		a := &v1alpha1.BillingAccount{Spec: fromYAML[v1alpha1.BillingAccountSpec](t, terms)}
		got := slices.Concat(objects.AccountWarnings(a, exists), objects.TermClassWarnings(a, meters, books), objects.TermOfferingWarnings(a, offerings))
		wantWarnings(t, terms, got, want)
	}
}
