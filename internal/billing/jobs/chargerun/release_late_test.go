package chargerun_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// TestChangedBeforeFinalizerRemoval edits the usage sources of a deleted Subscription
// after charges and status are written. The removal of its finalizer (release) must wait
// for the next run.
func TestChangedBeforeFinalizerRemoval(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	s.createSubscription("sub", "hourly", "2026-04-01T09:00:00Z")
	s.deleteAndDeactivate("sub", "2026-04-01T10:30:00Z")

	// Edit just before the releaser rereads the object.
	changed := false
	s.requests.onRead = func(r *http.Request) error {
		if changed || !strings.HasSuffix(r.URL.Path, "/subscriptions/sub") {
			return nil
		}
		changed = true
		sub := s.get("sub")
		sub.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: "app"}}
		return s.api.Update(s.Context(), sub)
	}
	s.mustRun("2026-04-01T11:00:00Z")
	if !changed {
		t.Fatal("the run did not reread the Subscription")
	}
	if s.gone("sub") {
		t.Fatal("Subscription was released although it changed after it was charged")
	}
	s.mustRun("2026-04-01T11:00:00Z")
	if !s.gone("sub") {
		t.Error("the second run did not release the Subscription")
	}
	s.checkInvariants(nil, "2026-04-01T11:00:00Z")
}

// TestReleasedWithForeignFinalizer releases a Subscription mid-period while another
// finalizer keeps the object. Later runs must write nothing for it, so that no
// provisional row remains when it disappears.
func TestReleasedWithForeignFinalizer(t *testing.T) {
	const others = "example.org/other"
	s := newScenario(t)
	s.createOffering("monthly", fee(v1alpha1.TickAlignmentMonthBoundary, "1", 300000000))
	sub := s.createSubscription("sub", "monthly", "2026-04-01T09:00:00Z")
	sub.Finalizers = append(sub.Finalizers, others)
	s.must(s.api.Update(s.Context(), sub))
	s.deleteAndDeactivate("sub", "2026-04-01T10:30:00Z")
	s.mustRun("2026-04-01T11:00:00Z")
	if diff := cmp.Diff([]string{others}, s.get("sub").Finalizers); diff != "" {
		t.Fatalf("finalizers after the release: -want, +got:\n%s", diff)
	}

	before := s.dump()
	s.requests.takeWrites()
	s.mustRun("2026-04-01T11:00:00Z")
	s.mustRun("2026-04-01T13:00:00Z")
	if diff := cmp.Diff(before, s.dump()); diff != "" {
		t.Errorf("database changed after the release: -before, +after:\n%s", diff)
	}
	if w := s.requests.takeWrites(); len(w) > 0 {
		t.Errorf("API writes after the release = %v, want none", w)
	}
	s.clearFinalizer("sub")
	s.checkInvariants(nil, "2026-04-01T13:00:00Z")
}
