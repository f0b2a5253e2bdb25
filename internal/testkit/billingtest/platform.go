package billingtest

import (
	"cmp"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// A SharedCost is a version of that kind.
type SharedCost struct {
	UID, Name string
	Spec      string    // The members of a JSON object.
	At        time.Time // When this version was recorded. Default: 2027-01-01.
}

// SharedCost stores a version and returns it with its defaults. To add a version, change the
// result and store it again.
func (db *DB) SharedCost(c SharedCost) SharedCost {
	db.t.Helper()
	db.lastID++
	c.UID = cmp.Or(c.UID, fmt.Sprintf("%08x-0000-4000-a000-%012d", db.uidPrefix, db.lastID))
	c.At = cmp.Or(c.At, At("2027-01"))
	object := postgres.ClusterObject{UID: c.UID, Name: c.Name, Generation: db.lastID, CreatedAt: c.At, Spec: []byte("{" + c.Spec + "}")}
	_, err := postgres.SharedCosts.Store(db.t.Context(), db.Pool, db.Store.ClusterID, c.At, object, false)
	must(db.t, err)
	return c
}

// DeleteSharedCost records that a SharedCost is gone.
func (db *DB) DeleteSharedCost(c SharedCost, at time.Time) {
	db.t.Helper()
	must(db.t, postgres.SharedCosts.MarkDeleted(db.t.Context(), db.Pool, db.Store.ClusterID, at, c.UID))
}

// A CloudCost is one day of usage on a cloud's bill.
type CloudCost struct {
	Day                string // Such as 2027-01-10.
	Namespace, Service string
	Amount             string
	Currency           string // Default: EUR.
	Excluded           bool
}

// CloudBill replaces the delivery of the source aws for a month. rates is a JSON object, or empty.
func (db *DB) CloudBill(month, rates string, costs ...CloudCost) {
	db.t.Helper()
	p := Period(month)
	covered := p.From
	for _, c := range costs {
		if end := Period(c.Day).To; end.After(covered) {
			covered = end
		}
	}
	db.Exec("DELETE FROM cloud_deliveries WHERE cluster_id = $1 AND period = $2 AND source = 'aws'", db.Store.ClusterID, p.From)
	db.Exec(`INSERT INTO cloud_deliveries (cluster_id, source, period, delivered_at, imported_at, covered_until, exchange_rates)
		VALUES ($1, 'aws', $2, $3, $3, $4, $5::text::jsonb)`, db.Store.ClusterID, p.From, p.To.AddDate(0, 0, 5), covered, cmp.Or(rates, "{}"))
	for _, c := range costs {
		day := Period(c.Day)
		db.Exec(`INSERT INTO cloud_costs (cluster_id, delivery_id, first_day, end_day, row_count, excluded, namespace, service, currency, amount, usage_amount)
			SELECT cluster_id, id, $3, $4, 1, $5, $6, $7, $8, $9::text::numeric, $9::text::numeric
			  FROM cloud_deliveries
			 WHERE cluster_id = $1 AND period = $2 AND source = 'aws'`,
			db.Store.ClusterID, p.From, day.From, day.To, c.Excluded, c.Namespace, c.Service, cmp.Or(c.Currency, "EUR"), c.Amount)
	}
}
