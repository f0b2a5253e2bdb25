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

// TestCollectorWithoutHoldsIsRefused advances a watermark with the staging table of schema 45.
func TestCollectorWithoutHoldsIsRefused(t *testing.T) {
	conn, err := pgtest.Database(t).Pool.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Release()
	const (
		setup = `BEGIN;
			CREATE TEMPORARY TABLE staged_windows AS
			SELECT '` + uid + `'::uuid AS subscription_uid, h AS first_window, h AS finalized_through FROM CAST('2026-11-10T10:00Z' AS timestamptz) AS h;
			INSERT INTO offerings (cluster_id, uid, namespace, name, generation, content_hash, spec, valid_from)
			VALUES ('default', '` + uid + `', 'a', 'plan', 1, 'hash', '{"pricing": {"customMeters": [{"name": "disk"}]}}', now());
			INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace, offering_name, valid_from)
			VALUES ('default', '` + uid + `', 'a', 'db', 1, 'hash', '{}', 'a', 'plan', now());
			INSERT INTO custom_doubts (cluster_id, meter, hour, since, namespace, cause, held)
			VALUES ('default', 'disk', '2026-11-10T10:00Z', now(), 'a', 'copies', true);`
		advance = `INSERT INTO subscription_watermarks (cluster_id, subscription_uid, finalized_through, updated_at)
			SELECT 'default', subscription_uid, finalized_through, now() FROM staged_windows;`
	)
	for name, tc := range map[string]struct {
		before  string
		refused bool
	}{
		"Held":             {refused: true},
		"Expired":          {before: `UPDATE custom_doubts SET held = false;`},
		"LaterHour":        {before: `UPDATE custom_doubts SET hour = hour + '1h';`},
		"OtherMeter":       {before: `UPDATE custom_doubts SET meter = 'gpu';`},
		"CurrentCollector": {before: `ALTER TABLE staged_windows ADD COLUMN respects_holds BOOLEAN;`},
	} {
		_, err := conn.Exec(t.Context(), setup+tc.before+advance)
		if refused := err != nil && strings.Contains(err.Error(), "too old for the held usage of CustomMeter disk"); refused != tc.refused || !refused && err != nil {
			t.Errorf("%s: got %v, want refused = %t", name, err, tc.refused)
		}
		if _, err := conn.Exec(t.Context(), "ROLLBACK"); err != nil {
			t.Fatal(err)
		}
	}
}
