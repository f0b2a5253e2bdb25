package billing_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

func TestCustomMetersAndRates(t *testing.T) {
	june := metav1.Date(2027, time.June, 1, 0, 0, 0, 0, time.UTC)
	f := serve(t, apitest.NewWebhookEndpoint(t), billingwebhook.Settings{Clock: clocktesting.NewFakePassiveClock(june.Add(time.Hour))})
	ctx := t.Context()
	rejected := func(err error, reason, text string) {
		t.Helper()
		if got := rejectionOf(err); got.Reason != reason || !strings.Contains(got.Message, text) {
			t.Errorf("got %+v, want %s with %q", got, reason, text)
		}
	}
	counter := func(i int) *v1alpha1.CustomMeter {
		return &v1alpha1.CustomMeter{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("m", i)}, Spec: v1alpha1.CustomMeterSpec{
			Unit: "Requests", Prometheus: &v1alpha1.PrometheusSource{Type: v1alpha1.MetricTypeCounter, Query: "calls_total"},
		}}
	}
	for i := range meter.MaxCustom {
		f.create(t, counter(i))
	}
	rejected(f.Create(ctx, counter(meter.MaxCustom)), v1alpha1.ReasonTooManyMeters, "m100")
	rejected(f.Create(ctx, counter(0)), string(metav1.StatusReasonAlreadyExists), "m0")

	o := newOffering(f.ns, "calls")
	tiers := &v1alpha1.Tiers{Mode: v1alpha1.TierModeVolume, Steps: []v1alpha1.TierStep{{UpTo: "10"}, {UpTo: "10.0"}, {}}}
	o.Spec.Pricing.CustomMeters = []v1alpha1.CustomMeterPricing{{Name: "m0", Monthly: &v1alpha1.MonthlyTerms{Tiers: tiers}}}
	rejected(f.Create(ctx, o), v1alpha1.ReasonInvalidMonthlyTerms, "pricing.customMeters[0].monthly.tiers.steps[1].upTo")
	tiers.Steps[0].UpTo = "9"
	f.create(t, o)
	rejected(f.Delete(ctx, counter(0)), v1alpha1.ReasonDependentOfferingsExist, f.ns+"/calls")

	log, config := &warningLog{}, rest.CopyConfig(apitest.Config(t))
	config.WarningHandler, config.WarningHandlerWithContext = log, nil
	c, err := client.New(config, client.Options{Scheme: apitest.Scheme()})
	if err != nil {
		t.Fatal(err)
	}
	warned := func(err error, want ...string) {
		t.Helper()
		if err != nil || !slices.Equal(log.reasons, want) {
			t.Errorf("got the warnings %q and the error %v, want %q", log.reasons, err, want)
		}
		log.reasons = nil
	}
	book := &v1alpha1.PriceBook{ObjectMeta: metav1.ObjectMeta{Namespace: f.ns, Name: "dated"}, Spec: v1alpha1.PriceBookSpec{
		Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, Scheduled: []v1alpha1.ScheduledRates{{From: june}, {From: june}},
		CustomRates: []v1alpha1.CustomRate{{Meter: "typo", Price: "1"}, {Meter: "m0", Price: "1", Per: v1alpha1.RatePeriodMonth}},
	}}
	rejected(c.Create(ctx, book), v1alpha1.ReasonPricebookParseFailed, "scheduled[1].from")
	book.Spec.Scheduled = book.Spec.Scheduled[:1]
	warned(c.Create(ctx, book), "MonthlyCounterRate", "UnknownMeter")
	book.Spec.CustomRates, book.Spec.Scheduled[0].Rates = nil, &v1alpha1.ScheduledPriceRates{CPUHour: "1"}
	warned(c.Update(ctx, book), "PastRatesChanged")

	if err := errors.Join(c.Delete(ctx, book), c.Delete(ctx, o)); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "the deletion of unused meters", func(ctx context.Context) error { return c.DeleteAllOf(ctx, &v1alpha1.CustomMeter{}) })
}
