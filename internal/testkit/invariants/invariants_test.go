package invariants_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
	"github.com/provider-finops/provider-finops/internal/testkit/pgtest"
)

// disableTriggers makes final charges and the stored versions of Subscriptions
// writable, so that a test case can corrupt them.
const disableTriggers = `ALTER TABLE subscription_charges DISABLE TRIGGER finalized_charge_is_history;
	ALTER TABLE subscriptions DISABLE TRIGGER subscription_version_is_history;`

// enableTrigger protects final charges again.
const enableTrigger = `;ALTER TABLE subscription_charges ENABLE ALWAYS TRIGGER finalized_charge_is_history;`

// TestViolations corrupts a correct database or object and checks which invariants
// report it.
//
// In the fixture, one Subscription is active from 09:15 at 40.00 an hour. Its
// final charges, in micros, are fees of 30,000,000 and 40,000,000 and 37,438 for
// CPU. Its watermark, the latest final hour, is 10:00.
func TestViolations(t *testing.T) {
	cases := map[string]struct {
		objects

		reason string
		sql    string
		after  func(cfg *invariants.Config)
		want   []string // Names of the violated invariants, sorted.
	}{
		"Valid": {reason: "Correct charges and status violate nothing."},
		"TriggerDisabled": {
			reason: "Without the trigger, final rows can be changed.",
			sql:    `ALTER TABLE subscription_charges DISABLE TRIGGER finalized_charge_is_history`, want: []string{"ImmutableCharges"},
		},
		"Changed": {
			reason: "A final row was rewritten with the same amounts.",
			after: func(cfg *invariants.Config) {
				for key := range cfg.Before {
					cfg.Before[key] = strings.Replace(cfg.Before[key], `"updated_at"`, `"updated"`, 1)
				}
			},
			want: []string{"ImmutableCharges"},
		},
		"Amount": {
			reason: "A row is one micro lower than the status and the recomputed amount.",
			sql:    disableTriggers + `UPDATE subscription_charges SET amount_micros = 37437 WHERE charge_source = 'cpuHour'` + enableTrigger, want: []string{"ConsistentAmounts", "ImmutableCharges"},
		},
		"Bucket": {
			reason:  "The status is one micro too low.",
			objects: objects{sub: func(s *v1alpha1.Subscription) { s.Status.Costs[0].Current-- }}, want: []string{"ConsistentAmounts"},
		},
		"Breakdown": {
			reason: "The status has the right total but the wrong breakdown.",
			objects: objects{sub: func(s *v1alpha1.Subscription) {
				s.Status.Costs[0].Breakdown[0].Current--
				s.Status.Costs[0].Breakdown[1].Current++
			}},
			want: []string{"ConsistentAmounts"},
		},
		"ChargedBeforeActivation": {
			reason: "An hour before the activation was charged.",
			sql: disableTriggers + `UPDATE subscriptions SET activated_at = '2026-04-01T10:15:00Z';
				UPDATE subscription_charges SET details = '{}' WHERE amount_micros = 1` + enableTrigger,
			objects: objects{sub: func(s *v1alpha1.Subscription) { s.Status.ActivatedAt = instant("2026-04-01T10:15:00Z") }},
			want:    []string{"BilledPeriod", "ConsistentAmounts"},
		},
		"Gap": {
			reason: "An hour below the watermark has no row.",
			sql:    disableTriggers + `DELETE FROM subscription_charges WHERE amount_micros = 30000000` + enableTrigger, want: []string{"BilledPeriod", "ConsistentAmounts", "ImmutableCharges"},
		},
		"DeactivatedTwice": {
			reason: "A later version has a different deactivation time.",
			sql: disableTriggers + `UPDATE subscriptions SET deactivated_at = '2026-04-01T11:00:00Z';
				INSERT INTO subscriptions (cluster_id, namespace, name, uid, generation, content_hash, valid_from, activated_at, deactivated_at, offering_namespace, offering_name, offering_uid, spec)
				SELECT cluster_id, namespace, name, uid, generation, 'b', valid_from + interval '1 hour', activated_at, '2026-04-01T12:00:00Z', offering_namespace, offering_name, offering_uid, spec FROM subscriptions` + enableTrigger,
			objects: objects{sub: func(s *v1alpha1.Subscription) { s.Status.DeactivatedAt = instant("2026-04-01T12:00:00Z") }},
			want:    []string{"StableTimestamps"},
		},
		"Reopened": {
			reason: "The database has a deactivation time that the object lacks.",
			sql:    disableTriggers + `UPDATE subscriptions SET deactivated_at = '2026-04-01T11:00:00Z'` + enableTrigger, want: []string{"StableTimestamps"},
		},
		"DeactivatedBeforeActivation": {
			reason:  "The deactivation precedes the activation.",
			objects: objects{sub: func(s *v1alpha1.Subscription) { s.Status.DeactivatedAt = instant("2026-04-01T09:00:00Z") }}, want: []string{"StableTimestamps"},
		},
		"Uncovered": {
			reason: "Only a descendant subscribes to the required Offering.",
			objects: objects{
				offering: func(o *v1alpha1.Offering) {
					o.Spec.Compatibility = &v1alpha1.Compatibility{RequiredOfferings: []v1alpha1.ObjectReference{{Namespace: "catalogue", Name: "node"}}}
				},
				others: []client.Object{member("below", "node", "orders")},
			},
			want: []string{"Coverage"},
		},
		"ParentGone": {
			reason: "The parent of an active Subscription does not exist.",
			objects: objects{sub: func(s *v1alpha1.Subscription) {
				s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: "team-a", Name: "missing"}}
			}},
			want: []string{"Coverage"},
		},
		"ReleasedWhileActive": {
			reason:  "The object was removed without being deactivated.",
			objects: objects{gone: true}, want: []string{"FinalBeforeRelease"},
		},
		"ReleasedTooEarly": {
			reason:  "The object was removed before its last hour was final.",
			sql:     disableTriggers + `UPDATE subscriptions SET deactivated_at = '2026-04-01T11:20:00Z'` + enableTrigger,
			objects: objects{gone: true}, want: []string{"FinalBeforeRelease"},
		},
		"ReleasedWhenFinal": {
			reason:  "The object was removed after all its charges were final.",
			sql:     disableTriggers + `UPDATE subscriptions SET deactivated_at = '2026-04-01T11:00:00Z'` + enableTrigger,
			objects: objects{gone: true},
		},
		"ReplayWrites": {
			reason: "The replay rewrites a row with the same values.",
			after: func(cfg *invariants.Config) {
				cfg.Replay = func() error {
					_, err := cfg.DB.Exec(t.Context(), "UPDATE subscription_watermarks SET updated_at = updated_at")
					return err
				}
			},
			want: []string{"IdempotentReplay"},
		},
		"ReplayFails": {
			reason: "The replay returns an error.",
			after:  func(cfg *invariants.Config) { cfg.Replay = func() error { return errors.New("injected failure") } }, want: []string{"IdempotentReplay"},
		},
		"Unrecorded": {
			reason: "One run is missing from the history.",
			after: func(cfg *invariants.Config) {
				cfg.Records[types.NamespacedName{Namespace: "finops", Name: "hourly"}] = 2
			}, want: []string{"ExecutionHistory"},
		},
		"CostJobMissing": {
			reason: "An expected CostJob does not exist.",
			after: func(cfg *invariants.Config) {
				cfg.Records[types.NamespacedName{Namespace: "finops", Name: "daily"}] = 0
			}, want: []string{"ExecutionHistory"},
		},
		"HistoryMismatch": {
			reason: "The newest history entry disagrees with lastExecutionStatus.",
			objects: objects{job: func(j *v1alpha1.CostJob) {
				j.Status.LastExecutionStatus = v1alpha1.ExecutionStatusFailed
			}},
			want: []string{"ExecutionHistory"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			db := pgtest.Database(t)
			db.Run(t, readFixture(t))
			cfg := invariants.Config{
				API: tc.client(), DB: db.Pool, Cluster: "test", Aggregation: "namespace,pod,container", Replay: func() error { return nil }, QuietPolls: 3,
				Records: map[types.NamespacedName]int{{Namespace: "finops", Name: "hourly"}: 1},
			}
			cfg.Before = invariants.Snapshot(t, cfg)
			if tc.sql != "" {
				db.Run(t, tc.sql)
			}
			if tc.after != nil {
				tc.after(&cfg)
			}
			found, err := cfg.Violations(t)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, f := range found {
				invariant, _, _ := strings.Cut(f, ":")
				got = append(got, invariant)
			}
			slices.Sort(got)
			if diff := cmp.Diff(tc.want, slices.Compact(got)); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s\n%s", tc.reason, diff, strings.Join(found, "\n"))
			}
		})
	}
}

// TestDetectsLeakedSession leaves a session in a transaction, holding an advisory
// lock.
func TestDetectsLeakedSession(t *testing.T) {
	db := pgtest.Database(t)
	db.Run(t, readFixture(t))
	config := db.Pool.Config().ConnConfig.Copy()
	config.RuntimeParams["application_name"] = "a run"
	conn, err := pgx.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Exec(t.Context(), "SELECT pg_advisory_lock(1); BEGIN"); err != nil {
		t.Fatal(err)
	}
	cfg := invariants.Config{DB: db.Pool, Cluster: "test", Aggregation: "namespace,pod,container", Timeout: time.Second}
	found, err := cfg.Violations(t)
	if err != nil {
		t.Fatal(err)
	}
	if len(found) != 3 || !strings.HasPrefix(found[0], "NoLeakedSessions: a run holds") || !strings.HasPrefix(found[1], "NoLeakedSessions: a run is in a transaction") || !strings.HasPrefix(found[2], "NoLeakedSessions: there are 1 sessions") {
		t.Errorf("want violations for the lock, the transaction and the session, got:\n%s", strings.Join(found, "\n"))
	}
	if err := conn.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	cfg.Timeout = 0
	invariants.Check(t, cfg)
}

// TestDetectsContinuousWrites updates an object before every poll.
func TestDetectsContinuousWrites(t *testing.T) {
	writes := 0
	api := interceptor.NewClient(objects{}.client().(client.WithWatch), interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
			if _, ok := l.(*metav1.PartialObjectMetadataList); ok {
				sub := &v1alpha1.Subscription{}
				if err := c.Get(ctx, client.ObjectKey{Namespace: "team-a", Name: "orders"}, sub); err != nil {
					return err
				}
				writes++
				sub.Labels = map[string]string{"writes": strconv.Itoa(writes)}
				if err := c.Update(ctx, sub); err != nil {
					return err
				}
			}
			return c.List(ctx, l, opts...)
		},
	})
	cfg := invariants.Config{API: api, QuietPolls: 3, Timeout: time.Second}
	found, err := cfg.Violations(t)
	if err != nil {
		t.Fatal(err)
	}
	if len(found) != 1 || !strings.HasPrefix(found[0], "Convergence: objects were unchanged for only") {
		t.Errorf("want one Convergence violation, got:\n%s", strings.Join(found, "\n"))
	}
}

// The quiet polls take longer than the timeout here, as they do on a busy machine.
func TestQuietPollsOutlastTimeout(t *testing.T) {
	cfg := invariants.Config{API: objects{}.client(), QuietPolls: 20, Timeout: 100 * time.Millisecond}
	if found, err := cfg.Violations(t); len(found) > 0 || err != nil {
		t.Errorf("Violations() = %q, %v; want none", found, err)
	}
}

// objects describes changes to a valid set of API objects.
type objects struct {
	sub      func(*v1alpha1.Subscription)
	offering func(*v1alpha1.Offering)
	job      func(*v1alpha1.CostJob)
	others   []client.Object
	gone     bool // Omit the Subscription.
}

func (o objects) client() client.Client {
	sub := member("orders", "postgres", "")
	sub.UID = "30000000-0000-4000-8000-000000000001"
	sub.Status.Conditions = []metav1.Condition{{Type: v1alpha1.TypeCostsResolved, Reason: v1alpha1.ReasonFromDB}}
	sub.Status.Costs = []v1alpha1.CostBucket{{
		Granularity: "day", Start: *instant("2026-04-01T00:00:00Z"), EndExclusive: *instant("2026-04-02T00:00:00Z"), Current: 70037438,
		Breakdown: []v1alpha1.CostMetric{{Name: "subscription", Current: 70000000, Projected: 100000000}, {Name: "cpuHour", Current: 37438}},
	}}
	offering := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: "catalogue", Name: "postgres"}}
	job := &v1alpha1.CostJob{ObjectMeta: metav1.ObjectMeta{Namespace: "finops", Name: "hourly"}, Status: v1alpha1.CostJobStatus{
		LastExecutionTime: instant("2026-04-01T12:00:00Z"), LastExecutionStatus: v1alpha1.ExecutionStatusSuccess,
		ExecutionHistory: []v1alpha1.ExecutionRecord{{ExecutionTime: *instant("2026-04-01T12:00:00Z"), Status: v1alpha1.ExecutionStatusSuccess}},
	}}
	if o.sub != nil {
		o.sub(sub)
	}
	if o.offering != nil {
		o.offering(offering)
	}
	if o.job != nil {
		o.job(job)
	}
	all := append([]client.Object{offering, job}, o.others...)
	if !o.gone {
		all = append(all, sub)
	}
	return fake.NewClientBuilder().WithScheme(apitest.Scheme()).WithStatusSubresource(sub, job).WithObjects(all...).Build()
}

// member returns an active Subscription. All have the same root ancestor.
func member(name, offering, parent string) *v1alpha1.Subscription {
	s := &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: "team-a", Name: name, UID: types.UID(uuid.NewString())},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: "catalogue", Name: offering}},
		Status:     v1alpha1.SubscriptionStatus{ActivatedAt: instant("2026-04-01T09:15:00Z"), CompatibilityRoot: "family"},
	}
	if parent != "" {
		s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: "team-a", Name: parent}}
	}
	return s
}

func instant(text string) *metav1.Time {
	t, err := time.Parse(time.RFC3339, text)
	if err != nil {
		panic(err)
	}
	return &metav1.Time{Time: t}
}

// readFixture returns the audit tests' SQL fixture: two hours of one Subscription.
func readFixture(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "billing", "audit", "testdata", "world.sql"))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
