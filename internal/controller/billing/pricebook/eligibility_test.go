package pricebook

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestNamespaces restricts the election to one namespace. An active PriceBook in
// another namespace is demoted and reports why.
func TestNamespaces(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	r := env.manualReconciler(t)
	outside := env.createBook(t, env.nsB, "outside", annotate("true"))
	apitest.Converge(t, r, outside, env.writes, env.hasStatus(outside, winner))

	env.namespaces = []string{env.nsA}
	env.advanceClock(time.Minute)
	limited := newReconciler(env.mgr, options(env.clock), env.settings(), func(context.Context, *v1alpha1.PriceBook) {})
	noWinner := statusSummary{
		ActiveReason:  "Demoted",
		ActiveMessage: "no PriceBook is the active one: PriceBooks in this namespace are excluded from the election" + messageOwnNamespace,
		Ready:         "True", ReadyReason: "ValidationSucceeded", Synced: "True",
	}
	apitest.Converge(t, limited, outside, env.writes, env.hasStatus(outside, noWinner))

	inside := env.createBook(t, env.nsA, "inside", nil)
	apitest.Converge(t, limited, inside, env.writes, env.hasStatus(inside, winner))
	apitest.Converge(t, limited, outside, env.writes, env.hasStatus(outside, env.lost(outside, inside, "PriceBooks in this namespace are excluded from the election")))
	if got := env.configMap(t).Data[documentKey]; got == "" || inside.Status.ActivePricing["description"] != "Pricebook from: inside" {
		t.Errorf("want the document of the eligible PriceBook, got %s", got)
	}
	apitest.AssertNoWrites(t, limited, outside, env.writes)
	apitest.AssertNoWrites(t, limited, inside, env.writes)
}

// TestSeveralAnnotated expects a warning on an annotated PriceBook that loses. No
// switch happens, so there would be no other event.
func TestSeveralAnnotated(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	env.startController(t)
	// The new PriceBook is in nsA, so it also wins if the timestamps are equal.
	old := env.createBook(t, env.nsB, "old", nil)
	env.await(t, old, winner)
	fresh := env.createBook(t, env.nsA, "new", annotate("true"))
	env.await(t, fresh, winner)

	env.edit(t, old, annotate("true"))
	env.await(t, old, env.lost(old, fresh, annotatedLossReason(old, fresh)))
	env.waitForEvent(t, old, "SeveralAnnotated")
	env.await(t, fresh, winner)
}

// TestPausedAndDryRun checks that OpenCost is unaffected by a dry-run edit and by
// an edit of a paused PriceBook.
func TestPausedAndDryRun(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	r := env.manualReconciler(t)
	book := env.createBook(t, env.nsA, "tariff-a", nil)
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))
	before, rollout := env.configMap(t), env.podAnnotations(t)
	env.advanceClock(time.Minute)
	untouched := func() {
		t.Helper()
		if after := env.configMap(t); after.ResourceVersion != before.ResourceVersion {
			t.Errorf("the document was written: %v", after)
		}
		if diff := cmp.Diff(rollout, env.podAnnotations(t)); diff != "" {
			t.Errorf("OpenCost was restarted: -want, +got:\n%s", diff)
		}
	}

	tried := book.DeepCopy()
	tried.Spec.Rates.CPUHour = "9"
	if err := env.c.Update(t.Context(), tried, client.DryRunAll); err != nil {
		t.Fatal(err)
	}
	apitest.AssertNoWrites(t, r, book, env.writes)
	untouched()

	env.edit(t, book, func(p *v1alpha1.PriceBook) {
		p.Annotations = map[string]string{"crossplane.io/paused": "true"}
		p.Spec.Rates.CPUHour = "1.80"
	})
	apitest.Converge(t, r, book, env.writes, func(ctx context.Context) error {
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(book), book); err != nil {
			return err
		}
		if c := meta.FindStatusCondition(book.Status.Conditions, v1alpha1.TypeSynced); c == nil || c.Reason != "ReconcilePaused" {
			return fmt.Errorf("it is not paused yet: %+v", c)
		}
		return nil
	})
	untouched()
	if !book.Status.Active || book.Status.ActivePricing["CPU"] != "0.025" {
		t.Errorf("status = %+v, want it unchanged while paused", book.Status)
	}

	env.edit(t, book, func(p *v1alpha1.PriceBook) { p.Annotations = nil })
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))
	if got := book.Status.ActivePricing["CPU"]; got != "1.80" {
		t.Errorf("CPU price after unpausing = %s, want 1.80", got)
	}
}

// TestLastGoodDocument activates PriceBooks that cannot be pushed. OpenCost must
// keep the previous document and not restart.
func TestLastGoodDocument(t *testing.T) {
	cases := map[string]struct {
		reason string
		change func(*v1alpha1.PriceBook)
		ready  string
		active string
	}{
		"Percent": {
			reason: "A percent PriceBook can win but is not pushed.",
			change: func(p *v1alpha1.PriceBook) { p.Spec.ValuationMode = v1alpha1.ValuationModePercent },
			ready:  "the rates are valid",
			active: "valuationMode percent is not rendered",
		},
		"PercentWithoutRates": {
			reason: "Only currency mode requires rates.",
			change: func(p *v1alpha1.PriceBook) {
				p.Spec.ValuationMode, p.Spec.Rates = v1alpha1.ValuationModePercent, nil
			},
			ready:  "the rates are valid",
			active: "valuationMode percent is not rendered",
		},
		"NoRates": {
			reason: "Missing rates are invalid, unlike empty ones.",
			change: func(p *v1alpha1.PriceBook) { p.Spec.Rates = nil },
			ready:  "rates must be set when valuationMode is currency",
			active: messageUnready,
		},
		"TooLarge": {
			reason: "An invalid winner stays active; there is no failover.",
			change: func(p *v1alpha1.PriceBook) { p.Spec.Rates.SpotCPUHour = "10000000000000" },
			ready:  `rate "spotCPUHour" ("10000000000000"): larger than 9223372036854.775807`,
			active: messageUnready,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env := newTestEnv(t)
			env.createDeployment(t)
			r := env.manualReconciler(t)
			good := env.createBook(t, env.nsA, "tariff-a", nil)
			apitest.Converge(t, r, good, env.writes, env.hasStatus(good, winner))
			before, rollout := env.configMap(t), env.podAnnotations(t)
			env.advanceClock(time.Minute)

			bad := env.createBook(t, env.nsB, "bad", func(p *v1alpha1.PriceBook) {
				annotate("true")(p)
				tc.change(p)
			})
			apitest.Converge(t, r, bad, env.writes, func(ctx context.Context) error {
				if err := env.c.Get(ctx, client.ObjectKeyFromObject(bad), bad); err != nil {
					return err
				}
				got := []string{message(bad, v1alpha1.TypeReady), message(bad, v1alpha1.TypeActive)}
				if diff := cmp.Diff([]string{tc.ready, tc.active}, got); diff != "" {
					return fmt.Errorf("messages: -want, +got:\n%s", diff)
				}
				return nil
			})
			if !bad.Status.Active || len(bad.Status.ActivePricing) > 0 {
				t.Errorf("\n%s\nwant it to be active and to show no pricing, got %+v", tc.reason, bad.Status)
			}
			if after := env.configMap(t); after.ResourceVersion != before.ResourceVersion {
				t.Errorf("\n%s\nthe document was written: %v", tc.reason, after.Data)
			}
			if diff := cmp.Diff(rollout, env.podAnnotations(t)); diff != "" {
				t.Errorf("\n%s\nOpenCost was restarted: -want, +got:\n%s", tc.reason, diff)
			}
			apitest.AssertNoWrites(t, r, bad, env.writes)
		})
	}
}
