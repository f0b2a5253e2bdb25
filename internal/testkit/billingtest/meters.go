package billingtest

import (
	"encoding/json"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// CustomMeter stores a CustomMeter that was created at a time. Without a Kind, it is a gauge.
func (db *DB) CustomMeter(m meter.Custom, created time.Time) {
	db.t.Helper()
	spec := map[string]any{"displayName": m.Title, "unit": m.Unit}
	switch m.Kind {
	case meter.Declared:
		spec["declared"] = struct{}{}
	case meter.Counter:
		spec["prometheus"] = map[string]any{"type": meter.Counter, "query": "used_total"}
	case meter.Gauge, "":
		spec["prometheus"] = map[string]any{"type": meter.Gauge, "query": "used"}
	}
	text, err := json.Marshal(spec)
	must(db.t, err)
	db.Exec(`INSERT INTO custom_meters (cluster_id, generation, created_at, valid_from, uid, name, spec) VALUES ($1, 1, $2, $2, gen_random_uuid(), $3, $4)`,
		db.Store.ClusterID, created, m.Name, text)
}

// CustomBook stores a PriceBook in EUR with custom rates, given as JSON, and returns its id.
func (db *DB) CustomBook(rates string) (id int64) {
	db.t.Helper()
	must(db.t, db.Pool.QueryRow(db.t.Context(), `INSERT INTO pricebooks (cluster_id, namespace, name, uid, generation, currency, custom_rates, content_hash, first_seen_at)
		VALUES ($1, 'prices', 'custom', gen_random_uuid(), 1, 'EUR', $2::text::jsonb, md5($2), now()) RETURNING id`, db.Store.ClusterID, rates).Scan(&id))
	return id
}

// FinalMeterHours records the hours of a period as final in the ledger of a custom meter.
func (db *DB) FinalMeterHours(name, period string) {
	db.t.Helper()
	db.Exec(`INSERT INTO custom_meter_hours (cluster_id, meter, hour, updated_at, meter_version_id, state)
		SELECT $1, $2, h, now(), (SELECT max(id) FROM custom_meters WHERE cluster_id = $1 AND name = $2::text), 'final'
		  FROM generate_series($3::timestamptz, $4::timestamptz - interval '1 hour', '1h') AS h`, db.Store.ClusterID, name, Period(period).From, Period(period).To)
}
