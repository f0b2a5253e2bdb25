package chargerun_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// subscribeOnEachBasis creates a Subscription to namespace "app" named after each basis.
func (s *scenario) subscribeOnEachBasis(activated string) {
	s.Helper()
	for _, basis := range []v1alpha1.Basis{v1alpha1.BasisUsage, v1alpha1.BasisRequest, v1alpha1.BasisMax} {
		name, spec := strings.ToLower(string(basis)), withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour)
		spec.Pricing.ResourcePricing[0].Basis = basis
		s.createOffering(name, spec)
		s.createSubscription(name, name, activated, v1alpha1.UsageSource{Namespace: "app"})
	}
}

// One pod requests 2 cores and uses 0.5. Another requests none and uses 1. Their requests
// are recorded for hour 10, but not for hour 11. A core-hour costs 1000 micros.
func TestBasis(t *testing.T) {
	s := newScenario(t)
	priceBook := s.storeRates("EUR", 1000)
	s.subscribeOnEachBasis("2026-04-01T10:00:00Z")
	for _, h := range []string{"2026-04-01T10:00:00Z", "2026-04-01T11:00:00Z"} {
		s.storeAllocation(h, "reserved", "0.5", priceBook, true)
		s.storeAllocation(h, "burst", "1", priceBook, true)
	}
	s.exec("UPDATE provider_allocations SET cpu_core_request_avg = CASE name WHEN 'reserved' THEN 2 ELSE 0 END WHERE hour = '2026-04-01T10:00:00Z'")
	s.mustRun("2026-04-01T12:00:00Z")

	got := s.queryStrings(`
		SELECT concat_ws(' ', o.name, to_char(window_start AT TIME ZONE 'UTC', 'HH24'), trim_scale(quantity), amount_micros, details ->> 'used')
		  FROM subscription_charges AS c JOIN offerings AS o ON o.id = c.offering_version_id WHERE finalized
		 UNION ALL
		SELECT 'measured ' || trim_scale(measured) FROM usage_claims WHERE meter = 'cpuHour'
		 ORDER BY 1`)
	want := []string{
		"max 10 3 3000 1.5", "max 11 1.5 1500", "measured 1.5", "measured 1.5",
		"request 10 2 2000 1.5", "request 11 1.5 1500", "usage 10 1.5 1500", "usage 11 1.5 1500",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	checkDatabaseInvariants(t, s.db, s.cluster)

	settings := audit.Settings{Database: postgres.Config{DSN: s.db.DSN}, ClusterID: s.cluster, Aggregation: aggregation}
	for request, texts := range map[[2]string][]string{
		{"max", "2026-04-01T10"}:     {"Basis       Max", "0.5 used, 2 requested", "3000 micros, as recorded"},
		{"request", "2026-04-01T10"}: {"1 used, 0 requested", "2000 micros, as recorded"},
		{"request", "2026-04-01T11"}: {"no request was recorded", "1500 micros, as recorded"},
	} {
		period, err := audit.ParsePeriod(request[1])
		s.must(err)
		var out strings.Builder
		s.must(audit.Explain(t.Context(), settings, audit.ExplainRequest{Subscription: s.namespace + "/" + request[0], Period: period}, &out))
		for _, text := range texts {
			if !strings.Contains(out.String(), text) {
				t.Errorf("want %q in:\n%s", text, &out)
			}
		}
	}
}

// The statement is that of the previous release, which would charge every basis by usage.
func TestEarlierCollectorCannotFinalizeBasis(t *testing.T) {
	s := newScenario(t)
	s.subscribeOnEachBasis("2026-04-01T10:30:00Z")
	s.mustRun("2026-04-01T11:00:00Z")
	for h, rejected := range map[string]bool{"2026-04-01T09:00:00Z": false, "2026-04-01T10:00:00Z": true} {
		_, err := s.db.Pool.Exec(t.Context(), `
			INSERT INTO usage_claims (hour, counted_at, cluster_id, aggregation, meter, measured, unclaimed, unrated, rules_applied)
			VALUES ($1, $1, $2, $3, 'cpuHour', 1, 0, 0, true)`, at(h), s.cluster, aggregation)
		if (err != nil) != rejected || rejected && !strings.Contains(err.Error(), "sets a basis") {
			t.Errorf("hour %s: got %v, want rejected: %t", h, err, rejected)
		}
	}
}
