package statements_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/statements"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// The cluster has no OpenCost. One Subscription pays for the gauge storage and the declared
// meter seats on 20 January. No hour of the meter unused was ever collected.
func TestCustomMeterBlockers(t *testing.T) {
	f := newFixture(t)
	for name, kind := range map[meter.Name]meter.Kind{"storage": meter.Gauge, "seats": meter.Declared, "unused": meter.Counter} {
		f.CustomMeter(meter.Custom{Name: name, Unit: "Units", Kind: kind}, at("2027-01"))
	}
	s := f.Subscription(subscription{
		Namespace: "a", Name: "web", CustomMeters: []string{"storage", "seats"}, Source: "a", ActivatedAt: at("2027-01-20"), DeactivatedAt: at("2027-01-21"),
	})
	f.Charge(s, charges{Hour: at("2027-01-20"), Hours: 24, Meter: "storage/ssd", Micros: 1e6, ExactPrice: "1000000"})
	f.Watermark(s, at("2027-01-21"))
	f.FinalMeterHours("storage", "2027-01-20")

	const (
		set     = "UPDATE custom_meter_hours SET "
		oneHour = " WHERE hour = '2027-01-20 10:00Z'"
		missing = "HoursMissing storage: 2027-01-20T10"

		createdAt11   = "; ALTER TABLE custom_meters DISABLE TRIGGER USER; UPDATE custom_meters SET created_at = '2027-01-20 11:00Z'"
		removeSources = `; INSERT INTO subscriptions (id, cluster_id, namespace, name, uid, generation, content_hash, valid_from,
				offering_namespace, offering_name, offering_uid, spec, activated_at, deactivated_at)
			OVERRIDING SYSTEM VALUE
			SELECT id + 1, cluster_id, namespace, name, uid, 2, 'b', '2027-01-25Z', offering_namespace, offering_name, offering_uid, spec - 'usageSources', activated_at, deactivated_at
			  FROM subscriptions`
	)
	for name, tc := range map[string]struct{ sql, want, message string }{
		"Complete":     {"", "", ""},
		"Empty":        {set + "state = 'empty'" + oneHour, "", ""},
		"NotInUse":     {"INSERT INTO custom_meter_hours (cluster_id, meter, hour, updated_at, meter_version_id, state) SELECT cluster_id, name, '2027-01-19Z', now(), id, 'failed' FROM custom_meters", "", ""},
		"NotCollected": {"DELETE FROM custom_meter_hours" + oneHour, missing, "CustomMeterCollection"},
		"NeverRan":     {"DELETE FROM custom_meter_hours", "HoursMissing storage: 2027-01-20", "(24 h)"},
		"Open":         {set + "state = 'open'" + oneHour, missing, "CustomMeterCollection"},
		"Failed":       {set + "state = 'failed'" + oneHour, missing, "CustomMeterCollection"},
		"GivenUp":      {set + "state = 'failed', doubt = 'missed'" + oneHour, missing, "given up"},
		"Outage":       {set + "state = 'empty', doubt = 'unhealthy'" + oneHour, missing, "billed when samples resume"},
		"Doubtful":     {set + "doubt = 'late'" + oneHour, missing, "Prometheus"},

		"BeforeMeter":         {set + "state = 'failed'" + oneHour + createdAt11, "", ""},
		"SourcesRemovedLater": {set + "state = 'failed'" + oneHour + removeSources, missing, "CustomMeterCollection"},
	} {
		t.Run(name, func(t *testing.T) {
			f := fixture{f.DB, t}
			f.tampered(tc.sql, func(snap *store.Snapshot) {
				blockers, err := statements.Blockers(t.Context(), snap, closeRequest("2027-01"))
				f.must(err)
				f.want([]string{strings.Join(reasons(blockers), ", ")}, tc.want)
				if len(blockers) > 0 && !strings.Contains(blockers[0].Message, tc.message) {
					t.Errorf("want %q in %q", tc.message, blockers[0].Message)
				}
				findings, err := audit.Completeness(t.Context(), snap.Tx, audit.CompletenessQuery{
					ClusterID: snap.ClusterID, Aggregation: snap.Aggregation, Request: audit.Request{From: at("2027-01"), To: at("2027-02")}, Now: at("2027-02-02"),
				})
				f.must(err)
				if reported := slices.ContainsFunc(findings, func(f audit.Finding) bool { return f.Meter != "" }); reported != (tc.want != "") {
					t.Errorf("verify must report a meter exactly if it blocks the close, but finds %v", findings)
				}
				blockers, err = statements.Blockers(t.Context(), snap, closeRequest("2027-01", statements.ReasonHoursMissing))
				f.must(err)
				f.want(reasons(blockers))
			})
		})
	}
}

// Memory is not charged, so its mismeasured rows cost nothing.
func TestMismeasuredUsageWarns(t *testing.T) {
	f := newFixture(t)
	f.subscribe("a", "web", charges{Hour: at("2027-01-31T23"), Meter: "cpuHour", Micros: 1})
	f.Exec(`INSERT INTO allocation_hours (cluster_id, aggregation, hour, state, updated_at, row_count, no_cpu_rows, no_memory_rows)
		SELECT 'default', $1, h, 'final', h, 20, 12, 1 FROM generate_series('2027-01-31 22:00Z'::timestamptz, '2027-02-01Z', '1h') AS h`, f.Store.Aggregation)
	var messages []string
	for _, w := range f.close(closeRequest("2027-01")).Warnings {
		if w.Reason == statements.ReasonUsageMismeasured {
			messages = append(messages, w.Subject+": "+w.Message)
		}
	}
	if len(messages) != 1 || !strings.HasPrefix(messages[0], "cpuHour: OpenCost reported memory but no CPU usage (allocations: 24).") || !strings.Contains(messages[0], "examples/meters") {
		t.Errorf("want one warning about 24 allocations without CPU, got %q", messages)
	}
}
