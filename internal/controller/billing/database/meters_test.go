package database

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/testkit/billingtest"
)

func TestMeterMetrics(t *testing.T) {
	db, at := billingtest.New(t), billingtest.At
	data := billingtest.MeterData{T: t, Pool: db.Pool, Cluster: billingtest.Cluster}
	data.Meter("disk", meter.Declared, at("2026-04-01T05"))
	data.Meter("gpu", meter.Gauge, at("2026-04-01T05"))
	for hour, state := range map[string]collection.State{"05": collection.Final, "06": collection.Failed, "07": collection.Open, "10": collection.Open} {
		data.Hour("gpu", at("2026-04-01T"+hour), state, 0)
	}
	db.Exec("UPDATE custom_meter_hours SET doubt = 'no_items' WHERE hour IN ($1, $2)", at("2026-04-01T05"), at("2026-04-01T07"))
	db.Exec(`INSERT INTO custom_unbilled (cluster_id, meter, hour, counted_at, reason, quantity)
		SELECT 'default', 'gpu', h, h + '1h', 'NoRate', 1.5 FROM unnest('{2026-03-30T00:00Z, 2026-04-01T04:00Z, 2026-04-01T05:00Z}'::timestamptz[]) AS h`)
	db.Exec(`INSERT INTO custom_doubts (cluster_id, meter, hour, since, namespace, cause, held)
		SELECT 'default', 'gpu', '2026-04-01T05:00Z', now(), *
		  FROM (VALUES ('a', 'copies', true), ('a', 'invalid', true), ('b', 'unconfirmed', true), ('c', 'late', false), ('d', 'copies', false)) AS d`)

	w := &Watcher{scope: postgres.Scope{ClusterID: billingtest.Cluster}, limits: collection.Limits{BackfillHours: 72}}
	f, err := w.readMeters(t.Context(), db.Pool, at("2026-04-01T10"))
	if err != nil {
		t.Fatal(err)
	}
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(prometheus.CollectorFunc(f.collect))
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			got[family.GetName()] += fmt.Sprintf("%s=%v;", m.GetLabel()[0].GetValue(), m.GetGauge().GetValue())
		}
	}
	want := map[string]string{
		"finops_custom_meter_lagging_hours":     "disk=0;gpu=4;", // 06 to 09.
		"finops_custom_meter_failed_hours":      "disk=0;gpu=1;",
		"finops_custom_meter_doubtful_hours":    "disk=0;gpu=1;",
		"finops_custom_meter_incomplete_hours":  "disk=0;gpu=1;",
		"finops_custom_meter_held_doubts":       "disk=0;gpu=1;",
		"finops_custom_meter_expired_doubts":    "disk=0;gpu=2;",
		"finops_custom_meter_unbilled_quantity": "gpu=3;",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("metrics: -want, +got:\n%s", diff)
	}
}
