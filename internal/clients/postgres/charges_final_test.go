package postgres_test

import (
	"math/big"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// An empty batch deletes only provisional charges; deleting a final one would fail in
// a trigger. A cluster restored from this one's backup has the same UIDs and must be
// unaffected.
func TestFinalChargesAreNotDeleted(t *testing.T) {
	db := pgtest.Database(t)
	if _, err := postgres.EnsureMonths(t.Context(), db.Pool, chargeHour, chargeHour); err != nil {
		t.Fatal(err)
	}
	offering, versions := seedVersions(t, db.Pool, firstUID)
	charge := func(hour int, final bool) postgres.Charge {
		return postgres.Charge{
			UID: firstUID, OfferingVersionID: offering, SubscriptionVersionID: versions[firstUID],
			Row: charge.Row{
				Window: chargeHour.Add(time.Duration(hour) * time.Hour), Source: "subscription", Amount: 7, Quantity: big.NewRat(1, 1), Currency: "EUR", Finalized: final,
			},
		}
	}
	hours := postgres.Hours{First: chargeHour, End: chargeHour.Add(2 * time.Hour)}
	windows := []postgres.ChargedWindow{{SubscriptionUID: firstUID, First: chargeHour}}
	storeCharges(t, db.Pool, hours, []postgres.Charge{charge(0, true), charge(1, false)}, windows)
	before := dumpCharges(t, db.Pool)
	copyToOtherCluster(t, db.Pool)

	_, deleted := storeCharges(t, db.Pool, hours, nil, windows)
	want := []string{before[0], before[1]} // The provisional row belongs to the other cluster.
	if diff := cmp.Diff(want, dumpCharges(t, db.Pool)); diff != "" || deleted != 1 {
		t.Errorf("%d rows were deleted, want 1: -want, +got:\n%s", deleted, diff)
	}
}

// copyToOtherCluster copies the provisional charge to a second cluster.
func copyToOtherCluster(t *testing.T, pool *pgxpool.Pool) {
	t.Helper()
	const cluster = "elsewhere"
	object := func(uid string) postgres.Object {
		return postgres.Object{Namespace: "red", Name: "copy", UID: uid, Generation: 1, Spec: []byte(`{}`)}
	}
	offerings, err := postgres.StoreOfferings(t.Context(), pool, cluster, chargeHour, postgres.Offering{Object: object(secondUID)})
	if err != nil {
		t.Fatal(err)
	}
	subscriptions, err := postgres.StoreSubscriptions(t.Context(), pool, cluster, chargeHour, postgres.Subscription{Object: object(firstUID), OfferingNamespace: "red", OfferingName: "copy"})
	if err != nil {
		t.Fatal(err)
	}
	_, err = pool.Exec(t.Context(), `INSERT INTO subscription_charges (cluster_id, subscription_uid, window_start, window_end, charge_source, amount_micros,
		       quantity, currency, finalized, offering_version_id, subscription_version_id, created_at, updated_at)
		SELECT $1, subscription_uid, window_start, window_end, charge_source, amount_micros, quantity, currency, finalized, $2, $3, created_at, updated_at
		  FROM subscription_charges
		 WHERE NOT finalized`, cluster, offerings[0].ID, subscriptions[0].ID)
	if err != nil {
		t.Fatal(err)
	}
}
