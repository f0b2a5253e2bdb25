package chargerun_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// TestConcurrentEditDefersCharges edits Subscriptions between the two lists of a run.
// That is routine in a large cluster, so the run succeeds and leaves their charges and
// finalizer removal (release) to the next. A charge is shown as "name hour micros", with
// ~ if it is not final.
func TestConcurrentEditDefersCharges(t *testing.T) {
	s := newScenario(t)
	s.createOffering("hourly", fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000))
	for _, name := range []string{"edited", "ended", "removed", "same"} {
		s.createSubscription(name, "hourly", "2026-04-01T09:00:00Z")
	}
	s.deleteAndDeactivate("removed", "2026-04-01T09:30:00Z")

	lists := 0
	s.requests.onRead = func(r *http.Request) error {
		if !strings.HasSuffix(r.URL.Path, "/subscriptions") {
			return nil
		}
		if lists++; lists == 2 {
			s.deactivate("ended", "2026-04-01T09:45:00Z")
			for _, name := range []string{"edited", "removed"} {
				sub := s.get(name)
				sub.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: "app"}}
				s.must(s.api.Update(s.Context(), sub))
			}
		}
		return nil
	}
	s.mustRun("2026-04-01T10:00:00Z")
	charged := func() []string {
		return s.queryStrings(`
			SELECT DISTINCT v.name || to_char(c.window_start AT TIME ZONE 'UTC', ' HH24 ') || c.amount_micros || CASE WHEN c.finalized THEN '' ELSE ' ~' END
			  FROM subscription_charges AS c JOIN subscriptions AS v ON v.cluster_id = c.cluster_id AND v.uid = c.subscription_uid ORDER BY 1`)
	}
	if diff := cmp.Diff([]string{"same 09 40000000", "same 10 0 ~"}, charged()); diff != "" {
		t.Errorf("charges after the first run: -want, +got:\n%s", diff)
	}
	if s.gone("removed") {
		t.Error("Subscription was released before it was charged")
	}
	if s.allCharged {
		t.Error("OnAllCharged was called despite deferred Subscriptions")
	}

	s.requests.onRead = nil
	s.mustRun("2026-04-01T10:00:00Z")
	want := []string{
		"edited 09 40000000", "edited 10 0 ~", "ended 09 40000000", "removed 09 40000000", "same 09 40000000", "same 10 0 ~",
	}
	if diff := cmp.Diff(want, charged()); diff != "" {
		t.Errorf("charges after the second run: -want, +got:\n%s", diff)
	}
	if !s.gone("removed") {
		t.Error("the second run did not release the Subscription")
	}
	s.checkInvariants(nil, "2026-04-01T10:00:00Z")
}
