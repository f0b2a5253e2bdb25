package mirror_test

import (
	"testing"
	"time"

	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
)

// Adopt matches a Subscription restored from a backup with its original by name and
// Offering. It may query only for a new uid with a known name, and only once.
func TestAdoptStatements(t *testing.T) {
	pool, count := open(t)
	clk := clocktesting.NewFakePassiveClock(time.Date(2026, 4, 1, 12, 0, 0, 0, time.UTC))
	m := mirror.New(&source{pool: pool}, "default", clk)
	original := subscription(subscriptionUID)
	original.ActivatedAt = clk.Now()
	if err := m.StoreSubscription(t.Context(), original); err != nil {
		t.Fatal(err)
	}
	adopt := func(step, uid, name, offering, want string, wantQuery bool) mirror.Restore {
		t.Helper()
		before := count.Count()
		got, err := m.Adopt(t.Context(), postgres.RestoreCandidate{
			UID: uid, Namespace: "team", Name: name, OfferingNamespace: "catalog", OfferingName: offering,
		})
		if queried := count.Count() > before; err != nil || got.OriginalUID != want || queried != wantQuery {
			t.Errorf("%s: continues %q, want %q; queried %t, want %t; error %v", step, got.OriginalUID, want, queried, wantQuery, err)
		}
		return got
	}
	const newUID = "00000000-0000-4000-8000-00000000000c"

	adopt("recorded", subscriptionUID, original.Name, "base", "", false)
	adopt("new", newUID, "new", "base", "", false)
	m.ForgetSubscription(subscriptionUID)
	adopt("other Offering", newUID, original.Name, "gold", "", true)
	adopt("other Offering, resync", newUID, original.Name, "gold", "", false)
	adopt("restored", otherUID, original.Name, "base", subscriptionUID, true)
	adopt("restored, resync", otherUID, original.Name, "base", subscriptionUID, false)
	if err := m.CompleteRestore(t.Context(), otherUID); err != nil {
		t.Fatal(err)
	}

	m = mirror.New(&source{pool: pool}, "default", clk)
	if stored, _, err := m.Subscription(t.Context(), otherUID); err != nil || !stored.Open() {
		t.Errorf("after a restart the new uid finds %+v, %v", stored, err)
	}
	if got := adopt("after a restart", otherUID, original.Name, "base", subscriptionUID, false); !got.Completed || !got.At.Equal(clk.Now()) {
		t.Errorf("after a restart the link is %+v", got)
	}
}
