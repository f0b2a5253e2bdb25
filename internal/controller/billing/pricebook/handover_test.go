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

// TestLateWrites suspends a controller while it switches the active PriceBook from
// x to y, before each of its writes in turn. A second controller then activates z.
// After the first resumes, z must stay the only active PriceBook, and the pricing
// document in OpenCost's ConfigMap must keep the prices of z.
func TestLateWrites(t *testing.T) {
	for at := 1; ; at++ {
		reached := false
		t.Run(fmt.Sprintf("BeforeWrite%d", at), func(t *testing.T) { reached = lateWrite(t, at) })
		if t.Failed() {
			return
		}
		if !reached {
			// The seven writes: mark y as pending, demote x, promote y, write the
			// document, restart OpenCost, clear restart-pending, update the status.
			if at <= 7 {
				t.Errorf("a switch made %d writes, want at least 7", at-1)
			}
			return
		}
	}
}

// lateWrite suspends the first controller before write number at. It returns false
// if the switch needs fewer writes.
func lateWrite(t *testing.T, at int) (reached bool) {
	env := newTestEnv(t)
	env.createDeployment(t)
	successor := env.manualReconciler(t)

	// Block the first controller just before the chosen write.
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
	apitest.Converge(t, successor, x, env.writes, env.hasStatus(x, winner))
	y := env.createBook(t, env.nsB, "y", annotate("true"))
	z := env.createBook(t, env.nsA, "z", nil) // Beats y by age or, on a tie, by namespace.
	stop := env.watchSingleActive(t)
	env.advanceClock(time.Minute)

	done := make(chan error)
	go func() {
		var err error
		for range 50 { // A reconcile with a stale cache makes no progress.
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
			t.Fatalf("the switch did not complete: %v", err)
		}
		return false
	case <-suspended:
	}

	// Leave y unedited, so that only its demotion by the successor can make the delayed
	// promotion conflict.
	env.edit(t, z, annotate("true"))
	env.advanceClock(time.Minute)
	apitest.Converge(t, successor, z, env.writes, env.hasStatus(z, winner))
	before, rollout := env.configMap(t), env.podAnnotations(t)

	close(resume)
	if err := <-done; err != nil {
		t.Errorf("the first controller failed: %v", err)
	}
	stop()
	if err := env.hasStatus(z, winner)(t.Context()); err != nil {
		t.Errorf("a delayed write reverted the successor's result: %v", err)
	}
	if after := env.configMap(t); after.Data[documentKey] != before.Data[documentKey] {
		t.Errorf("a delayed write replaced the document: %s", after.Data[documentKey])
	}
	if after := env.podAnnotations(t); after[restartedAtKey] != rollout[restartedAtKey] {
		t.Errorf("a delayed write restarted OpenCost at %s", after[restartedAtKey])
	}
	apitest.Converge(t, successor, x, env.writes, env.hasStatus(x, env.lost(x, z, notAnnotated)))
	apitest.Converge(t, successor, y, env.writes, env.hasStatus(y, env.lost(y, z, annotatedLossReason(y, z))))

	return true
}

const restartedAtKey = "finops.stakater.com/restartedAt"

// TestStaleCache checks that a controller with an outdated cache, as after a
// suspension, writes nothing.
func TestStaleCache(t *testing.T) {
	cases := map[string]struct {
		reason string
		change func(t *testing.T, env *testEnv, x, z *v1alpha1.PriceBook)
	}{
		"Demoted": {
			reason: "The document of a demoted PriceBook must not be restored.",
			change: func(t *testing.T, env *testEnv, _, z *v1alpha1.PriceBook) { env.edit(t, z, annotate("true")) },
		},
		"RateEdited": {
			reason: "An outdated rate must not be restored.",
			change: func(t *testing.T, env *testEnv, x, _ *v1alpha1.PriceBook) {
				env.edit(t, x, func(p *v1alpha1.PriceBook) { p.Spec.Rates.CPUHour = "7" })
			},
		},
		"Deleted": {
			reason: "The document of a deleted PriceBook must not be restored.",
			change: func(t *testing.T, env *testEnv, x, _ *v1alpha1.PriceBook) { env.remove(t, x) },
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			env := newTestEnv(t)
			env.createDeployment(t)
			successor := env.manualReconciler(t)
			x := env.createBook(t, env.nsA, "x", nil)
			apitest.Converge(t, successor, x, env.writes, env.hasStatus(x, winner))
			z := env.createBook(t, env.nsB, "z", nil)
			apitest.Converge(t, successor, z, env.writes, env.hasStatus(z, env.lost(z, x, neverAnnotated)))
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
			apitest.Converge(t, successor, o.winner, env.writes, env.hasStatus(o.winner, winner))
			before, rollout := env.configMap(t), env.podAnnotations(t)

			env.advanceClock(time.Minute)
			mgr, writes := apitest.Manager(t)
			apitest.Run(t, mgr)
			predecessor := newReconciler(frozenManager{Manager: mgr, books: snapshot.Items}, options(env.clock), env.settings(), func(context.Context, *v1alpha1.PriceBook) {})
			for range 3 {
				if _, err := predecessor.Reconcile(t.Context(), requestFor(x)); err != nil {
					t.Errorf("\n%s\nReconcile() = %v, want no error", tc.reason, err)
				}
			}
			if got := writes.Take(); len(got) > 0 {
				t.Errorf("\n%s\nwrites = %v, want none", tc.reason, got)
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
