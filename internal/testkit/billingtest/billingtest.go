// Package billingtest fills test databases with Subscriptions, charges and adjustments.
package billingtest

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"strings"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// Cluster is the cluster id of New and Released, and the default of CLUSTER_ID.
const Cluster = "default"

const defaultIdentity = "test"

// A DB is a migrated database for one test.
type DB struct {
	pgtest.DB

	Store *store.Store

	t      testing.TB
	lastID int64

	uidPrefix uint32 // Keeps the uids of different clusters apart.
}

// New returns a database without Subscriptions.
func New(t testing.TB) *DB {
	t.Helper()
	return AddCluster(t, pgtest.Database(t), Cluster, defaultIdentity)
}

// AddCluster claims a cluster ID in a migrated database, and returns a DB for its rows.
func AddCluster(t testing.TB, database pgtest.DB, id, identity string) *DB {
	t.Helper()
	db := wrap(t, database)
	db.Store.ClusterID = id
	if identity != defaultIdentity {
		db.uidPrefix = crc32.ChecksumIEEE([]byte(identity))
	}
	db.Exec("INSERT INTO cluster_ids (cluster_id, identity) VALUES ($1, $2)", id, identity)
	return db
}

func wrap(t testing.TB, db pgtest.DB) *DB {
	return &DB{DB: db, t: t, Store: &store.Store{Pool: db.Pool, ClusterID: Cluster, Aggregation: collection.DefaultAggregation}}
}

// Period parses a month, day or hour such as 2027-01-15T09. It panics on an error.
func Period(text string) bill.Period {
	p, err := bill.ParsePeriod(text, time.Time{})
	if err != nil {
		panic(err)
	}
	return p
}

// At returns the start of Period(text).
func At(text string) time.Time { return Period(text).From }

// Exec runs one statement.
func (db *DB) Exec(sql string, args ...any) {
	db.t.Helper()
	_, err := db.Pool.Exec(db.t.Context(), sql, args...)
	must(db.t, err)
}

// A Subscription is a row of the table subscriptions, which stores a new version when
// the object changes. Released means that it was deleted and its finalizer removed.
// Only Namespace and Name are required.
type Subscription struct {
	UID, Namespace, Name    string
	ParentUID               string
	Offering                string // Default: catalogue/standard.
	Labels, NamespaceLabels map[string]string
	ActivatedAt             time.Time // Default: 2027-01-01.
	DeactivatedAt           time.Time
	Released                bool
	Fee                     string    // The Offering's subscriptionFee as JSON.
	ShareIdle               bool      // Of its Offering; ignored with a Fee.
	BudgetMicros            int64     // In EUR.
	Meters                  string    // The Offering's resourcePricing as JSON, instead of a Fee.
	Source                  string    // The namespace of its usage source, instead of a budget.
	Sources                 string    // Its usageSources as JSON, instead of Source.
	ValidFrom               time.Time // Default: ActivatedAt.
	CustomMeters            []string  // Of its Offering, instead of a Fee or Meters.
	Pricing                 string    // The Offering's whole pricing as JSON.

	VersionID int64 // Set by DB.Subscription. The Offering's version has the same id.
}

// Subscription stores a version and returns it with its defaults. To add a version,
// change the result and store it again.
func (db *DB) Subscription(s Subscription) Subscription {
	db.t.Helper()
	db.lastID++
	s.VersionID = db.lastID
	s.UID = cmp.Or(s.UID, fmt.Sprintf("%08x-0000-4000-8000-%012d", db.uidPrefix, s.VersionID))
	s.Offering = cmp.Or(s.Offering, "catalogue/standard")
	s.ActivatedAt = cmp.Or(s.ActivatedAt, At("2027-01"))
	var deactivated, deleted *time.Time
	if s.Released {
		s.DeactivatedAt = cmp.Or(s.DeactivatedAt, s.ActivatedAt)
		deleted = &s.DeactivatedAt
	}
	if !s.DeactivatedAt.IsZero() {
		deactivated = &s.DeactivatedAt
	}
	offeringSpec := "{}"
	spec := "{}"
	if s.ShareIdle {
		offeringSpec = `{"pricing": {"shareIdle": true}}`
	}
	if s.Fee != "" {
		offeringSpec = `{"pricing": {"subscriptionFee": ` + s.Fee + `}}`
	}
	if s.BudgetMicros != 0 {
		spec = fmt.Sprintf(`{"budget": {"amountMicros": %d, "currency": "EUR"}}`, s.BudgetMicros)
	}
	if s.Meters != "" {
		offeringSpec = `{"pricing": {"resourcePricing": ` + s.Meters + `}}`
	}
	if s.CustomMeters != nil {
		offeringSpec = `{"pricing": {"customMeters": [{"name": "` + strings.Join(s.CustomMeters, `"}, {"name": "`) + `"}]}}`
	}
	if s.Pricing != "" {
		offeringSpec = `{"pricing": ` + s.Pricing + `}`
	}
	if s.Source != "" {
		spec = fmt.Sprintf(`{"usageSources": [{"namespace": %q}]}`, s.Source)
	}
	if s.Sources != "" {
		spec = `{"usageSources": ` + s.Sources + `}`
	}
	namespace, name, _ := strings.Cut(s.Offering, "/")
	db.Exec(`INSERT INTO offerings (cluster_id, id, generation, valid_from, uid, namespace, name, content_hash, spec)
		OVERRIDING SYSTEM VALUE
		VALUES ($1, $2, 1, $3, md5($4)::uuid, $5, $6, $2::bigint::text, $7)`, db.Store.ClusterID, s.VersionID, s.ActivatedAt, s.Offering, namespace, name, offeringSpec)
	db.Exec(`INSERT INTO subscriptions (cluster_id, id, generation, valid_from, activated_at, offering_uid, offering_namespace, offering_name,
			uid, namespace, name, parent_uid, labels, namespace_labels, deactivated_at, deleted_at, content_hash, spec)
		OVERRIDING SYSTEM VALUE
		VALUES ($1, $2, 1, $16, $3, md5($4)::uuid, $5, $6, $7, $8, $9, nullif($10, '')::uuid, $11, $12, $13, $14, $2::bigint::text, $15)`,
		db.Store.ClusterID, s.VersionID, s.ActivatedAt, s.Offering, namespace, name,
		s.UID, s.Namespace, s.Name, s.ParentUID, s.Labels, s.NamespaceLabels, deactivated, deleted, spec, cmp.Or(s.ValidFrom, s.ActivatedAt))
	return s
}

// A Charge is a row of subscription_charges, repeated for consecutive hours.
type Charge struct {
	Hour        time.Time
	Hours       int    // Default: 1.
	Meter       string // Default: subscription, the fee.
	Micros      int64
	Currency    string // Default: EUR. bill.UnknownCurrency stores NULL.
	Quantity    string // Default: 1.
	UnitPrice   int64  // Default: Micros.
	ExactPrice  string // In micros. A custom meter has it instead of UnitPrice.
	BookID      int64
	Details     string // JSON.
	Provisional bool
}

// Charge stores charges under a version. It does not advance the Subscription's last
// final hour; see Watermark.
func (db *DB) Charge(s Subscription, charges ...Charge) {
	db.t.Helper()
	for _, c := range charges {
		last := c.Hour.Add(time.Duration(max(c.Hours-1, 0)) * time.Hour)
		_, err := postgres.EnsureMonths(db.t.Context(), db.Pool, c.Hour, last)
		must(db.t, err)
		db.Exec(`INSERT INTO subscription_charges (cluster_id, subscription_uid, subscription_version_id, offering_version_id, window_start,
				window_end, created_at, updated_at, charge_source, amount_micros, currency, quantity, unit_price_micros, details, finalized,
				exact_unit_price_micros, pricebook_id)
			SELECT $1, $2, $3, $3, h, h + '1h', h, h::timestamptz, $6, $7, nullif($8, 'XXX'), $9::text::numeric,
			       CASE WHEN $13 = '' THEN $10::bigint END, nullif($11, '')::jsonb, $12, nullif($13, '')::numeric, nullif($14::bigint, 0)
			  FROM generate_series($4::timestamptz, $5, '1h') AS h`,
			db.Store.ClusterID, s.UID, s.VersionID, c.Hour, last, cmp.Or(c.Meter, "subscription"), c.Micros, cmp.Or(c.Currency, "EUR"),
			cmp.Or(c.Quantity, "1"), cmp.Or(c.UnitPrice, c.Micros), c.Details, !c.Provisional, c.ExactPrice, c.BookID)
	}
}

// Watermark records the last hour through which a Subscription's charges are final.
func (db *DB) Watermark(s Subscription, hour time.Time) {
	db.t.Helper()
	_, err := postgres.EnsureMonths(db.t.Context(), db.Pool, s.ActivatedAt.Truncate(time.Hour), hour)
	must(db.t, err)
	db.Exec(`INSERT INTO subscription_watermarks (cluster_id, subscription_uid, finalized_through, updated_at) VALUES ($1, $2, $3, $3)
		ON CONFLICT (cluster_id, subscription_uid) DO UPDATE SET finalized_through = $3`, db.Store.ClusterID, s.UID, hour)
}

// Correction stores an adjustment without a meter that concerns one month and is
// billed in another.
func (db *DB) Correction(s Subscription, period, billingPeriod, currency string, micros int64) {
	db.t.Helper()
	db.lastID++
	db.Exec(`INSERT INTO adjustments (cluster_id, id, subscription_uid, subscription_version_id, period, billing_period, created_at,
			currency, amount_micros, kind, reason) VALUES ($1, $2, $3, $4, $5, $6, $6, $7, $8, 'correction', 'test')`,
		db.Store.ClusterID, fmt.Sprint("correction-", db.lastID), s.UID, s.VersionID, At(period), At(billingPeriod), currency, micros)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
