package chargerun_test

import (
	"encoding/json"
	"testing"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// TestStatusOfFiveMetersIsSmall limits what every run writes to etcd for each Subscription.
func TestStatusOfFiveMetersIsSmall(t *testing.T) {
	s := newScenario(t)
	s.createActivePriceBook()
	s.createOffering("all", withMeters(fee(v1alpha1.TickAlignmentHourBoundary, "1", 123_456_789),
		v1alpha1.MeterCPUHour, v1alpha1.MeterGPUHour, v1alpha1.MeterRAMGbHour, v1alpha1.MeterPVGbHour, v1alpha1.MeterNetworkGb))
	s.createSubscription("all", "all", "2026-04-01T12:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
	s.exec(`INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, content_hash,
		       cpu_hour_micros, gpu_hour_micros, ram_gb_hour_micros, pv_gb_hour_micros, network_gib_micros)
		VALUES ($1, 'finops', 'all', gen_random_uuid(), 1, 'EUR', 'all', 31000, 2500000, 4000, 100, 90000)`, s.cluster)
	s.storeAllocation("2026-04-01T12:00:00Z", "api-1", "12.34567", s.storeRates("EUR", 20000), false)
	s.exec(`UPDATE provider_allocations
		   SET gpu_count = 4, gpu_usage_avg = 3.21, ram_bytes_usage_avg = 123456789012, pv_byte_hours = 987654321098, network_transfer_bytes = 12345678901,
		       pricebook_id = (SELECT id FROM pricebooks WHERE cluster_id = $1 AND name = 'all')
		 WHERE cluster_id = $1`, s.cluster)
	s.mustRun("2026-04-01T13:00:00Z")

	status := s.get("all").Status
	text, err := json.Marshal(status)
	s.must(err)
	if len(status.Costs) != 3 || len(status.Costs[2].Breakdown) != 6 || len(text) > 3000 {
		t.Errorf("want a fee and five meters in at most 3,000 bytes, got %d bytes: %s", len(text), text)
	}
}
