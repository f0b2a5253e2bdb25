package subscription

import (
	"context"
	"sync/atomic"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
)

// mirrorErrors counts failures to record a version in the database.
var mirrorErrors = mirror.Errors.WithLabelValues("Subscription")

// stateMetrics counts Subscriptions on each scrape. No label identifies a
// Subscription, to limit cardinality.
//
// A gate is a precondition for billing or for release, the removal of the finalizer.
// Charges are parked, that is, withheld, if they exceed MAX_CHARGE_MICROS.
var stateMetrics = mustRegister(&collector{
	byState: prometheus.NewDesc("finops_subscriptions", "Number of Subscriptions by lifecycle state.", []string{"state"}, nil),
	byReason: prometheus.NewDesc("finops_subscription_gate_failures",
		"Number of waiting or active Subscriptions that fail a gate, by reason.", []string{"reason"}, nil),
	waiting: prometheus.NewDesc("finops_subscriptions_waiting_release",
		"Number of deleted Subscriptions awaiting release, by blocking gate: minPeriods, settled (charges are not final yet), error (charges are parked or the last charge run failed) or collector (no charge collector exists).", []string{"gate"}, nil),
	parked:   prometheus.NewDesc("finops_subscriptions_charges_parked", "Number of Subscriptions whose charges are parked as implausible.", nil, nil),
	byBudget: prometheus.NewDesc("finops_subscription_budgets", "Number of Subscriptions with a budget, by the reason of their BudgetExceeded condition.", []string{"reason"}, nil),
})

func mustRegister(c *collector) *collector {
	metrics.Registry.MustRegister(c)
	return c
}

// Values of the state label. They are mutually exclusive.
const (
	stateWaiting  = "waiting"
	stateActive   = "active"
	stateEnded    = "ended"
	stateDeleting = "deleting"
)

// A collector computes Subscription metrics from the informer cache.
type collector struct {
	byState  *prometheus.Desc
	byReason *prometheus.Desc
	waiting  *prometheus.Desc
	parked   *prometheus.Desc
	byBudget *prometheus.Desc
	sources  atomic.Pointer[metricSources]
}

// metricSources are the inputs of a collector.
type metricSources struct {
	subscriptions informerStore
	cache         client.Reader
	clock         clock.PassiveClock
}

// An informerStore gives direct access to an informer's objects. A client List would
// copy them on every scrape, about 7 MB for 10,000 Subscriptions.
type informerStore interface {
	HasSynced() bool
	GetStore() toolscache.Store
}

// subscriptionInformer returns the Subscription informer without waiting for it to
// sync.
func subscriptionInformer(c cache.Cache) (informerStore, error) {
	informer, err := c.GetInformer(context.Background(), &v1alpha1.Subscription{}, cache.BlockUntilSynced(false))
	if err != nil {
		return nil, errors.Wrap(err, "cannot watch Subscriptions")
	}
	typed, ok := informer.(informerStore)
	if !ok {
		return nil, errors.Errorf("cannot count Subscriptions: informer %T does not expose its store", informer)
	}
	return typed, nil
}

// setSources enables the collector, which reports nothing until then.
func (c *collector) setSources(subscriptions informerStore, cache client.Reader, now clock.PassiveClock) {
	c.sources.Store(&metricSources{subscriptions, cache, now})
}

// Describe implements prometheus.Collector.
func (c *collector) Describe(ch chan<- *prometheus.Desc) {
	ch <- c.byState
	ch <- c.byReason
	ch <- c.waiting
	ch <- c.parked
	ch <- c.byBudget
}

// Collect implements prometheus.Collector.
func (c *collector) Collect(ch chan<- prometheus.Metric) {
	from := c.sources.Load()
	if from == nil || !from.subscriptions.HasSynced() {
		return
	}
	byState := map[string]int{stateWaiting: 0, stateActive: 0, stateEnded: 0, stateDeleting: 0}
	byReason := map[string]int{}
	byBlocker := map[string]int{blockerMinPeriods: 0, blockerSettled: 0, blockerError: 0, blockerCollector: 0}
	byBudget := map[string]int{v1alpha1.ReasonWithinBudget: 0, v1alpha1.ReasonForecastExceeded: 0, v1alpha1.ReasonActualExceeded: 0}
	parked := 0
	blockers := newReleaseBlockers(context.Background(), from)
	for _, o := range from.subscriptions.GetStore().List() {
		s, ok := o.(*v1alpha1.Subscription) // Shared with the cache; do not modify.
		if !ok {
			continue
		}
		state := stateOf(s)
		byState[state]++
		if state == stateDeleting {
			byBlocker[blockers.of(context.Background(), s)]++
		}
		ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeReady)
		if (state == stateWaiting || state == stateActive) && ready != nil && ready.Status == metav1.ConditionFalse {
			byReason[ready.Reason]++
		}
		if isParked(s) {
			parked++
		}
		if budget := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeBudgetExceeded); budget != nil {
			byBudget[budget.Reason]++
		}
	}
	ch <- prometheus.MustNewConstMetric(c.parked, prometheus.GaugeValue, float64(parked))
	for desc, counts := range map[*prometheus.Desc]map[string]int{c.byState: byState, c.byReason: byReason, c.waiting: byBlocker, c.byBudget: byBudget} {
		for value, n := range counts {
			ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(n), value)
		}
	}
}

func isParked(s *v1alpha1.Subscription) bool {
	return meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.TypeChargesParked)
}

func stateOf(s *v1alpha1.Subscription) string {
	switch {
	case s.DeletionTimestamp != nil:
		return stateDeleting
	case s.Status.DeactivatedAt != nil:
		return stateEnded
	case s.Status.ActivatedAt != nil:
		return stateActive
	default:
		return stateWaiting
	}
}
