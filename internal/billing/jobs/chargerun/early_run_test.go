package chargerun_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestEarlyRunKeepsHourProvisional starts a run before the pod's clock reaches the
// scheduled hour. The Subscription can still be deactivated in the remaining minutes, so
// the hour must not be finalized. The fee is 1000 micros per started minute (tick). A
// charge is shown as "name day hour source micros currency", with ~ if it is not final.
func TestEarlyRunKeepsHourProvisional(t *testing.T) {
	s := newScenario(t)
	s.createActivePriceBook()
	s.createOffering("minutely", fee(v1alpha1.TickAlignmentActivatedAt, "1m", 1000))
	s.createSubscription("sub", "minutely", "2026-04-01T04:49:55Z")

	settings := s.settings
	settings.Schedule = hour.Schedule{Scheduled: "2026-04-01T05:00:00Z"}
	api, err := client.New(s.requests.config, client.Options{Scheme: apitest.Scheme()})
	s.must(err)
	s.must(s.runOn(api, settings, at("2026-04-01T04:55:20Z")))
	if diff := cmp.Diff([]string{"sub 01 04 subscription 0 EUR ~"}, s.charges()); diff != "" {
		t.Errorf("charges before the end of hour 04: -want, +got:\n%s", diff)
	}

	s.deleteAndDeactivate("sub", "2026-04-01T04:55:31Z")
	s.mustRun("2026-04-01T05:00:00Z")
	if diff := cmp.Diff([]string{"sub 01 04 subscription 6000 EUR"}, s.charges()); diff != "" {
		t.Errorf("charges for six ticks, the closing one at 04:55:55: -want, +got:\n%s", diff)
	}
	if !s.gone("sub") {
		t.Error("Subscription was not released")
	}
	s.checkInvariants(nil, "2026-04-01T05:00:00Z")
}
