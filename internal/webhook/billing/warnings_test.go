package billing_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

// warningLog collects the reasons of the admission warnings that a client receives.
type warningLog struct{ reasons []string }

func (l *warningLog) HandleWarningHeader(_ int, _, text string) {
	reason, _, _ := strings.Cut(text, ":")
	l.reasons = append(l.reasons, reason)
}

// Likely mistakes are admitted with a warning, and of the shipped examples only the example prices cause any.
func TestAdmissionWarnings(t *testing.T) {
	served := serve(t, apitest.NewWebhookEndpoint(t), billingwebhook.Settings{})
	log, config := &warningLog{}, rest.CopyConfig(apitest.Config(t))
	config.WarningHandler, config.WarningHandlerWithContext = log, nil
	c, err := client.New(config, client.Options{Scheme: apitest.Scheme()})
	if err != nil {
		t.Fatal(err)
	}
	f, ctx := &fixture{Client: c, ns: served.ns}, t.Context()
	expect := func(step string, err error, want ...string) {
		t.Helper()
		if err != nil || !slices.Equal(log.reasons, want) {
			t.Errorf("%s: got warnings %q and error %v, want %q", step, log.reasons, err, want)
		}
		log.reasons = nil
	}

	o := newOffering(f.ns, "monthly")
	o.Spec.Pricing.SubscriptionFee = &v1alpha1.SubscriptionFee{TickAlignment: "ActivatedAt", Period: "1m", PriceMicros: 100}
	expect("new Offering", f.Create(ctx, o, client.DryRunAll), "ShortFeePeriod")

	self := targeting(newSubscription(f.ns, "self", "any"), "finops.stakater.com/v1alpha1", "self")
	self.Spec.Lifecycle.TargetRef.Kind = "subscription"
	expect("self-reference", f.Create(ctx, self, client.DryRunAll), "TargetIsSelfReference")

	s := newSubscription(f.ns, "s", "any")
	s.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: "Shop"}}
	expect("new Subscription", f.Create(ctx, s), "InvalidUsageSource")
	expect("finalizer removal skips the webhook", f.mergePatch(t, s, `{"metadata":{"finalizers":null,"labels":{"a":"b"}}}`))
	expect("edit before activation", f.mergePatch(t, s, `{"spec":{"usageSources":[{"name":"web"}]}}`), "UsageSourceAllNamespaces")
	expect("budget in euros", f.mergePatch(t, s, `{"spec":{"usageSources":null,"budget":{"amountMicros":400,"currency":"EUR"}}}`), "TinyAmount")
	expect("correction", f.mergePatch(t, s, `{"spec":{"usageSources":[{"namespace":"shop"}],"budget":null}}`))

	// Two families meter one namespace. The cache may lag behind.
	cpu := newOffering(f.ns, "cpu")
	cpu.Spec.Pricing.ResourcePricing = []v1alpha1.Meter{{Name: v1alpha1.MeterCPUHour}}
	first, second := newSubscription(f.ns, "first", "cpu"), newSubscription(f.ns, "second", "cpu")
	first.Spec.UsageSources, second.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: f.ns}}, []v1alpha1.UsageSource{{Namespace: f.ns, Name: "web"}}
	expect("first family", errors.Join(f.Create(ctx, cpu), f.Create(ctx, first)))
	apitest.Eventually(t, "a warning", func(ctx context.Context) error {
		if err := f.Create(ctx, second.DeepCopy(), client.DryRunAll); err != nil || len(log.reasons) > 0 {
			return err
		}
		return errors.New("no warning")
	})
	expect("second family", nil, "UsageAlreadyBilled")
	second.Spec.UsageSources[0].Namespace = "elsewhere"
	expect("another namespace", f.Create(ctx, second))
	expect("edit", f.mergePatch(t, second, `{"spec":{"usageSources":[{"namespace":"`+f.ns+`"}]}}`), "UsageAlreadyBilled")
	expect("no shared meter", f.mergePatch(t, s, `{"spec":{"usageSources":[{"namespace":"`+f.ns+`"}]}}`))

	b := &v1alpha1.PriceBook{Spec: v1alpha1.PriceBookSpec{Currency: "USD", ValuationMode: "currency", Rates: &v1alpha1.PriceRates{CPUHour: "0.0000001"}}}
	b.Namespace, b.Name, b.Labels = f.ns, "prices", map[string]string{v1alpha1.AnnotationActive: "true"}
	expect("new PriceBook", f.Create(ctx, b), "RateRoundedToZero", "ActiveMarkerIgnored")
	b.Status.Active = true
	expect("status write", f.Status().Update(ctx, b))
	// The API server first admits a patch against its watch cache. This read waits for that cache.
	expect("cached read", f.Get(ctx, client.ObjectKeyFromObject(b), b, &client.GetOptions{Raw: &metav1.GetOptions{ResourceVersion: b.ResourceVersion}}))
	expect("PriceBook edit", f.mergePatch(t, b, `{"spec":{"currency":"JPY","rates":{"cpuHour":"4"}}}`), "CurrencyChanged", "LargeRateChange")

	// The namespace's usage is billed in yen.
	account := &v1alpha1.BillingAccount{Spec: v1alpha1.BillingAccountSpec{Credits: []v1alpha1.Credit{{ID: "starter", Amount: "5", Currency: "JPY"}}}}
	account.Name = f.ns
	account.Spec.NamespaceSelector.MatchLabels = map[string]string{"kubernetes.io/metadata.name": f.ns}
	expect("new account", f.Create(ctx, account.DeepCopy(), client.DryRunAll))
	account.Spec.Credits[0].Currency = "USD"
	expect("credit in dollars", f.Create(ctx, account.DeepCopy(), client.DryRunAll), "TermCurrencyNotBilled")
	dollars := newOffering(f.ns, "dollars")
	dollars.Spec.Pricing.SubscriptionFee = &v1alpha1.SubscriptionFee{TickAlignment: "ActivatedAt", Period: "24h", PriceMicros: 1e6, Currency: "USD"}
	expect("fee in dollars", errors.Join(f.Create(ctx, dollars), f.Create(ctx, newSubscription(f.ns, "dollars", "dollars")), f.Create(ctx, account.DeepCopy(), client.DryRunAll)))
	account.Spec.Credits = nil
	account.Spec.NamespaceSelector.MatchLabels = map[string]string{"stakater.com/tenant": "acme"}
	expect("account by a tenant's label", f.Create(ctx, account.DeepCopy(), client.DryRunAll), "SelectorNotReserved")
	set := &v1alpha1.SubscriptionSet{}
	set.Name = f.ns
	set.Spec.Template.Spec.OfferingRef = v1alpha1.ObjectReference{Namespace: f.ns, Name: "cpu"}
	expect("set of all namespaces", f.Create(ctx, set.DeepCopy(), client.DryRunAll))
	set.Spec.NamespaceSelector = account.Spec.NamespaceSelector
	expect("set by a tenant's label", f.Create(ctx, set, client.DryRunAll), "SelectorNotReserved")

	expect("deletion", f.Delete(ctx, b))

	files, err := filepath.Glob("../../../examples/*/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	checked, kinds := 0, regexp.MustCompile(`(?m)^kind: (PriceBook|Offering|Subscription)$`)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for document := range strings.SplitSeq(string(text), "\n---\n") {
			if !kinds.MatchString(document) {
				continue
			}
			u := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(document), u); err != nil {
				t.Fatal(err)
			}
			u.SetNamespace(f.ns)
			var want []string
			if strings.HasSuffix(file, "starter/20-prices.yaml") { // Its four meters do not exist here.
				want = []string{"ExamplePrices", "UnknownMeter", "UnknownMeter", "UnknownMeter", "UnknownMeter"}
			}
			err := f.Create(ctx, u, client.DryRunAll)
			slices.Sort(log.reasons) // The API server calls a kind's webhooks concurrently.
			expect(file, err, want...)
			checked++
		}
	}
	if checked < 8 {
		t.Errorf("checked only %d examples", checked)
	}
}
