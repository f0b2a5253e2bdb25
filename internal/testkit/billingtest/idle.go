package billingtest

import "time"

// Measured stores the cluster's usage of a meter in one hour, as a charge run does.
func (db *DB) Measured(hour time.Time, meter, quantity string) {
	db.t.Helper()
	db.Exec(`INSERT INTO usage_claims (cluster_id, aggregation, hour, counted_at, meter, measured, unclaimed, unrated, rules_applied, basis_applied)
		VALUES ($1, $2, $3, $3, $4, $5::text::numeric, 0, 0, true, true)`, db.Store.ClusterID, db.Store.Aggregation, hour, meter, quantity)
}

// Idle stores the idle cost of a meter in one hour.
func (db *DB) Idle(hour time.Time, meter string, micros int64, currency string) {
	db.t.Helper()
	db.Exec("INSERT INTO idle_hours (cluster_id, hour, updated_at, meter, amount_micros, currency) VALUES ($1, $2, $2, $3, $4, $5)",
		db.Store.ClusterID, hour, meter, micros, currency)
}
