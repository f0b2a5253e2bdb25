package subscription_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// etcd is restored during a database outage, so Subscriptions are activated or
// deactivated a second time. The write-once status cannot be corrected afterwards.
// Ready must report the recorded times, and deletion must still work.
func TestRecordedTimestampsOverrideStatus(t *testing.T) {
	r := start(t)
	unrecorded := func(l state) state { l.Synced = "False/ReconcileError"; return l }
	// recordPeriod inserts a database row with times that the status does not have.
	// Equal times mean that it is still active.
	recordPeriod := func(s *v1alpha1.Subscription, from, to time.Time) {
		t.Helper()
		_, err := r.pool.Exec(t.Context(), `
			INSERT INTO subscriptions (cluster_id, uid, namespace, name, generation, content_hash, spec, offering_namespace, offering_name,
			       activated_at, deactivated_at, valid_from)
			VALUES ('default', $1::text::uuid, $2, $3, 1, $4::timestamptz::text, '{}', $2, 'plain', $4, nullif($5, $4), $5)`,
			string(s.UID), s.Namespace, s.Name, from, to)
		if err != nil {
			t.Fatal(err)
		}
	}
	awaitNote := func(s *v1alpha1.Subscription, what string) {
		t.Helper()
		apitest.Eventually(t, "the recorded time in "+s.Name+"'s Ready message", func(ctx context.Context) error {
			if err := r.Get(ctx, client.ObjectKeyFromObject(s), s); err != nil {
				return err
			}
			if got := message(s, v1alpha1.TypeReady); strings.Count(got, what) != 1 {
				return fmt.Errorf("the Ready message is %q, want it to contain %q once", got, what)
			}
			return nil
		})
	}
	r.createOffering("plain", fee)

	r.source.setError(errUnavailable)
	active, deleted := r.subscribe("active", "", "plain"), r.subscribe("over", "", "plain")
	for _, s := range []*v1alpha1.Subscription{active, deleted} {
		r.awaitState(s, unrecorded(billed))
	}
	if err := r.Delete(t.Context(), deleted); err != nil {
		t.Fatal(err)
	}
	r.awaitState(deleted, unrecorded(terminating))
	recordPeriod(active, noon.Add(-time.Hour), noon.Add(-time.Hour))
	recordPeriod(deleted, noon.Add(-time.Hour), noon.Add(-time.Minute))
	r.source.setError(nil)
	r.awaitState(active, billed)
	awaitNote(active, "the database records an activation at 2026-03-02T11:00:00Z")
	r.awaitState(deleted, terminating)
	awaitNote(deleted, "the database records a deactivation at 2026-03-02T11:59:00Z")

	r.clock.SetTime(noon.Add(time.Hour))
	if err := r.Delete(t.Context(), active); err != nil {
		t.Fatal(err)
	}
	r.awaitState(active, terminating)
	awaitNote(active, "the database records an activation at 2026-03-02T11:00:00Z")
	r.awaitState(r.subscribe("bystander", "", "plain"), billed) // Keeps the reconcile counter advancing.
	r.awaitReconciles(20)
	r.writes.Take()
	r.awaitReconciles(20)
	if w := append(r.takeWrites(active), r.takeWrites(deleted)...); len(w) > 0 {
		t.Errorf("up-to-date Subscriptions were written: %v", w)
	}
	for s, want := range map[*v1alpha1.Subscription]string{active: "11:00-13:00", deleted: "11:00-11:59"} {
		var got string
		err := r.pool.QueryRow(t.Context(), `
			SELECT to_char(activated_at AT TIME ZONE 'UTC', 'HH24:MI') || to_char(deactivated_at AT TIME ZONE 'UTC', '-HH24:MI')
			  FROM subscriptions WHERE uid = $1::text::uuid ORDER BY id DESC LIMIT 1`, string(s.UID)).Scan(&got)
		if err != nil || got != want {
			t.Errorf("recorded period of %s = %s, want %s; error %v", s.Name, got, want, err)
		}
	}
}
