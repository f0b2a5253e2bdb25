package allocation

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

// requesting responds with one pod, namespace/name, that uses a core for half of hour n.
func requesting(n int, pod string, cores, bytes int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, strings.NewReplacer(
			`"minutes":60`, fmt.Sprintf(`"cpuCoreRequestAverage":%d,"ramByteRequestAverage":%d,"minutes":30`, cores, bytes),
			`},"start":"`+stamp(at(n)), `},"start":"`+strings.Replace(stamp(at(n)), ":00:", ":30:", 1),
		).Replace(document(at(n), pod+"/app web 1")))
	}
}

// requestsFixture has a Subscription that pays for CPU on a basis, and has collected hour 9
// with the given CPU request.
func requestsFixture(t *testing.T, basis string, cores int) *fixture {
	t.Helper()
	w := newFixture(t)
	w.quiet()
	w.settings.Limits.LookbackHours = 1
	uid := w.list(`WITH o AS (INSERT INTO offerings (cluster_id, namespace, name, uid, generation, valid_from, content_hash, spec)
		VALUES ('default', 'a', 'o', gen_random_uuid(), 1, now(), '1', '{"pricing": {"resourcePricing": [{"name": "cpuHour", "basis": "` + basis + `"}]}}') RETURNING uid)
		INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, valid_from, activated_at, content_hash, offering_namespace, offering_name, offering_uid, spec)
		SELECT 'default', 'a', 's', uid, 1, now(), '2026-04-01Z', '1', 'a', 'o', uid, '{"usageSources": [{"namespace": "shop"}]}' FROM o RETURNING uid::text`)[0]
	s := &v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "s", UID: types.UID(uid), Finalizers: []string{v1alpha1.SubscriptionFinalizer}}}
	s.Status.ActivatedAt = new(metav1.NewTime(at(0)))
	s.Report(v1alpha1.Ready(v1alpha1.ReasonActivationSucceeded, ""), v1alpha1.Active(v1alpha1.ReasonActivationSucceeded, ""))
	if err := w.kube.Create(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	w.opencost.respond(9, requesting(9, "shop/web", cores, 64))
	w.collect(10)
	return w
}

func TestLostRequests(t *testing.T) {
	begin := func(t *testing.T, basis string) *fixture {
		t.Helper()
		w := requestsFixture(t, basis, 2)
		w.opencost.respond(10, requesting(10, "shop/web", 0, 64))
		w.opencost.respond(11, requesting(11, "shop/web", 0, 0))
		for n := 12; n < 14; n++ {
			w.opencost.respond(n, requesting(n, "shop/web", 2, 64))
		}
		w.collect(11)
		w.wantHour(10, "open no_requests 1 0", "RequestsMissing")
		return w
	}
	t.Run("LateData", func(t *testing.T) {
		w := begin(t, "Max")
		w.checkInvariants(11)
		w.opencost.respond(10, requesting(10, "shop/web", 2, 64))
		w.collect(12)
		w.wantHour(10, "final 1 1", "RequestsMissing", "RequestsMissing")
		w.wantHour(11, "open no_requests 1 0", "RequestsMissing", "RequestsMissing")
	})
	t.Run("Confirmed", func(t *testing.T) {
		w := begin(t, "Request")
		w.collect(14)
		w.checkInvariants(14)
		w.wantHour(10, "final no_requests 1 1", "HourIncomplete", "RequestsMissing", "RequestsMissing")
	})
	t.Run("OutageBeforeTheActivation", func(t *testing.T) {
		w := requestsFixture(t, "Request", 2)
		w.list("ALTER TABLE subscriptions DISABLE TRIGGER USER")
		w.list("UPDATE subscriptions SET activated_at = '" + stamp(at(11)) + "' RETURNING name")
		w.opencost.respond(10, requesting(10, "shop/web", 0, 64))
		w.opencost.respond(11, requesting(11, "shop/web", 0, 64))
		w.collect(11, 12)
		w.wantHour(10, "final 1 1", "RequestsMissing")
		w.wantHour(11, "open no_requests 1 0", "RequestsMissing")
	})
	t.Run("ReplacedPodsUntilTheBackfillLimit", func(t *testing.T) {
		w := requestsFixture(t, "Request", 2)
		w.settings.Limits.BackfillHours = 2
		for n := 10; n < 13; n++ {
			w.opencost.respond(n, requesting(n, "shop/new", 0, 64))
		}
		w.collect(11, 12, 13)
		got := w.list("SELECT coalesce(doubt, 'none') FROM allocation_hours WHERE hour IN ('" + stamp(at(11)) + "', '" + stamp(at(12)) + "') ORDER BY hour")
		if want := "no_requests none"; strings.Join(got, " ") != want {
			t.Errorf("the doubts of hours 11 and 12 are %q, want %q", got, want)
		}
	})
	t.Run("CompleteRowsAreKept", func(t *testing.T) {
		w := requestsFixture(t, "Request", 2)
		w.settings.Limits.SettleDelay = at(1).Sub(at(0))
		w.opencost.respond(10, requesting(10, "shop/web", 2, 64))
		w.collect(11)
		w.opencost.respond(10, requesting(10, "shop/web", 0, 0))
		w.collect(12)
		w.wantHour(10, "open no_requests 1 0", "RequestsMissing")
		if got := w.list("SELECT cpu_core_request_avg::text FROM provider_allocations WHERE hour = '" + stamp(at(10)) + "'"); got[0] != "2" {
			t.Errorf("the stored request is %s, want 2", got)
		}
	})
}

func TestAbsentRequestsThatAreNotLost(t *testing.T) {
	for name, tc := range map[string]struct {
		basis, pod, sql      string
		before, cores, bytes int
	}{
		"NothingBilledByRequest":  {basis: "Usage", pod: "shop/web", before: 2},
		"OnlyAnotherMeterIsLost":  {basis: "Request", pod: "shop/web", before: 2, cores: 2},
		"RequestsWereNeverSet":    {basis: "Request", pod: "shop/web", bytes: 64},
		"TheirNamespaceHasLeft":   {basis: "Request", pod: "other/web", before: 2},
		"TheSubscriptionHasEnded": {basis: "Request", pod: "shop/web", before: 2, sql: "UPDATE subscriptions SET deleted_at = '2026-04-01T10:00Z' RETURNING name"},
	} {
		t.Run(name, func(t *testing.T) {
			w := requestsFixture(t, tc.basis, tc.before)
			if tc.sql != "" {
				w.list(tc.sql)
			}
			w.opencost.respond(10, requesting(10, tc.pod, tc.cores, tc.bytes))
			w.collect(11)
			w.wantHour(10, "final 1 1")
		})
	}
}
