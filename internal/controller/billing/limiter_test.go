package billing

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/costjob"
	"github.com/provider-finops/provider-finops/internal/controller/billing/finopsprovider"
	"github.com/provider-finops/provider-finops/internal/controller/billing/offering"
	"github.com/provider-finops/provider-finops/internal/controller/billing/pricebook"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// A blockingLimiter records each item and delays it beyond the end of the test.
type blockingLimiter struct {
	mu   sync.Mutex
	seen map[string]bool
}

func (l *blockingLimiter) When(item string) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.seen[item] = true
	return time.Hour
}

func (*blockingLimiter) Forget(string) {}

func (*blockingLimiter) NumRequeues(string) int { return 0 }

func (l *blockingLimiter) items() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Sorted(maps.Keys(l.seen))
}

// TestLimiter checks that every controller consults Options.Limiter
// (--max-reconcile-rate). It cannot assert that nothing is reconciled, because a
// delayed item is admitted on its next event.
func TestLimiter(t *testing.T) {
	c := apitest.Client(t)
	ns := apitest.Namespace(t, c)
	mgr, _ := apitest.Manager(t)
	limiter := &blockingLimiter{seen: map[string]bool{}}
	o := reconciler.Options{Logger: logging.NewNopLogger(), Clock: clock.RealClock{}, Poll: time.Hour, MaxConcurrentReconciles: 4, Limiter: limiter}
	err := Setup(mgr, o, testSettings(ns))
	if err != nil {
		t.Fatal(err)
	}
	apitest.Run(t, mgr)

	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: ns, Name: name} }
	objects := map[string]client.Object{
		finopsprovider.Name: &v1alpha1.FinOpsProvider{
			ObjectMeta: metav1.ObjectMeta{Name: "default"}, Spec: v1alpha1.FinOpsProviderSpec{OnPremOptions: &v1alpha1.OnPremOptions{}},
		},
		pricebook.Name: &v1alpha1.PriceBook{ObjectMeta: named("tariff"), Spec: v1alpha1.PriceBookSpec{
			Currency: "EUR", ValuationMode: v1alpha1.ValuationModeCurrency, Rates: &v1alpha1.PriceRates{CPUHour: "0.025"},
		}},
		costjob.Name: &v1alpha1.CostJob{ObjectMeta: named("charges"), Spec: v1alpha1.CostJobSpec{
			Type: v1alpha1.CostJobTypeSubscriptionChargeCollection, Interval: metav1.Duration{Duration: time.Hour},
		}},
		offering.Name: &v1alpha1.Offering{ObjectMeta: named("small")},
		subscription.Name: &v1alpha1.Subscription{ObjectMeta: named("blue"), Spec: v1alpha1.SubscriptionSpec{
			OfferingRef: v1alpha1.ObjectReference{Namespace: ns, Name: "small"},
		}},
	}
	for name, obj := range objects {
		if err := c.Create(t.Context(), obj); err != nil {
			t.Fatalf("cannot create the object of %s: %v", name, err)
		}
		t.Cleanup(func() { // The election and the FinOpsProvider are shared with other tests.
			if err := c.Delete(context.Background(), obj); err != nil {
				t.Errorf("cannot delete the object of %s: %v", name, err)
			}
		})
	}
	for name := range objects {
		apitest.Eventually(t, name+" to call the limiter", func(context.Context) error {
			items := limiter.items()
			if !slices.ContainsFunc(items, func(item string) bool { return strings.HasPrefix(item, name) }) {
				return fmt.Errorf("the limiter saw only %q", items)
			}
			return nil
		})
	}
}
