package chargerun_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/report"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// runAndCheckLastMonth runs the collector and checks status.lastMonth of the only
// Subscription, "web". The run may write once, and a repetition not at all. The total
// must also equal that of "kubectl finops bill".
func (s *scenario) runAndCheckLastMonth(hourText string, want *v1alpha1.MonthTotal) {
	s.Helper()
	for _, allowed := range []int{1, 0} {
		s.requests.takeWrites()
		s.mustRun(hourText)
		writes := slices.DeleteFunc(s.requests.takeWrites(), func(w string) bool { return !strings.Contains(w, "subscriptions") })
		if len(writes) > allowed {
			s.Errorf("run at %s: writes %q, want at most %d", hourText, writes, allowed)
		}
		if diff := cmp.Diff(want, s.get("web").Status.LastMonth); diff != "" {
			s.Errorf("run at %s: lastMonth: -want, +got:\n%s", hourText, diff)
		}
	}
	if want == nil {
		return
	}
	billed := map[string]int64{}
	query := report.Query{Period: bill.Period{From: at("2026-04-01T00:00:00Z"), To: at("2026-05-01T00:00:00Z")}}
	db := store.Store{Pool: s.db.Pool, ClusterID: s.cluster}
	s.must(db.Read(s.Context(), store.Scope{}, func(snap *store.Snapshot) error {
		return report.Entries(s.Context(), snap, query, func(e bill.Entry, _ bill.Micros) error {
			billed[e.Currency] += int64(e.Amount)
			return nil
		})
	}))
	if diff := cmp.Diff(want.TotalMicros, billed); diff != "" {
		s.Errorf("run at %s: -status, +bill:\n%s", hourText, diff)
	}
}

func april(totals map[string]int64) *v1alpha1.MonthTotal {
	return &v1alpha1.MonthTotal{Period: "2026-04", TotalMicros: totals}
}

// The monthly fee is 10 micros for each of the 2,629,800 seconds of an average month,
// prorated to April 30. The Subscription ends that day, and later gets a credit of
// 250,000 micros.
func TestLastMonthHasMonthlyFeeAndAdjustments(t *testing.T) {
	s := newScenario(t)
	spec := fee(v1alpha1.TickAlignmentMonthBoundary, "1", 26_298_000)
	spec.Pricing.SubscriptionFee.Currency = "EUR"
	s.createOffering("monthly", spec)
	s.createSubscription("web", "monthly", "2026-04-30T00:00:00Z")
	s.deactivate("web", "2026-04-30T12:00:00Z")
	s.runAndCheckLastMonth("2026-04-30T23:00:00Z", nil)
	s.runAndCheckLastMonth("2026-05-01T00:00:00Z", april(map[string]int64{"EUR": 864_000}))

	s.exec(`
		INSERT INTO adjustments (cluster_id, id, kind, reason, period, billing_period, created_at, amount_micros, currency, subscription_uid, subscription_version_id)
		SELECT cluster_id, 'outage', 'credit', 'outage', $2, $2, $2, -250000, 'EUR', uid, id FROM subscriptions WHERE cluster_id = $1 LIMIT 1`,
		s.cluster, at("2026-04-01T00:00:00Z"))
	s.runAndCheckLastMonth("2026-05-01T01:00:00Z", april(map[string]int64{"EUR": 614_000}))
	// Nothing is billed in May, so the status is no longer written.
	s.runAndCheckLastMonth("2026-06-01T00:00:00Z", april(map[string]int64{"EUR": 614_000}))
}

// April's last hour has a fee of 7 micros without a currency, one core at 20,000
// micros in EUR and two at 30,000 in USD. Its usage becomes final an hour late.
func TestLastMonthKeepsCurrenciesApart(t *testing.T) {
	const last = "2026-04-30T23:00:00Z"
	s := newScenario(t)
	s.createCostJob("allocations", v1alpha1.CostJobTypeResourceCostCollection)
	s.createOffering("usage", withMeters(fee(v1alpha1.TickAlignmentHourBoundary, "1", 7), v1alpha1.MeterCPUHour))
	s.createSubscription("web", "usage", last, v1alpha1.UsageSource{Namespace: "app"})
	s.storeAllocation(last, "api-1", "1", s.storeRates("EUR", 20_000), false)
	want := april(map[string]int64{"XXX": 7, "EUR": 20_000})
	want.Provisional = true
	s.runAndCheckLastMonth("2026-05-01T00:00:00Z", want)

	s.exec("UPDATE provider_allocations SET is_finalized = true WHERE cluster_id = $1", s.cluster)
	s.storeAllocation(last, "api-2", "2", s.storeRates("USD", 30_000), true)
	s.runAndCheckLastMonth("2026-05-01T01:00:00Z", april(map[string]int64{"XXX": 7, "EUR": 20_000, "USD": 60_000}))
}

// The first run of May cannot write April's last hour, and the second cannot sum
// April. Neither may leave a partial total marked as final. Each hour costs 7 micros.
func TestLastMonthRecoversFromFailedRuns(t *testing.T) {
	s := newScenario(t)
	spec := fee(v1alpha1.TickAlignmentHourBoundary, "1", 7)
	spec.Pricing.SubscriptionFee.Currency = "EUR"
	s.createOffering("hourly", spec)
	s.createSubscription("web", "hourly", "2026-04-30T20:00:00Z")
	s.mustRun("2026-04-30T22:00:00Z")
	for _, statement := range []string{"INSERT INTO subscription_watermarks", "FROM adjustments"} {
		broken := s.settings
		broken.Database.Tracer = &statementFailer{text: statement, times: 1}
		err := s.runWith(broken, "2026-05-01T00:00:00Z")
		if got := s.get("web").Status.LastMonth; err == nil || got == nil || !got.Provisional {
			t.Errorf("failing %q: got %+v and error %v, want a provisional total and an error", statement, got, err)
		}
	}
	s.runAndCheckLastMonth("2026-05-01T00:00:00Z", april(map[string]int64{"EUR": 4 * 7}))
}

// During an upgrade the CRD may not have the field yet. Costs are still published.
func TestLastMonthWithEarlierCRD(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentHourBoundary, "1", 7))
	web := s.createSubscription("web", "hourly", "2026-04-30T20:00:00Z")
	kube := apitest.Client(t)
	renameField := func(from, to string) {
		const status = "/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/"
		crd := &apiextensionsv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: "subscriptions.finops.stakater.com"}}
		move := fmt.Appendf(nil, `[{"op":"move","from":%q,"path":%q}]`, status+from, status+to)
		s.must(kube.Patch(t.Context(), crd, client.RawPatch(types.JSONPatchType, move)))
		apitest.Eventually(t, "the field "+to, func(ctx context.Context) error {
			probe := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"status":{%q:{"period":"2026-04"}}}`, to))
			return kube.Status().Patch(ctx, web, probe, client.DryRunAll, client.FieldValidation(metav1.FieldValidationStrict))
		})
	}
	renameField("lastMonth", "hidden")
	defer renameField("hidden", "lastMonth")

	s.mustRun("2026-05-01T00:00:00Z")
	if got := s.get("web").Status; len(got.Costs) != 3 || got.LastMonth != nil {
		t.Errorf("got status %+v, want costs and no lastMonth", got)
	}
}
