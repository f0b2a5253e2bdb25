package chargerun_test

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// TestEveryRequestHasDeadline covers all API requests of a run. One that hangs would
// keep the CronJob from starting further runs.
func TestEveryRequestHasDeadline(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 20000)
	s.createCostJob("charges", v1alpha1.CostJobTypeSubscriptionChargeCollection)
	s.createOffering("both", withMeters(fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000), v1alpha1.MeterCPUHour))
	s.createSubscription("unrated", "both", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.createSubscription("deleted", "both", "2026-04-01T12:00:00Z")
	s.deleteAndDeactivate("deleted", "2026-04-01T12:30:00Z")
	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "1", priceBook, true)
	s.exec("UPDATE provider_allocations SET pricebook_id = NULL, currency = NULL")
	s.settings.CostJob = types.NamespacedName{Namespace: s.namespace, Name: "charges"}

	discovery := []string{"api", "apis", "v1", "v1alpha1"} // The discovery client has its own timeout.
	var mu sync.Mutex
	seen, unbounded := map[string]bool{}, []string{}
	s.requests.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTrip(func(r *http.Request) (*http.Response, error) {
			parts := strings.Split(r.URL.Path, "/")
			request := r.Method + " " + parts[len(parts)-1]
			if slices.Contains(discovery, parts[len(parts)-1]) {
				return next.RoundTrip(r)
			}
			mu.Lock()
			seen[request] = true
			if _, bounded := r.Context().Deadline(); !bounded {
				unbounded = append(unbounded, request)
			}
			mu.Unlock()
			return next.RoundTrip(r)
		})
	})
	s.mustRun("2026-04-01T13:00:00Z")

	if diff := cmp.Diff([]string{}, unbounded); diff != "" {
		t.Errorf("requests without a deadline: -want, +got:\n%s", diff)
	}
	for _, request := range []string{"GET subscriptions", "POST events", "PATCH status", "PATCH deleted"} {
		if !seen[request] {
			t.Errorf("request %s is missing from %v", request, seen)
		}
	}
}
