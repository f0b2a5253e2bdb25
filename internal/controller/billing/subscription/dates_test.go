package subscription_test

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

func starts(after time.Duration) func(*v1alpha1.Subscription) {
	return func(s *v1alpha1.Subscription) { s.Spec.StartsAt = &metav1.Time{Time: noon.Add(after)} }
}

func ends(after time.Duration) func(*v1alpha1.Subscription) {
	return func(s *v1alpha1.Subscription) { s.Spec.EndsAt = &metav1.Time{Time: noon.Add(after)} }
}

// awaitPeriod waits for a state, and checks its times as offsets from noon. A zero end means none.
func (r *fixture) awaitPeriod(s *v1alpha1.Subscription, want state, from, to time.Duration) {
	r.t.Helper()
	r.awaitState(s, want)
	if got := s.Status.ActivatedAt.Sub(noon); got != from {
		r.t.Errorf("%s was activated after %s, want %s", s.Name, got, from)
	}
	if end := s.Status.DeactivatedAt; end != nil && end.Sub(noon) != to {
		r.t.Errorf("%s was deactivated after %s, want %s", s.Name, end.Sub(noon), to)
	}
}

func (r *fixture) setDates(s *v1alpha1.Subscription, spec string) {
	r.t.Helper()
	if err := r.Patch(r.t.Context(), s, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))); err != nil {
		r.t.Fatal(err)
	}
}

// The clock jumps over all dates, as if the controller had been down.
func TestLateControllerKeepsTheDates(t *testing.T) {
	const first, second, late = 90 * time.Minute, 3 * time.Hour, 10 * time.Hour
	r := start(t)
	r.createOffering("base")
	r.createOffering("db")
	r.createOffering("app", r.requiring("db"))

	// A whole family is replaced.
	old := r.subscribe("old", "", "base", ends(first))
	oldDB, oldApp := r.subscribe("old-db", "old", "db"), r.subscribe("old-app", "old", "app")
	newApp, newDB := r.subscribe("new-app", "new", "app", starts(first)), r.subscribe("new-db", "new", "db", starts(first))
	next := r.subscribe("new", "", "base", starts(first))
	// A provider is replaced twice.
	r.subscribe("root", "", "base")
	app := r.subscribe("app", "root", "app")
	db1, db2 := r.subscribe("db1", "root", "db", ends(first)), r.subscribe("db2", "root", "db", starts(first), ends(second))
	db3 := r.subscribe("db3", "root", "db", starts(second))
	// The dates are edited, or another gate fails until later.
	kept, moved := r.subscribe("kept", "", "base", ends(first)), r.subscribe("moved", "", "base", starts(first))
	unready, missed := r.subscribe("unready", "", "later", starts(first)), r.subscribe("missed", "", "later", ends(first))

	for _, s := range []*v1alpha1.Subscription{oldApp, app, kept} {
		r.awaitState(s, billed)
	}
	for _, s := range []*v1alpha1.Subscription{next, db2, db3, moved} {
		r.awaitState(s, blocked("NotStarted"))
	}
	r.awaitState(newApp, blocked("ParentSubscriptionNotReady"))
	r.awaitState(newDB, blocked("ParentSubscriptionNotReady"))
	r.awaitState(unready, blocked("OfferingNotFound"))
	r.setDates(kept, `{"endsAt":null}`)
	r.setDates(moved, `{"startsAt":"2026-03-02T15:00:00Z"}`)
	r.awaitMessage(moved, v1alpha1.TypeReady, "every other gate passes; the start date is 2026-03-02T15:00:00Z")

	// The charge collector kept running, and finalized nothing past the dates.
	if err := postgres.RecordChargeRun(t.Context(), r.pool, "default", noon.Add(late), noon.Add(late)); err != nil {
		t.Fatal(err)
	}
	r.clock.SetTime(noon.Add(late))
	r.awaitPeriod(old, deactivated("EndDateReached"), 0, first)
	r.awaitPeriod(oldDB, deactivated("ParentDeactivated"), 0, first)
	r.awaitPeriod(oldApp, deactivated("ParentDeactivated"), 0, first)
	for _, s := range []*v1alpha1.Subscription{next, newDB, newApp} {
		r.awaitPeriod(s, billed, first, 0)
	}
	r.awaitPeriod(db1, deactivated("EndDateReached"), 0, first)
	r.awaitPeriod(db2, deactivated("EndDateReached"), first, second)
	r.awaitPeriod(db3, billed, second, 0)
	r.awaitPeriod(moved, billed, second, 0)
	r.createOffering("later")
	r.awaitPeriod(unready, billed, late, 0)
	r.awaitState(missed, blocked("EndDateReached"))
	r.awaitPeriod(app, billed, 0, 0)
	r.awaitPeriod(kept, billed, 0, 0)
}

// Without the webhook, endsAt can be set to the past while a run that has not seen it
// finalizes later hours.
func TestPastEndDateKeepsFinalHours(t *testing.T) {
	r := start(t)
	r.createOffering("base")
	s := r.subscribe("s", "", "base")
	r.awaitState(s, billed)
	now := noon.Add(5 * time.Hour)
	r.clock.SetTime(now)
	err := postgres.WithLock(t.Context(), r.pool, postgres.ChargeRunLock("default"), time.Minute, func(ctx context.Context) error {
		if err := postgres.RecordChargeRun(ctx, r.pool, "default", now, now); err != nil {
			return err
		}
		r.setDates(s, `{"endsAt":"2026-03-02T13:00:00Z"}`)
		waiting := billed
		waiting.Synced = "False/ReconcileError"
		r.awaitState(s, waiting)
		_, err := r.pool.Exec(ctx, `INSERT INTO subscription_watermarks (cluster_id, subscription_uid, finalized_through, updated_at)
			VALUES ('default', $1::text::uuid, $2, $2)`, string(s.UID), noon.Add(3*time.Hour))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	r.awaitPeriod(s, deactivated("EndDateReached"), 0, 4*time.Hour)
}
