package postgres_test

import (
	"context"
	"fmt"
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

	var adopted map[string]postgres.Adoption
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

// Namespace team-a has had up to three uids. The candidate uidD is in the last.
func TestAdoptAcrossNamespaces(t *testing.T) {
	const first, second, current = "10000000-0000-4000-8000-000000000000", "20000000-0000-4000-8000-000000000000", "30000000-0000-4000-8000-000000000000"
	type (
		records   = []postgres.Subscription
		candidate = postgres.RestoreCandidate
	)
	in := func(namespaceUID string, s postgres.Subscription) postgres.Subscription {
		s.NamespaceUID = namespaceUID
		return s
	}
	open, unbound := in(first, webRecord(uidA, 1, 0)), webRecord(uidA, 1, 0)
	elsewhere, sibling := in(second, subscription(uidB, "web")), in(first, subscription(uidB, "db"))
	elsewhere.Namespace = "team-b"
	bare := func(*candidate) {}
	labelled := func(c *candidate) { c.Labelled = true }
	withStatus := func(c *candidate) { c.ActivatedAt = restoreHour(1) }
	from := func(uid string) func(*candidate) { return func(c *candidate) { c.RestoredFrom = uid } }
	namespaceFrom := func(uid string) func(*candidate) { return func(c *candidate) { c.NamespaceRestoredFrom = uid } }

	db := pgtest.Database(t)
	for name, tc := range map[string]struct {
		records records
		change  func(*candidate)
		want    string // The record that is continued, the ownership, the stored evidence and UnknownOrigin.
	}{
		"SameNamespace":        {records{in(current, unbound)}, bare, "A Same [] false"},
		"NewOwner":             {records{open}, bare, "- Other [] false"},
		"NewOwnerActivated":    {records{open}, func(c *candidate) { c.ActivatedAt = restoreHour(5) }, "- Other [] false"},
		"SeenByCollector":      {records{open}, func(c *candidate) { c.NamespaceUID = "" }, "- Unknown [] false"},
		"Status":               {records{open}, withStatus, "A Same [status] false"},
		"Label":                {records{open}, labelled, "A Same [label] false"},
		"LabelOtherOffering":   {records{open}, func(c *candidate) { c.Labelled, c.OfferingName = true, "gold" }, "-  [] false"},
		"Annotation":           {records{open}, from(uidA), "A Same [annotation] false"},
		"AnnotationOfSibling":  {records{open, sibling}, from(uidB), "A Same [annotation] false"},
		"AnnotationTooLate":    {records{open, in(current, webRecord(uidD, 5, 0))}, from(uidA), "-  [annotation] false"},
		"AnnotationElsewhere":  {records{open, elsewhere}, from(uidB), "- Other [] true"},
		"AnnotationNotAUID":    {records{open}, from("true"), "- Other [] true"},
		"NamespaceAnnotation":  {records{open}, namespaceFrom(first), "A Same [annotation] false"},
		"NamespaceNoNamesake":  {records{sibling}, namespaceFrom(first), "-  [annotation] false"},
		"NamespaceElsewhere":   {records{open, elsewhere}, namespaceFrom(second), "- Other [] true"},
		"NamespaceNotAUID":     {records{open}, namespaceFrom("yes"), "- Other [] true"},
		"UnboundByCollector":   {records{unbound, elsewhere}, func(c *candidate) { c.NamespaceUID = "" }, "- Unknown [] false"},
		"NoNamespaceRecorded":  {records{unbound}, func(c *candidate) { c.NamespaceUID = "" }, "A Same [] false"},
		"UnboundAndOlder":      {records{unbound}, func(c *candidate) { c.NamespaceCreatedAt = restoreHour(3) }, "- Other [] false"},
		"UnboundAndYounger":    {records{unbound}, func(c *candidate) { c.NamespaceCreatedAt = restoreHour(-1) }, "A Same [] false"},
		"StatusOfSameOwner":    {records{in(first, webRecord(uidA, 1, 2)), in(first, webRecord(uidB, 3, 0))}, withStatus, "B Same [status] false"},
		"StatusOfEarlierOwner": {records{in(first, webRecord(uidA, 1, 2)), in(second, webRecord(uidB, 3, 0))}, func(c *candidate) { withStatus(c); labelled(c) }, "A Same [status] false"},
	} {
		t.Run(name, func(t *testing.T) {
			storeInOrder(t, db.Pool, name, tc.records...)
			c := webCandidate(uidD, 0, 0)
			c.NamespaceUID = current
			tc.change(&c)
			for range 2 {
				results, err := postgres.AdoptSubscriptions(t.Context(), db.Pool, name, aprilNoon, []candidate{c})
				if err != nil {
					t.Fatal(err)
				}
				kinds, err := postgres.All[string](t.Context(), db.Pool, postgres.NewQuery("", "SELECT kind FROM restore_evidence WHERE cluster_id = $1", name))
				r := results[uidD]
				got := fmt.Sprintf("%s %s %v %t", map[string]string{"": "-", uidA: "A", uidB: "B"}[r.UID], r.Ownership, kinds, r.UnknownOrigin)
				if err != nil || got != tc.want {
					t.Errorf("got %q, want %q; error %v", got, tc.want, err)
				}
			}
		})
	}

	// The controller has copied the recorded activation to the object, so that is no evidence.
	t.Run("LinkedByEarlierRelease", func(t *testing.T) {
		restored := in(current, unbound)
		restored.ObjectUID = uidD
		storeInOrder(t, db.Pool, cluster, open, restored)
		if _, err := db.Pool.Exec(t.Context(), "INSERT INTO subscription_restores (cluster_id, uid, original_uid, restored_at) VALUES ($1, $2, $3, $4)",
			cluster, uidD, uidA, aprilNoon); err != nil {
			t.Fatal(err)
		}
		// Nor is a backup of that object. With its status it keeps the record, or its hours would be billed again.
		for activation, want := range []string{"", uidA} {
			c := webCandidate(uidC, activation, 0)
			c.Labelled, c.NamespaceUID = true, current
			results, err := postgres.AdoptSubscriptions(t.Context(), db.Pool, cluster, aprilNoon, []candidate{c})
			if err != nil || results[uidC].UID != want {
				t.Errorf("the backup continues %q, want %q; error %v", results[uidC].UID, want, err)
			}
		}
		var evidence int
		if err := db.Pool.QueryRow(t.Context(), `
			WITH unlinked AS (DELETE FROM subscription_restores WHERE cluster_id = $1 AND uid = $2)
			SELECT count(*) FROM restore_evidence WHERE cluster_id = $1`, cluster, uidC).Scan(&evidence); err != nil || evidence != 0 {
			t.Errorf("got %d rows of evidence, want none; error %v", evidence, err)
		}
		for _, want := range []postgres.Ownership{postgres.OtherAccount, postgres.SameAccount} {
			c := webCandidate(uidD, 1, 0)
			if want == postgres.SameAccount {
				c.RestoredFrom = uidA
			}
			results, err := postgres.AdoptSubscriptions(t.Context(), db.Pool, cluster, aprilNoon, []candidate{c})
			if r := results[uidD]; err != nil || r.UID != uidA || r.Ownership != want {
				t.Errorf("got %+v, %v, want the link to %s and the ownership %s", r, err, uidA, want)
			}
			latest, err := postgres.LatestSubscriptions(t.Context(), db.Pool, cluster)
			if err != nil || latest[0].RestoreLacksEvidence != (want == postgres.OtherAccount) {
				t.Errorf("with the ownership %s, got %+v, %v", want, latest, err)
			}
		}
	})
}
