package pricebook

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestLateWrites lets a controller give the slot to one book and holds it back
// before each of its writes in turn, as a machine that is suspended does. In the
// meantime somebody annotates another book, and the controller that has taken
// over gives the slot to that one. Whatever the first one writes when it wakes
// up, at no moment are two books active, and the second one's word stands.
func TestLateWrites(t *testing.T) {
	for at := 1; ; at++ {
		reached := false
		t.Run(fmt.Sprintf("BeforeWrite%d", at), func(t *testing.T) { reached = lateWrite(t, at) })
		if t.Failed() {
			return
		}
		if !reached {
			// Promised, demoted, promoted, written, restarted, noted, reported.
			if at <= 7 {
				t.Errorf("a takeover has only %d writes; the test is too late for most of them", at-1)
			}
			return
		}
	}
}

func lateWrite(t *testing.T, at int) (reached bool) {
	env := newTestEnv(t)
	env.createDeployment(t)
	successor := env.manualReconciler(t)

	// The first controller's writes are counted, and the one before which it is
	// suspended waits.
	suspended, resume := make(chan struct{}), make(chan struct{})
	writes := 0
	mgr, _ := apitest.Manager(t)
	hooked := hookManager{Manager: mgr, before: func() error {
		if writes++; writes == at {
			close(suspended)
			<-resume
		}
		return nil
	}}
	apitest.Run(t, mgr)
	predecessor := newReconciler(hooked, options(env.clock), env.settings(), func(context.Context, *v1alpha1.PriceBook) {})

	x := env.createBook(t, env.nsA, "x", nil)
	apitest.Settle(t, successor, x, env.writes, env.hasStatus(x, winner))
	y := env.createBook(t, env.nsB, "y", annotate("true"))
	z := env.createBook(t, env.nsA, "z", nil) // The younger one or, within a second, the first by name.
	stop := env.watchSingleActive(t)
	env.advanceClock(time.Minute)

	done := make(chan error)
	go func() {
		var err error
		for range 50 { // Passes that find their cache behind the server come to nothing.
			if _, err = predecessor.Reconcile(context.Background(), requestFor(y)); err != nil || writes >= at || env.hasStatus(y, winner)(context.Background()) == nil {
				break
			}
		}
		done <- err
	}()
	select {
	case err := <-done:
		if err != nil {
			t.Fatal(err)
		}
		if err := env.hasStatus(y, winner)(t.Context()); err != nil {
			t.Fatalf("the takeover has not come to an end: %v", err)
		}
		return false
	case <-suspended:
	}

	// Nobody touches y, so its version alone gives a late promotion away to
	// nobody.
	env.edit(t, z, annotate("true"))
	env.advanceClock(time.Minute)
	apitest.Settle(t, successor, z, env.writes, env.hasStatus(z, winner))
	before, rollout := env.configMap(t), env.podAnnotations(t)

	close(resume)
	if err := <-done; err != nil {
		t.Errorf("the first controller failed: %v", err)
	}
	stop()
	if err := env.hasStatus(z, winner)(t.Context()); err != nil {
		t.Errorf("the late write undid what the successor has done: %v", err)
	}
	if after := env.configMap(t); after.Data[documentKey] != before.Data[documentKey] {
		t.Errorf("a late document came on top: %s", after.Data[documentKey])
	}
	if after := env.podAnnotations(t); after[restartedAtKey] != rollout[restartedAtKey] {
		t.Errorf("a late restart came on top, at %s", after[restartedAtKey])
	}
	apitest.Settle(t, successor, x, env.writes, env.hasStatus(x, env.lost(x, z, notAnnotated)))
	apitest.Settle(t, successor, y, env.writes, env.hasStatus(y, env.lost(y, z, annotatedLossReason(y, z))))

	return true
}

const restartedAtKey = "finops.stakater.com/restartedAt"

// TestStaleCache lets a controller work on the cluster of a while ago, as one does
// that was suspended and whose watch has not caught up. In it another book is the
// active one, or its rates are others. None of that reaches the cluster of now.
func TestStaleCache(t *testing.T) {
	cases := map[string]struct {
		reason string
		change func(t *testing.T, env *testEnv, x, z *v1alpha1.PriceBook)
	}{
		"SlotMoved": {
			reason: "The document of a book that has lost the slot must not come back.",
			change: func(t *testing.T, env *testEnv, _, z *v1alpha1.PriceBook) { env.edit(t, z, annotate("true")) },
		},
		"RateEdited": {
			reason: "Neither must an older rate of the same book.",
			change: func(t *testing.T, env *testEnv, x, _ *v1alpha1.PriceBook) {
				env.edit(t, x, func(p *v1alpha1.PriceBook) { p.Spec.Rates.CPUHour = "7" })
			},
		},
		"Deleted": {
			reason: "Nor one that is gone.",
			change: func(t *testing.T, env *testEnv, x, _ *v1alpha1.PriceBook) { env.remove(t, x) },
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env := newTestEnv(t)
			env.createDeployment(t)
			successor := env.manualReconciler(t)
			x := env.createBook(t, env.nsA, "x", nil)
			apitest.Settle(t, successor, x, env.writes, env.hasStatus(x, winner))
			z := env.createBook(t, env.nsB, "z", nil)
			apitest.Settle(t, successor, z, env.writes, env.hasStatus(z, env.lost(z, x, neverAnnotated)))
			snapshot := &v1alpha1.PriceBookList{}
			if err := env.c.List(t.Context(), snapshot); err != nil {
				t.Fatal(err)
			}

			env.advanceClock(time.Minute)
			tc.change(t, env, x, z)
			o, err := electFrom(t.Context(), env.c, nil)
			if err != nil {
				t.Fatal(err)
			}
			apitest.Settle(t, successor, o.winner, env.writes, env.hasStatus(o.winner, winner))
			before, rollout := env.configMap(t), env.podAnnotations(t)

			env.advanceClock(time.Minute)
			mgr, writes := apitest.Manager(t)
			apitest.Run(t, mgr)
			predecessor := newReconciler(frozenManager{Manager: mgr, books: snapshot.Items}, options(env.clock), env.settings(), func(context.Context, *v1alpha1.PriceBook) {})
			for range 3 {
				if _, err := predecessor.Reconcile(t.Context(), requestFor(x)); err != nil {
					t.Errorf("\n%s\nwhat is overtaken is no error: %v", tc.reason, err)
				}
			}
			if got := writes.Take(); len(got) > 0 {
				t.Errorf("\n%s\nit wrote %v", tc.reason, got)
			}
			if after := env.configMap(t); after.ResourceVersion != before.ResourceVersion {
				t.Errorf("\n%s\nthe document was written: %v", tc.reason, after.Data)
			}
			if diff := cmp.Diff(rollout, env.podAnnotations(t)); diff != "" {
				t.Errorf("\n%s\nOpenCost was restarted: -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
