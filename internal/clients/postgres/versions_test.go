package postgres_test

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// Only the latest version is returned, and UIDs without a version are omitted.
func TestNewestSubscriptions(t *testing.T) {
	db := pgtest.Database(t)
	_, versions := seedVersions(t, db.Pool, firstUID, secondUID)
	later, err := postgres.StoreSubscriptions(t.Context(), db.Pool, billingCluster, chargeHour, postgres.Subscription{
		Object:            postgres.Object{Namespace: "red", Name: "subscription-0", UID: firstUID, Generation: 2, Spec: []byte(`{"usageSources": []}`)},
		OfferingNamespace: "red", OfferingName: "offering",
	})
	if err != nil {
		t.Fatal(err)
	}
	if later[0].ID == versions[firstUID] {
		t.Fatal("setup did not create a second version")
	}
	var got []postgres.RecordedSubscription
	err = postgres.NewestSubscriptions(t.Context(), db.Pool, billingCluster, []string{secondUID, firstUID, "33333333-3333-3333-3333-333333333333"},
		func(newest postgres.RecordedSubscription) { got = append(got, newest) })
	if err != nil {
		t.Fatal(err)
	}
	none := json.RawMessage("[]")
	want := []postgres.RecordedSubscription{
		{UID: firstUID, ID: later[0].ID, UsageSources: none}, {UID: secondUID, ID: versions[secondUID], UsageSources: none},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("NewestSubscriptions(...): -want, +got:\n%s", diff)
	}
}
