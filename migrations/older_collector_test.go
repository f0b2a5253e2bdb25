package migrations_test

import (
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// TestOlderCollectorIsRefused runs the statements of a charge collector with the staging
// tables of schema 37. A close-out merges charges even if it has none.
func TestOlderCollectorIsRefused(t *testing.T) {
	conn, err := pgtest.Database(t).Pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	const (
		setup = `BEGIN;
			CREATE TEMPORARY TABLE staged_charges (amount_micros BIGINT);
			CREATE TEMPORARY TABLE staged_windows AS SELECT '` + uid + `'::uuid AS subscription_uid;
			INSERT INTO offerings (cluster_id, uid, namespace, name, generation, content_hash, spec, valid_from)
			VALUES ('default', '` + uid + `', 'a', 'plan', 1, 'hash', '{"pricing": PRICING}', now());
			INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace, offering_name, valid_from)
			VALUES ('default', '` + uid + `', 'a', 'db', 1, 'hash', '{}', 'a', 'plan', now());`
		merge   = `INSERT INTO subscription_charges (cluster_id) SELECT '' FROM staged_charges;`
		advance = `INSERT INTO subscription_watermarks (cluster_id, subscription_uid, finalized_through, updated_at)
			SELECT 'default', subscription_uid, '2026-11-10T10:00Z', now() FROM staged_windows;`
		custom = `{"customMeters": [{"name": "disk"}]}`
	)
	for name, tc := range map[string]struct {
		pricing, before string
		refused         bool
	}{
		"NothingNew":        {pricing: `{"subscriptionFee": {"minPeriods": 3, "billMinPeriods": false}, "customMeters": []}`},
		"CustomMeter":       {pricing: custom, refused: true},
		"Proration":         {pricing: `{"subscriptionFee": {"proration": "Exact"}}`, refused: true},
		"BillMinPeriods":    {pricing: `{"subscriptionFee": {"billMinPeriods": true}}`, refused: true},
		"OtherSubscription": {pricing: custom, before: `UPDATE staged_windows SET subscription_uid = gen_random_uuid();`},
		"CurrentCollector":  {pricing: custom, before: `ALTER TABLE staged_charges ADD COLUMN exact_unit_price_micros NUMERIC;`},
	} {
		for _, statement := range []string{merge, advance} {
			_, err := conn.Exec(t.Context(), strings.Replace(setup, "PRICING", tc.pricing, 1)+tc.before+statement)
			if refused := err != nil && strings.Contains(err.Error(), "too old for the terms of Offering a/plan"); refused != tc.refused || !refused && err != nil {
				t.Errorf("%s: %.40s: got %v, want refused = %t", name, statement, err, tc.refused)
			}
			if _, err := conn.Exec(t.Context(), "ROLLBACK"); err != nil {
				t.Fatal(err)
			}
		}
	}
}
