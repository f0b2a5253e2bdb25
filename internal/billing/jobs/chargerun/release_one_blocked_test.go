package chargerun_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	finops "github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// Release removes the finalizer of one deleted Subscription. It must apply the same
// checks (gates) as a full run and defer to an existing collector. "sub" was active from
// 12:00 to 13:30.
func TestReleaseOneBlocked(t *testing.T) {
	type want struct {
		Gate    finops.Gate
		Message string // A substring of the blocker's reason or of the error.
		Err     bool
	}
	notFinal := want{Gate: finops.GateFinalized, Message: "Charges not finalized through deactivation hour, keeping finalizer"}
	cases := map[string]struct {
		reason string
		setup  func(*scenario, *chargerun.Settings)
		now    string
		name   string // Defaults to "sub".
		want   want
	}{
		"HourOpen": {
			reason: "The deactivation hour has not closed.",
			now:    "2026-04-01T13:59:59Z", want: notFinal,
		},
		"UsageProvisional": {
			reason: "The usage of the last hour is not final.",
			setup: func(s *scenario, _ *chargerun.Settings) {
				s.exec(`UPDATE provider_allocations SET is_finalized = false WHERE hour = '2026-04-01T13:00:00Z'`)
			},
			want: notFinal,
		},
		"MinPeriods": {
			reason: "Only two of three minimum periods have passed.",
			setup: func(s *scenario, _ *chargerun.Settings) {
				terms, minPeriods := fee(v1alpha1.TickAlignmentActivatedAt, "1h", 40000000), int32(3)
				terms.Pricing.SubscriptionFee.MinPeriods = &minPeriods
				s.createOffering("bound", terms)
				s.createSubscription("bound", "bound", "2026-04-01T12:00:00Z")
				s.deleteAndDeactivate("bound", "2026-04-01T13:30:00Z")
			},
			name: "bound",
			want: want{Gate: finops.GateMinPeriods, Message: "MinPeriods not yet satisfied, keeping finalizer"},
		},
		"NoTerms": {
			reason: "The Offering is unknown.",
			setup: func(s *scenario, _ *chargerun.Settings) {
				s.createSubscription("lost", "never-existed", "2026-04-01T12:00:00Z")
				s.deleteAndDeactivate("lost", "2026-04-01T13:30:00Z")
			},
			name: "lost",
			want: want{Gate: finops.GateError, Message: "cannot find offering"},
		},
		"Implausible": {
			reason: "A charge above the limit blocks the release and sets ChargesParked.",
			setup:  func(_ *scenario, settings *chargerun.Settings) { settings.MaxAmount = 1 },
			want:   want{Gate: finops.GateError, Message: "more than 1: implausible charge"},
		},
		"Collector": {
			reason: "An existing charge collector is responsible for the release.",
			setup: func(s *scenario, _ *chargerun.Settings) {
				s.createCostJob("charges", v1alpha1.CostJobTypeSubscriptionChargeCollection)
			},
			want: want{Err: true, Message: "a SubscriptionChargeCollection CostJob exists"},
		},
		"NotDeleted": {
			reason: "A Subscription that is not deleted is ignored.",
			name:   "active",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := newReleaseScenario(t)
			settings := s.settings
			if tc.setup != nil {
				tc.setup(s, &settings)
			}
			if tc.now == "" {
				tc.now = "2026-04-01T14:00:05Z"
			}
			if tc.name == "" {
				tc.name = "sub"
			}
			blocker, err := s.release(t.Context(), settings, s.get(tc.name), tc.now)
			got := want{Gate: blocker.Gate, Message: blocker.Reason, Err: err != nil}
			if err != nil {
				got.Message = err.Error()
			}
			if strings.Contains(got.Message, tc.want.Message) && tc.want.Message != "" {
				got.Message = tc.want.Message
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
			if s.gone(tc.name) {
				t.Errorf("%s\nSubscription was released", tc.reason)
			}
			if parked := meta.IsStatusConditionTrue(s.get(tc.name).Status.Conditions, v1alpha1.TypeChargesParked); parked != (name == "Implausible") {
				t.Errorf("%s\nunexpected ChargesParked = %t", tc.reason, parked)
			}
			if rows := filterByName("active", s.charges()); len(rows) > 0 {
				t.Errorf("%s\ncharges of the active Subscription = %v, want none", tc.reason, rows)
			}
		})
	}
}

// TestReleaseOneChanged edits a Subscription just before its finalizer is removed.
// Release must keep the finalizer and return the reason.
func TestReleaseOneChanged(t *testing.T) {
	s := newReleaseScenario(t)
	changed := false
	s.requests.onRead = func(r *http.Request) error {
		if changed || !strings.HasSuffix(r.URL.Path, "/subscriptions/sub") || len(filterByName("sub", s.charges())) == 0 {
			return nil
		}
		changed = true
		sub := s.get("sub")
		sub.Spec.UsageSources = []v1alpha1.UsageSource{{Namespace: "other"}}
		return s.api.Update(s.Context(), sub)
	}
	blocker, err := s.release(t.Context(), s.settings, s.get("sub"), "2026-04-01T14:00:05Z")
	if !changed {
		t.Fatal("Release() did not reread the Subscription")
	}
	want := finops.Blocker{Gate: finops.GateError, Reason: "The Subscription has changed since the run began, keeping finalizer"}
	if diff := cmp.Diff(want, blocker); diff != "" || err != nil {
		t.Errorf("Release(): -want, +got:\n%s%v", diff, err)
	}
	if s.gone("sub") {
		t.Error("Subscription was released although its usage sources changed")
	}
}
