package faults

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
)

// crash simulates a controller that dies after write number at is applied but
// before the response arrives. No later request reaches the API server.
type crash struct {
	at int

	mu     sync.Mutex
	writes int
}

var errCrashed = errors.New("the controller has crashed")

func (cr *crash) wrap(next http.RoundTripper) http.RoundTripper {
	return transport(func(r *http.Request) (*http.Response, error) {
		if strings.Contains(r.URL.Path, "/events") {
			return next.RoundTrip(r) // Events do not affect the outcome.
		}
		alive, last := cr.step(r.Method != http.MethodGet)
		switch {
		case alive:
			return next.RoundTrip(r)
		case last:
			response, err := next.RoundTrip(r)
			if err != nil {
				return nil, err
			}
			return nil, errors.Join(errCrashed, response.Body.Close())
		}
		return nil, errCrashed
	})
}

// step reports whether the controller survives a request, and whether that request
// triggers the crash.
func (cr *crash) step(write bool) (alive, last bool) {
	cr.mu.Lock()
	defer cr.mu.Unlock()
	if cr.writes >= cr.at {
		return false, false
	}
	if !write {
		return true, false
	}
	cr.writes++
	return cr.writes < cr.at, cr.writes == cr.at
}

func (cr *crash) happened() bool {
	cr.mu.Lock()
	defer cr.mu.Unlock()
	return cr.writes >= cr.at
}

// TestConvergesAfterControllerCrash replaces the controller after each write in
// turn. Meanwhile a root and two child Subscriptions (a family) activate, and
// "node", which "part" requires, is deleted. The final state must equal that of a
// run without a crash, and no timestamp may change.
func TestConvergesAfterControllerCrash(t *testing.T) {
	want, _ := runWithCrash(t, &crash{at: 1 << 30})
	crashes := 0
	for at, crashed := 1, true; crashed; at++ {
		t.Run(fmt.Sprintf("AfterWrite%d", at), func(t *testing.T) {
			crashed = false // Ends the loop if this subtest aborts.
			var got map[string]string
			if got, crashed = runWithCrash(t, &crash{at: at}); crashed {
				crashes++
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("final state: -without a crash, +with a crash:\n%s", diff)
			}
		})
	}
	if crashes < 12 { // A finalizer and a status for six objects, at least.
		t.Errorf("only %d crashes were injected, want at least 12", crashes)
	}
}

// runWithCrash returns the family's final state and whether the first controller
// crashed.
func runWithCrash(t *testing.T, cr *crash) (state map[string]string, crashed bool) {
	t.Helper()
	c := apitest.Client(t)
	ns := apitest.Namespace(t, c)
	for _, o := range []client.Object{
		newOffering(ns, "suite"), newOffering(ns, "node"), newOffering(ns, "part", "node"),
		newSubscription(ns, "root", "", "suite"), newSubscription(ns, "node", "root", "node"), newSubscription(ns, "part", "root", "part"),
	} {
		if err := c.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	sc := scenario{Client: c, ns: ns, activated: map[string]metav1.Time{}, deactivated: map[string]metav1.Time{}}
	t.Run("First", func(t *testing.T) { startControllers(t, cr.wrap); sc.run(t, cr.happened) })
	crashed = cr.happened()
	t.Run("Second", func(t *testing.T) {
		startControllers(t, newFaultInjector(0).wrap)
		sc.run(t, func() bool { return false })
		invariants.Check(t, invariants.Config{API: c, QuietPolls: 10})
	})
	return familyState(t.Context(), t, c, ns, sc.activated), crashed
}

// scenario tracks a family's timestamps across controller restarts.
type scenario struct {
	client.Client

	ns                     string
	activated, deactivated map[string]metav1.Time
}

// run waits for activation, deletes the node and waits for its dependents to
// deactivate. It stops waiting once aborted returns true.
func (sc scenario) run(t *testing.T, aborted func() bool) {
	t.Helper()
	apitest.Eventually(t, "all Subscriptions to activate", func(ctx context.Context) error {
		return sc.check(ctx, t, aborted, func(s *v1alpha1.Subscription) bool { return s.Status.ActivatedAt != nil })
	})
	if aborted() && len(sc.activated) < 3 {
		return
	}
	if err := sc.Delete(t.Context(), newSubscription(sc.ns, "node", "", "node")); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "the node's dependents to deactivate", func(ctx context.Context) error {
		return sc.check(ctx, t, aborted, func(s *v1alpha1.Subscription) bool { return s.Name == "root" || isDeactivated(s) })
	})
}

// isDeactivated reports whether both the timestamp and the conditions show a
// deactivation.
func isDeactivated(s *v1alpha1.Subscription) bool {
	isFalse := func(condition string) bool { return meta.IsStatusConditionFalse(s.Status.Conditions, condition) }
	return s.Status.DeactivatedAt != nil && isFalse(v1alpha1.TypeActive) && (s.DeletionTimestamp == nil || isFalse(v1alpha1.TypeDeleting))
}

// check returns an error until done holds for every Subscription. It fails the
// test if a timestamp changes or crossplane-runtime leaves an annotation.
func (sc scenario) check(ctx context.Context, t *testing.T, aborted func() bool, done func(*v1alpha1.Subscription) bool) error {
	missing := ""
	err := forEach(ctx, sc.Client, sc.ns, func(s *v1alpha1.Subscription) error {
		assertUnchanged(t, s.Name+": activatedAt", sc.activated, s.Name, s.Status.ActivatedAt)
		assertUnchanged(t, s.Name+": deactivatedAt", sc.deactivated, s.Name, s.Status.DeactivatedAt)
		if len(s.Annotations) > 0 {
			t.Errorf("%s has annotations %v", s.Name, s.Annotations)
		}
		if !done(s) {
			missing = fmt.Sprintf("%s: %+v", s.Name, s.Status)
		}
		return nil
	})
	if err == nil && missing != "" && !aborted() {
		err = errors.New(missing)
	}
	return err
}

func assertUnchanged(t *testing.T, what string, seen map[string]metav1.Time, name string, now *metav1.Time) {
	t.Helper()
	before, known := seen[name]
	switch {
	case known && (now == nil || !now.Equal(&before)):
		t.Errorf("%s changed from %s to %v", what, before, now)
	case now != nil:
		seen[name] = *now
	}
}
