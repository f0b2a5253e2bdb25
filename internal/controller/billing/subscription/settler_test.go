package subscription_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/jackc/pgx/v5"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	finops "github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// A recordingSettler runs the real code that writes a deleted Subscription's last
// charges and removes its finalizer. It records the name and time of each call.
type recordingSettler struct {
	api   client.Client
	dsn   string
	clock func() clock.PassiveClock

	mu    sync.Mutex
	calls []string
	hold  finops.Blocker // If hold or fail is set, Settle only returns them.
	fail  error
}

func (s *recordingSettler) Settle(ctx context.Context, key types.NamespacedName, uid types.UID) (finops.Blocker, error) {
	now := s.clock()
	s.mu.Lock()
	s.calls = append(s.calls, key.Name+" "+now.Now().Format("02 15:04"))
	hold, fail := s.hold, s.fail
	s.mu.Unlock()
	if fail != nil || hold != (finops.Blocker{}) {
		return hold, fail
	}
	settings, err := chargerun.FromEnvironment(func(name string) string { return map[string]string{"POSTGRES_CONNECTION_STRING": s.dsn}[name] })
	if err != nil {
		return finops.Blocker{}, err
	}
	return chargerun.Release(ctx, settings, chargerun.Dependencies{Client: s.api, Clock: now, Log: logr.Discard()}, chargerun.Target{Key: key, UID: uid})
}

// setResult makes Settle return a fixed result. Zero values restore the real
// behaviour.
func (s *recordingSettler) setResult(hold finops.Blocker, fail error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hold, s.fail = hold, fail
}

// callsFor returns the recorded calls for one Subscription.
func (s *recordingSettler) callsFor(name string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.calls), func(l string) bool { return !strings.HasPrefix(l, name+" ") })
}

// startWithoutCollector starts a fixture whose controller settles deleted
// Subscriptions after an hour.
func startWithoutCollector(t *testing.T, dsn string) (*fixture, *recordingSettler) {
	t.Helper()
	var r *fixture
	started := make(chan struct{}) // The first sweep may begin before r is set.
	defer close(started)
	s := &recordingSettler{api: apitest.Client(t), dsn: dsn, clock: func() clock.PassiveClock { <-started; return r.clock }}
	mgr, writes := apitest.Manager(t)
	r = startWithDatabase(t, mgr, writes, subscription.Settings{BuiltinReleaseAfter: time.Hour, Settler: s}, dsn)
	return r, s
}

// fee adds an hourly fee aligned to the activation.
func fee(s *v1alpha1.OfferingSpec) {
	s.Pricing.SubscriptionFee = &v1alpha1.SubscriptionFee{PriceMicros: 40_000_000, Period: "1h", TickAlignment: v1alpha1.TickAlignmentActivatedAt}
}

// awaitDeletingMessage waits until the Deleting condition has the wanted message.
func (r *fixture) awaitDeletingMessage(s *v1alpha1.Subscription, want string) {
	r.t.Helper()
	r.awaitMessage(s, v1alpha1.TypeDeleting, want)
}

// charges returns the charge rows of s as "hour source micros [final]".
func (r *fixture) charges(s *v1alpha1.Subscription) []string {
	r.t.Helper()
	rows, err := r.pool.Query(r.t.Context(), `SELECT concat_ws(' ', to_char(window_start AT TIME ZONE 'UTC', 'HH24'), charge_source, amount_micros,
		CASE WHEN finalized THEN 'final' END) FROM subscription_charges WHERE subscription_uid = $1::text::uuid ORDER BY 1`, string(s.UID))
	if err != nil {
		r.t.Fatal(err)
	}
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		r.t.Fatal(err)
	}
	return lines
}

// fallbackMessage returns the expected Deleting message when no collector exists.
func fallbackMessage(since, from, held string) string {
	return "DeletionBlocked: waiting for a SubscriptionChargeCollection run to settle the charges; without one since 2026-03-02T" + since +
		":00Z, the controller will finalize them after 2026-03-02T" + from + ":00Z" + held + "; no SubscriptionChargeCollection CostJob exists"
}
