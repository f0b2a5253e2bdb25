package doctor

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// A deleted Subscription keeps its finalizer until the collector, here a daily one, has
// charged it and the Offering's minimum term has passed. The check warns only if it
// takes longer. age is the time since the deletion.
func TestStuckDeletions(t *testing.T) {
	deleted := metav1.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)
	offering := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Name: "ten-days"}}
	offering.Spec.Pricing.SubscriptionFee = &v1alpha1.SubscriptionFee{TickAlignment: "ActivatedAt", Period: "24h", PriceMicros: 1000000, MinPeriods: new(int32(10))}
	daily := &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Name: "daily"}}
	cluster := fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(offering, daily).Build()
	for name, tc := range map[string]struct {
		offering    string
		deactivated *metav1.Time
		age         time.Duration
		want        Status
	}{
		"just deleted":              {"", nil, time.Minute, OK},
		"the controller is down":    {"", nil, time.Hour, Warn},
		"before the next daily run": {"", &deleted, 23 * time.Hour, OK},
		"after two daily runs":      {"", &deleted, 49 * time.Hour, Warn},
		"within the minimum term":   {"ten-days", &deleted, 9 * 24 * time.Hour, OK},
		"after the minimum term":    {"ten-days", &deleted, 12 * 24 * time.Hour, Warn},
	} {
		s := v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: &deleted, Finalizers: []string{v1alpha1.SubscriptionFinalizer}}}
		s.Spec.OfferingRef.Name, s.Status.ActivatedAt, s.Status.DeactivatedAt = tc.offering, &deleted, tc.deactivated
		c := checker{
			Installation:  Installation{Cluster: cluster, Now: deleted.Add(tc.age)},
			subscriptions: func() ([]v1alpha1.Subscription, error) { return []v1alpha1.Subscription{s}, nil },
		}
		if got := c.stuckDeletions(t.Context()); got.Status != tc.want {
			t.Errorf("%s: got %+v, want %s", name, got, tc.want)
		}
	}
}
