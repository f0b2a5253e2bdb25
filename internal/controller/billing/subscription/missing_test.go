package subscription_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// SettleMissing writes the last charges of force-deleted (missing) Subscriptions,
// after a grace period of one hour.
func (s *recordingSettler) SettleMissing(ctx context.Context) error {
	env := map[string]string{"POSTGRES_CONNECTION_STRING": s.dsn, "VANISHED_GRACE_PERIOD": "1h"}
	settings, err := chargerun.FromEnvironment(func(name string) string { return env[name] })
	if err != nil {
		return err
	}
	return chargerun.SettleMissing(ctx, settings, chargerun.Dependencies{Client: s.api, Clock: s.clock(), Log: logr.Discard()})
}

// A paused Subscription is force-deleted at 13:30, so no reconcile records its end.
// The controller notices at 14:00, waits an hour for a restore, and then charges the
// two hourly fees of 40000000 micros that began at 12:00 and 13:00.
func TestBuiltinSettlesPausedAndRemoved(t *testing.T) {
	r, _ := startWithoutCollector(t, pgtest.Database(t).DSN)
	awaitRow := func(from string, args ...any) {
		t.Helper()
		apitest.Eventually(t, from, func(ctx context.Context) error {
			return r.pool.QueryRow(ctx, "SELECT FROM "+from, args...).Scan()
		})
	}
	r.createOffering("plain", fee)
	sub := r.subscribe("paused", "", "plain")
	r.awaitState(sub, billed)
	// This table lists Subscriptions whose last charges are still to be written.
	awaitRow("unsettled_subscriptions")
	pause := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"annotations":{"crossplane.io/paused":"true"}}}`))
	if err := r.Patch(t.Context(), sub, pause); err != nil {
		t.Fatal(err)
	}
	r.clock.SetTime(noon.Add(time.Hour))
	awaitRow("unsettled_subscriptions WHERE last_seen_at = $1", noon.Add(time.Hour))

	removed := noon.Add(90 * time.Minute) // 13:30, after the 13:00 check for missing Subscriptions.
	r.clock.SetTime(removed)
	r.removeWithoutFinalizer(sub)
	awaitRow("unsettled_subscriptions WHERE last_seen_at = $1", removed)
	r.clock.SetTime(noon.Add(2 * time.Hour))
	awaitRow("missing_subscriptions")
	r.clock.SetTime(noon.Add(3 * time.Hour))
	awaitRow("subscriptions WHERE deleted_at IS NOT NULL AND deactivated_at = $1", removed)

	want := []string{"12 subscription 40000000 final", "13 subscription 40000000 final"}
	if got := r.charges(sub); !slices.Equal(want, got) {
		t.Errorf("charges: want %v, got %v", want, got)
	}
}
