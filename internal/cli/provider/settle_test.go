package provider

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
)

// TestPodEnvironment checks that a charge run inside the controller gets the same
// settings as one in a collector pod, ignoring variables that pods do not inherit.
func TestPodEnvironment(t *testing.T) {
	given := map[string]string{
		"POSTGRES_CONNECTION_STRING": "postgres://finops@db/finops", "FINOPS_DB_SCHEMA": "finops", "CLUSTER_ID": "blue",
		"MAX_BACKFILL_HOURS": "24", "MAX_CHARGE_MICROS": "1000",
		"OPENCOST_AGGREGATE": "pod", "COSTJOB_NAME": "charges", "COSTJOB_NAMESPACE": "finops", "SCHEDULED_TIMESTAMP": "2026-04-01T10:00:00Z",
	}
	got, err := chargerun.FromEnvironment(podEnvironment(func(name string) string { return given[name] }))
	if err != nil {
		t.Fatal(err)
	}
	pod, err := chargerun.FromEnvironment(func(name string) string {
		return map[string]string{
			"POSTGRES_CONNECTION_STRING": "postgres://finops@db/finops", "FINOPS_DB_SCHEMA": "finops", "CLUSTER_ID": "blue",
			"MAX_BACKFILL_HOURS": "24", "MAX_CHARGE_MICROS": "1000", "HOURS_LOOKBACK": podLookback,
		}[name]
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(pod, got); diff != "" {
		t.Errorf("-pod's, +controller's:\n%s", diff)
	}
}
