package subscription

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolscache "k8s.io/client-go/tools/cache"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// A fakeInformer serves a fixed store.
type fakeInformer struct {
	toolscache.Store

	synced bool
}

func (i *fakeInformer) HasSynced() bool            { return i.synced }
func (i *fakeInformer) GetStore() toolscache.Store { return i.Store }

// Six Subscriptions cover all states. Three are not ready, but the deactivated one
// does not count as failing a gate (a precondition for billing).
func TestMetrics(t *testing.T) {
	held := func(s *v1alpha1.Subscription) { s.Report(v1alpha1.NotReady("OfferingNotFound", "")) }
	deleted := func(s *v1alpha1.Subscription) { s.DeletionTimestamp = &noon }
	informer := &fakeInformer{Store: toolscache.NewStore(toolscache.MetaNamespaceKeyFunc)}
	overBudget := func(s *v1alpha1.Subscription) { s.Report(v1alpha1.BudgetChecked(v1alpha1.ReasonActualExceeded, "")) }
	for _, s := range []*v1alpha1.Subscription{
		sub("new", "", "o"), sub("waiting", "", "o", held), sub("held", "", "o", isActive, held), sub("active", "", "o", isActive, overBudget),
		sub("ended", "", "o", isActive, isDeactivated, held), sub("deleted", "", "o", isActive, isDeactivated, deleted),
	} {
		if err := informer.Add(s); err != nil {
			t.Fatal(err)
		}
	}
	now := clocktesting.NewFakePassiveClock(noon.Time)
	c := &collector{byState: stateMetrics.byState, byReason: stateMetrics.byReason, waiting: stateMetrics.waiting, parked: stateMetrics.parked, byBudget: stateMetrics.byBudget}
	c.setSources(informer, newFakeClient(t, interceptor.Funcs{}), now)
	if n := testutil.CollectAndCount(c); n != 0 {
		t.Errorf("got %d metrics before the informer synced, want 0", n)
	}
	informer.synced = true

	const want = `
# HELP finops_subscription_budgets Number of Subscriptions with a budget, by the reason of their BudgetExceeded condition.
# TYPE finops_subscription_budgets gauge
finops_subscription_budgets{reason="ActualExceeded"} 1
finops_subscription_budgets{reason="ForecastExceeded"} 0
finops_subscription_budgets{reason="WithinBudget"} 0
# HELP finops_subscription_gate_failures Number of waiting or active Subscriptions that fail a gate, by reason.
# TYPE finops_subscription_gate_failures gauge
finops_subscription_gate_failures{reason="OfferingNotFound"} 2
# HELP finops_subscriptions Number of Subscriptions by lifecycle state.
# TYPE finops_subscriptions gauge
finops_subscriptions{state="active"} 2
finops_subscriptions{state="deleting"} 1
finops_subscriptions{state="ended"} 1
finops_subscriptions{state="waiting"} 2
# HELP finops_subscriptions_charges_parked Number of Subscriptions whose charges are parked as implausible.
# TYPE finops_subscriptions_charges_parked gauge
finops_subscriptions_charges_parked 0
# HELP finops_subscriptions_waiting_release Number of deleted Subscriptions awaiting release, by blocking gate: minPeriods, settled (charges are not final yet), error (charges are parked or the last charge run failed) or collector (no charge collector exists).
# TYPE finops_subscriptions_waiting_release gauge
finops_subscriptions_waiting_release{gate="collector"} 1
finops_subscriptions_waiting_release{gate="error"} 0
finops_subscriptions_waiting_release{gate="minPeriods"} 0
finops_subscriptions_waiting_release{gate="settled"} 0
`
	if err := testutil.CollectAndCompare(c, strings.NewReader(want)); err != nil {
		t.Error(err)
	}
}

// TestReleaseBlockers checks the reported reason why a deleted Subscription keeps
// its finalizer. Subscriptions are activated at 11:00, and Offering "keeps" has a
// minimum term of two hours. Parked charges are withheld as implausibly high.
func TestReleaseBlockers(t *testing.T) {
	two := int32(2)
	keeps := offeringOf("keeps")
	keeps.Spec.Pricing.SubscriptionFee = &v1alpha1.SubscriptionFee{TickAlignment: "ActivatedAt", Period: "1h", PriceMicros: 1, MinPeriods: &two}
	run := func(at metav1.Time, status v1alpha1.ExecutionStatus) v1alpha1.ExecutionRecord {
		return v1alpha1.ExecutionRecord{ExecutionTime: at, Status: status}
	}
	collector := func(runs ...v1alpha1.ExecutionRecord) *v1alpha1.CostJob {
		j := &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "charges"}}
		j.Spec.Type = v1alpha1.CostJobTypeSubscriptionChargeCollection
		j.Status.ExecutionHistory = runs
		return j
	}
	parked := func(s *v1alpha1.Subscription) {
		s.Status.Conditions = append(s.Status.Conditions, metav1.Condition{Type: v1alpha1.TypeChargesParked, Status: metav1.ConditionTrue})
	}
	later := metav1.NewTime(noon.Add(time.Hour))

	cases := map[string]struct {
		reason string
		sub    *v1alpha1.Subscription
		job    *v1alpha1.CostJob
		now    metav1.Time
		want   string
	}{
		"NoCollector":         {reason: "A missing collector takes precedence.", sub: sub("s", "", "keeps", isActive, isDeactivated), now: noon, want: "collector"},
		"MinPeriods":          {reason: "One of two hours has passed.", sub: sub("s", "", "keeps", isActive, isDeactivated), job: collector(), now: noon, want: "minPeriods"},
		"MinPeriodsInsideRun": {reason: "A run evaluates minPeriods at the start of its hour.", sub: sub("s", "", "keeps", isActive, isDeactivated), job: collector(), now: metav1.NewTime(noon.Add(59 * time.Minute)), want: "minPeriods"},
		"MinPeriodsFailedRun": {reason: "minPeriods takes precedence over a failed run.", sub: sub("s", "", "keeps", isActive, isDeactivated), job: collector(run(noon, v1alpha1.ExecutionStatusFailed)), now: noon, want: "minPeriods"},
		"MinPeriodsPassed":    {reason: "After the second hour only the final charges are outstanding.", sub: sub("s", "", "keeps", isActive, isDeactivated), job: collector(), now: later, want: "settled"},
		"NeverActivated":      {reason: "minPeriods does not apply without an activation.", sub: sub("s", "", "keeps", isDeactivated), job: collector(), now: noon, want: "settled"},
		"NoMinPeriods":        {reason: "The Offering sets no minPeriods.", sub: sub("s", "", "basic", isActive, isDeactivated), job: collector(), now: noon, want: "settled"},
		"OfferingGone":        {reason: "Only the charge run reads minPeriods from the recorded terms.", sub: sub("s", "", "gone", isActive, isDeactivated), job: collector(), now: noon, want: "settled"},
		"Parked":              {reason: "Parked charges take precedence over minPeriods.", sub: sub("s", "", "keeps", isActive, isDeactivated, parked), job: collector(), now: noon, want: "error"},
		"RunFailed":           {reason: "The last run after the deactivation failed.", sub: sub("s", "", "basic", isActive, isDeactivated), job: collector(run(noon, v1alpha1.ExecutionStatusFailed)), now: later, want: "error"},
		"RunFailedBefore":     {reason: "A failure before the deactivation is ignored.", sub: sub("s", "", "basic", isActive, isDeactivated), job: collector(run(metav1.NewTime(earlier.Add(-time.Hour)), v1alpha1.ExecutionStatusFailed)), now: noon, want: "settled"},
		"RunSucceededSince":   {reason: "The latest run applies, regardless of its position in the history.", sub: sub("s", "", "basic", isActive, isDeactivated), job: collector(run(later, v1alpha1.ExecutionStatusSuccess), run(noon, v1alpha1.ExecutionStatusFailed)), now: later, want: "settled"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			objects := []client.Object{keeps.DeepCopy(), offeringOf("basic")}
			if c.job != nil {
				objects = append(objects, c.job)
			}
			from := &metricSources{cache: newFakeClient(t, interceptor.Funcs{}, objects...), clock: clocktesting.NewFakePassiveClock(c.now.Time)}
			if got := newReleaseBlockers(t.Context(), from).of(t.Context(), c.sub); got != c.want {
				t.Errorf("%s: want %q, got %q", c.reason, c.want, got)
			}
		})
	}
}
