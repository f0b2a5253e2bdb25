package postgres_test

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// restoreHour is that many hours after aprilNoon; 0 is the zero time.
func restoreHour(n int) time.Time {
	if n == 0 {
		return time.Time{}
	}
	return aprilNoon.Add(time.Duration(n) * time.Hour)
}

// webRecord is a stored Subscription "web" that is active between two restoreHours.
func webRecord(uid string, from, to int) postgres.Subscription {
	s := subscription(uid, "web")
	s.ActivatedAt, s.DeactivatedAt = restoreHour(from), restoreHour(to)
	return s
}

// webCandidate is an object "web" whose status has the given restoreHours.
func webCandidate(uid string, from, to int) postgres.RestoreCandidate {
	return postgres.RestoreCandidate{
		UID: uid, Namespace: "team-a", Name: "web", OfferingNamespace: "catalog", OfferingName: "base",
		ActivatedAt: restoreHour(from), DeactivatedAt: restoreHour(to),
	}
}

func storeInOrder(t *testing.T, db postgres.DB, clusterID string, records ...postgres.Subscription) {
	t.Helper()
	for i := range records {
		if _, err := postgres.StoreSubscriptions(t.Context(), db, clusterID, aprilNoon, records[i]); err != nil {
			t.Fatal(err)
		}
	}
}

// A restore from backup gives an object a new uid, here uidD. Each case checks which
// stored Subscription it continues (adopts), if any.
func TestAdoptSubscriptions(t *testing.T) {
	type records = []postgres.Subscription
	open, ended := webRecord(uidA, 1, 0), webRecord(uidA, 1, 2)
	bare, withStatus := webCandidate(uidD, 0, 0), webCandidate(uidD, 1, 0)
	otherOffering, otherParent, otherNamespace := bare, bare, bare
	otherOffering.OfferingName = "gold"
	otherParent.ParentNamespace, otherParent.ParentName = "team-a", "root"
	otherNamespace.Namespace = "team-b"

	db := pgtest.Database(t)
	for name, tc := range map[string]struct {
		records   records
		candidate postgres.RestoreCandidate
		want      string
	}{
		"WithoutStatus":          {records{open}, bare, uidA},
		"WithStatus":             {records{open}, withStatus, uidA},
		"ActivatedDuringOutage":  {records{open}, webCandidate(uidD, 5, 0), uidA},
		"OtherOffering":          {records{open}, otherOffering, ""},
		"OtherParent":            {records{open}, otherParent, ""},
		"OtherNamespace":         {records{open}, otherNamespace, ""},
		"NoRecord":               {nil, withStatus, ""},
		"NeverActivated":         {records{webRecord(uidA, 0, 0)}, bare, ""},
		"Recreated":              {records{open, ended}, bare, ""},
		"RecreatedAndActivated":  {records{open, ended}, webCandidate(uidD, 2, 0), ""},
		"RecreatedInOneSecond":   {records{webRecord(uidA, 1, 1)}, withStatus, ""},
		"EndedSinceBackup":       {records{open, ended}, withStatus, uidA},
		"StatusRestoredLate":     {records{ended, webRecord(uidD, 0, 0)}, withStatus, uidA},
		"BilledUnderItsOwnUID":   {records{open, webRecord(uidD, 1, 0)}, withStatus, ""},
		"NameUsedAgain":          {records{open, webRecord(uidB, 3, 4)}, bare, ""},
		"OpenRecordWins":         {records{ended, webRecord(uidB, 3, 0)}, withStatus, uidB},
		"EndedBeforeOpenRecord":  {records{ended, webRecord(uidB, 3, 0)}, webCandidate(uidD, 1, 2), uidA},
		"OlderRecordSettledLate": {records{open, webRecord(uidB, 3, 0), ended}, bare, uidB},
	} {
		t.Run(name, func(t *testing.T) {
			storeInOrder(t, db.Pool, name, tc.records...)
			for range 2 {
				got, err := postgres.AdoptSubscriptions(t.Context(), db.Pool, name, aprilNoon, []postgres.RestoreCandidate{tc.candidate})
				if err != nil || got[uidD].UID != tc.want {
					t.Errorf("continues %q, want %q; error %v", got[uidD].UID, tc.want, err)
				}
			}
		})
	}
}

// Each of several restores must continue the original record.
func TestAdoptRepeatedly(t *testing.T) {
	db, ctx := pgtest.Database(t), t.Context()
	adopt := func(c postgres.RestoreCandidate) {
		t.Helper()
		if _, err := postgres.AdoptSubscriptions(ctx, db.Pool, cluster, aprilNoon, []postgres.RestoreCandidate{c}); err != nil {
			t.Fatal(err)
		}
		if got, err := postgres.OriginalUID(ctx, db.Pool, cluster, c.UID); got != uidA || err != nil {
			t.Fatalf("%s continues %q, want %q; error %v", c.UID, got, uidA, err)
		}
	}
	storeInOrder(t, db.Pool, cluster, webRecord(uidA, 1, 0))
	adopt(webCandidate(uidC, 0, 0))
	adopt(webCandidate(uidB, 3, 0))
	if err := postgres.CompleteRestores(ctx, db.Pool, cluster, aprilNoon, uidB); err != nil {
		t.Fatal(err)
	}
	latest, err := postgres.LatestSubscriptions(ctx, db.Pool, cluster)
	if err != nil || len(latest) != 1 || latest[0].RestoredUID != uidB || !latest[0].RestoreCompleted {
		t.Errorf("want one record with the completed second restore, got %+v, %v", latest, err)
	}

	before := pgtest.Changes(t, db.Pool)
	adopt(webCandidate(uidB, 3, 0))
	if diff := cmp.Diff(before, pgtest.Changes(t, db.Pool)); diff != "" {
		t.Errorf("a replay changed rows:\n%s", diff)
	}

	// A backup of the second object carries an activation time that no version has.
	storeInOrder(t, db.Pool, cluster, webRecord(uidA, 1, 5))
	adopt(webCandidate(uidD, 3, 0))
}

// A record must not be adopted while another transaction is deactivating it.
func TestAdoptWaitsForSettlement(t *testing.T) {
	db, ctx := pgtest.Database(t), t.Context()
	storeInOrder(t, db.Pool, cluster, webRecord(uidA, 1, 0))
	tx, err := db.Pool.Begin(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(ctx) }()
	if err := postgres.LockRestores(ctx, tx, cluster); err != nil {
		t.Fatal(err)
	}
	storeInOrder(t, tx, cluster, webRecord(uidA, 1, 2))

	var adopted map[string]postgres.LatestSubscription
	done := make(chan error, 1)
	go func() {
		var err error
		adopted, err = postgres.AdoptSubscriptions(ctx, db.Pool, cluster, aprilNoon, []postgres.RestoreCandidate{webCandidate(uidB, 0, 0)})
		done <- err
	}()
	if err := wait.PollUntilContextTimeout(ctx, 10*time.Millisecond, time.Minute, true, func(ctx context.Context) (blocked bool, err error) {
		err = tx.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid)))").Scan(&blocked)
		return blocked, err
	}); err != nil {
		t.Fatalf("adoption does not wait for the lock: %v", err)
	}
	if err := tx.Commit(ctx); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil || len(adopted) != 0 {
		t.Errorf("a settled record was adopted: %+v, %v", adopted, err)
	}
}
