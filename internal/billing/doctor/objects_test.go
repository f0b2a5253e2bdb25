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

// Only Offerings with built-in meters need OpenCost.
func TestWithoutOpenCost(t *testing.T) {
	offering := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Name: "disks"}}
	offering.Spec.Pricing.CustomMeters = []v1alpha1.CustomMeterPricing{{Name: "disk"}}
	disk := &v1alpha1.CustomMeter{ObjectMeta: metav1.ObjectMeta{Name: "disk"}}
	for _, want := range []Status{OK, Warn} {
		c := checker{Installation: Installation{Cluster: fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(offering, disk,
			&v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Name: "charges"}, Spec: v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeSubscriptionChargeCollection}},
			&v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Name: "meters"}, Spec: v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeCustomMeterCollection}},
		).Build()}}
		for _, got := range []Check{c.costJobs(t.Context()), c.customMeters(t.Context())} {
			if got.Status != want {
				t.Errorf("got %+v, want %s", got, want)
			}
		}
		offering.Spec.Pricing.ResourcePricing = []v1alpha1.Meter{{Name: v1alpha1.MeterCPUHour}}
		disk.Report(v1alpha1.NotReady(v1alpha1.ReasonInvalidQuery, ""))
	}
}

func TestMonthCloseFaults(t *testing.T) {
	for want, condition := range map[string]metav1.Condition{
		"":                                    {Type: v1alpha1.TypeDelivered, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonDeliveryPending},
		"has failed deliveries":               {Type: v1alpha1.TypeDelivered, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonDeliveryFailed},
		"cannot close a month (CloseBlocked)": {Type: v1alpha1.TypeMonthClosed, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonCloseBlocked},
	} {
		job := &v1alpha1.CostJob{Spec: v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeMonthClose}}
		job.Report(condition)
		if got := (&checker{}).costJobFault(job); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCannotBill(t *testing.T) {
	now := metav1.Date(2027, time.January, 1, 0, 0, 0, 0, time.UTC)
	metered := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "basic"}}
	metered.Spec.Pricing.ResourcePricing = []v1alpha1.Meter{{Name: v1alpha1.MeterCPUHour}}
	var all []v1alpha1.Subscription
	add := func(name string, edit func(*v1alpha1.Subscription)) {
		s := v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: name, CreationTimestamp: now}}
		s.Spec.OfferingRef, s.Spec.UsageSources = v1alpha1.ObjectReference{Namespace: "a", Name: "basic"}, []v1alpha1.UsageSource{{Namespace: "a"}}
		s.Status.ActivatedAt = &now
		edit(&s)
		all = append(all, s)
	}
	add("healthy", func(*v1alpha1.Subscription) {})
	add("new", func(s *v1alpha1.Subscription) { s.Status.ActivatedAt = nil })
	add("ended", func(s *v1alpha1.Subscription) { s.Spec.UsageSources, s.Status.DeactivatedAt = nil, &now })
	add("misspelled", func(s *v1alpha1.Subscription) { s.Spec.OfferingRef.Name, s.Status.ActivatedAt = "baisc", nil })
	add("waiting", func(s *v1alpha1.Subscription) {
		s.CreationTimestamp, s.Status.ActivatedAt = metav1.NewTime(now.Add(-2*time.Hour)), nil
	})
	add("empty", func(s *v1alpha1.Subscription) { s.Spec.UsageSources = nil })
	add("wildcard", func(s *v1alpha1.Subscription) { s.Spec.UsageSources[0].Namespace = "team-*" })
	add("unmatched", func(s *v1alpha1.Subscription) {
		s.Status.Conditions = []metav1.Condition{{Type: v1alpha1.TypeUsageUnmatched, Status: metav1.ConditionTrue}}
	})
	c := checker{
		Installation:  Installation{Cluster: fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(metered).Build(), Now: now.Time},
		subscriptions: func() ([]v1alpha1.Subscription, error) { return all, nil },
	}
	const want = "Offering a/baisc does not exist: a/misspelled; a usage source matches nothing: a/wildcard, a/unmatched; " +
		"not activated: a/waiting; the Offering has meters, but there are no usageSources: a/empty"
	if got := c.cannotBill(t.Context()); got.Status != Warn || got.Message != want {
		t.Errorf("got %s %q, want a warning %q", got.Status, got.Message, want)
	}
}

func TestStarterFaults(t *testing.T) {
	offering := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "all"}}
	offering.Spec.Pricing.ResourcePricing = []v1alpha1.Meter{{Name: v1alpha1.MeterCPUHour}}
	s := v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: "b", Name: "web"}}
	s.Spec.OfferingRef = v1alpha1.ObjectReference{Namespace: "a", Name: "all"}
	s.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: "b"}}
	s.Status.ActivatedAt = &metav1.Time{}
	book := &v1alpha1.PriceBook{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "trial"}, Spec: v1alpha1.PriceBookSpec{Example: true}}
	book.Status.Active = true
	book.Status.Ready = "True"
	charges := &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Name: "charges"}, Spec: v1alpha1.CostJobSpec{Type: v1alpha1.CostJobTypeSubscriptionChargeCollection}}
	c := checker{
		Installation:  Installation{Cluster: fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithObjects(offering, book, charges).Build()},
		subscriptions: func() ([]v1alpha1.Subscription, error) { return []v1alpha1.Subscription{s}, nil },
	}
	for want, got := range map[string]Check{
		"the built-in meters of Offering a/all need OpenCost: b/web":                             c.cannotBill(t.Context()),
		"no CostJob collects usage from OpenCost for the built-in meters of the Offerings a/all": c.costJobs(t.Context()),
		"a/trial is active, and has example prices, on which no month closes":                    c.priceBook(t.Context()),
	} {
		if got.Status != Warn || got.Message != want {
			t.Errorf("got %s %q, want the warning %q", got.Status, got.Message, want)
		}
	}
}
