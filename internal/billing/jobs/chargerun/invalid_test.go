package chargerun_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestInvalidSubscriptionIsIsolated checks that one user's invalid object does not
// prevent other Subscriptions from being charged. A charge is shown as "name day hour
// source micros", with ~ if it is not final.
func TestInvalidSubscriptionIsIsolated(t *testing.T) {
	cases := map[string]struct {
		reason  string
		setup   func(*scenario)
		wantErr string // Empty if the run succeeds.
	}{
		"NULInASource": {
			reason: "A name that PostgreSQL cannot store matches nothing.",
			setup: func(s *scenario) {
				s.createSubscription("invalid", "both", "2026-04-01T08:00:00Z", v1alpha1.UsageSource{Name: "a\x00b", Namespace: "app"})
			},
		},
		"DeactivatedBeforeActivation": {
			reason: "A negative active period is charged only its first fee.",
			setup: func(s *scenario) {
				s.createSubscription("invalid", "both", "2026-04-01T08:00:00Z")
				s.deactivate("invalid", "2026-04-01T07:00:00Z")
			},
		},
		"ActivationTooOld": {
			reason:  "An activation more than 50 years ago is rejected.",
			setup:   func(s *scenario) { s.createSubscription("invalid", "both", "1970-04-01T08:00:00Z") },
			wantErr: "more than 50 years",
		},
		"ParentWithoutNamespace": {
			reason: "An older release accepted such references.",
			setup: func(s *scenario) {
				defer apitest.RelaxReferences(s, s.api, "subscriptions", "parent", "subscriptionRef")()
				apitest.CreateLegacy(s, s.api, map[string]any{
					"kind":     "Subscription",
					"metadata": map[string]any{"namespace": s.namespace, "name": "invalid", "finalizers": []any{v1alpha1.SubscriptionFinalizer}},
					"spec": map[string]any{
						"offeringRef": map[string]any{"namespace": s.namespace, "name": "both"},
						"parent":      map[string]any{"subscriptionRef": map[string]any{"name": "valid"}},
					},
				})
				invalid := s.get("invalid")
				s.Cleanup(func() { // Validation would reject the Update in clear.
					ctx := context.Background()
					s.must(s.api.Patch(ctx, invalid, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
					s.must(s.api.Delete(ctx, invalid))
				})
				invalid.Status.ActivatedAt = new(metav1.NewTime(at("2026-04-01T08:00:00Z")))
				s.must(s.api.Status().Update(s.Context(), invalid))
			},
		},
		"RejectedByDatabase": {
			reason: "A version that PostgreSQL rejects fails only its own Subscription.",
			setup: func(s *scenario) {
				s.exec("ALTER TABLE subscriptions ADD CONSTRAINT no_invalid CHECK (name <> 'invalid')")
				s.createSubscription("invalid", "both", "2026-04-01T08:00:00Z")
				for n := range 4 {
					s.createSubscription(fmt.Sprint("other-", n), "both", "2026-04-01T08:00:00Z")
				}
			},
			wantErr: "cannot process 1 of 6 Subscriptions",
		},
		"DuplicateMeter": {
			reason: "Two meters with the same name would write the same row.",
			setup: func(s *scenario) {
				s.createOffering("twice", withMeters(v1alpha1.OfferingSpec{}, v1alpha1.MeterCPUHour, v1alpha1.MeterCPUHour))
				s.createSubscription("invalid", "twice", "2026-04-01T08:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
			},
			wantErr: "declared twice",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t)
			priceBook := s.storeRates("EUR", 20000)
			s.storeAllocation("2026-04-01T09:00:00Z", "api-1", "1", priceBook, true)
			s.createOffering("both", withMeters(fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000), v1alpha1.MeterCPUHour))
			s.createSubscription("valid", "both", "2026-04-01T09:00:00Z", v1alpha1.UsageSource{Namespace: "app"})
			tc.setup(s)

			err := s.run("2026-04-01T10:00:00Z")
			if (err != nil) != (tc.wantErr != "") || err != nil && !strings.Contains(err.Error(), tc.wantErr) {
				t.Errorf("%s\nrun: want an error with %q, got %v", tc.reason, tc.wantErr, err)
			}
			var valid []string
			for _, row := range s.charges() {
				if strings.HasPrefix(row, "valid") {
					valid = append(valid, row)
				}
			}
			want := []string{"valid 01 09 cpuHour 20000 EUR", "valid 01 09 subscription 40000000", "valid 01 10 subscription 0 ~"}
			if diff := cmp.Diff(want, valid); diff != "" {
				t.Errorf("%s\ncharges of the valid Subscription: -want, +got:\n%s", tc.reason, diff)
			}
			if len(s.get("valid").Status.Costs) != 3 {
				t.Errorf("%s\ncosts of the valid Subscription = %v, want three buckets", tc.reason, s.get("valid").Status.Costs)
			}
		})
	}
}
