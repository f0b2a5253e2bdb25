package pricebook

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// TestElectionSequence annotates and deletes PriceBooks under a running
// controller. Two must never be active at once.
func TestElectionSequence(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	stop := env.watchSingleActive(t)
	env.startController(t)

	old := env.createBook(t, env.nsA, "old", nil)
	env.await(t, old, winner)
	env.waitForNextSecond(t, old)
	fresh := env.createBook(t, env.nsB, "new", nil)
	env.await(t, fresh, env.lost(fresh, old, neverAnnotated))
	env.await(t, old, winner)

	steps := []struct {
		what   string
		do     func()
		winner *v1alpha1.PriceBook
		loser  *v1alpha1.PriceBook
		why    string
	}{
		{"a/old annotated", func() { env.edit(t, old, annotate("true")) }, old, fresh, notAnnotated},
		{"b/new annotated as well", func() { env.edit(t, fresh, annotate("true")) }, fresh, old, younger},
		{"the annotation removed from b/new", func() { env.edit(t, fresh, annotate("")) }, old, fresh, notAnnotated},
		{"removed from a/old as well", func() { env.edit(t, old, annotate("")) }, old, fresh, neverAnnotated},
	}
	for _, s := range steps {
		t.Log(s.what)
		s.do()
		env.await(t, s.winner, winner)
		env.await(t, s.loser, env.lost(s.loser, s.winner, s.why))
	}

	env.edit(t, fresh, annotate("True"))
	ignored := env.lost(fresh, old, neverAnnotated)
	ignored.ActiveMessage += `; annotation finops.stakater.com/active: "True" is ignored: the value must be exactly "true"`
	env.await(t, fresh, ignored)
	env.await(t, old, winner)

	if err := env.c.Delete(t.Context(), old); err != nil {
		t.Fatal(err)
	}
	env.await(t, fresh, winner)
	env.waitForEvent(t, fresh, "Activated")
	env.waitForEvent(t, fresh, "Demoted")
	env.waitForEvent(t, fresh, "SeveralAnnotated")
	stop()
}

// watchSingleActive fails the test if two PriceBooks are ever active at once. The
// returned function stops the watch and fails if it saw fewer than two
// transitions.
func (env *testEnv) watchSingleActive(t *testing.T) (stop func()) {
	t.Helper()
	w, err := env.c.Watch(t.Context(), &v1alpha1.PriceBookList{}, apitest.FromWatchCache())
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan int)
	go func() {
		defer close(done)
		seen, active := 0, map[string]bool{}
		for e := range w.ResultChan() {
			book, ok := e.Object.(*v1alpha1.PriceBook)
			if !ok {
				continue
			}
			name := book.Namespace + "/" + book.Name
			was := active[name]
			delete(active, name)
			if e.Type != watch.Deleted && book.Status.Active {
				active[name] = true
			}
			if was != active[name] {
				seen++
			}
			if len(active) > 1 {
				t.Errorf("two books are active at once: %v", active)
			}
		}
		done <- seen
	}()

	return func() {
		t.Helper()
		w.Stop()
		if seen := <-done; seen < 2 {
			t.Errorf("observed %d transitions of status.active, want at least 2", seen)
		}
	}
}

// TestHandover switches the active PriceBook one reconcile at a time.
func TestHandover(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	r := env.manualReconciler(t)
	old := env.createBook(t, env.nsA, "old", nil)
	apitest.Converge(t, r, old, env.writes, env.hasStatus(old, winner))
	fresh := env.createBook(t, env.nsB, "new", annotate("true"))

	// The loser's reconcile performs the switch and enqueues the winner.
	apitest.Converge(t, r, old, env.writes, env.hasStatus(old, env.lost(old, fresh, notAnnotated)))
	if err := env.c.Get(t.Context(), client.ObjectKeyFromObject(fresh), fresh); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(statusSummary{Active: true, ActiveReason: "Activated", ActiveMessage: messageActive}, summarize(fresh)); diff != "" {
		t.Errorf("the winner before its own reconcile: -want, +got:\n%s", diff)
	}
	select {
	case name := <-env.enqueued:
		if name != "new" {
			t.Errorf("enqueued %q, want the winner", name)
		}
	default:
		t.Error("the winner was not enqueued")
	}
	env.advanceClock(time.Minute)
	apitest.Converge(t, r, fresh, env.writes, env.hasStatus(fresh, winner))

	for _, book := range []*v1alpha1.PriceBook{old, fresh} {
		apitest.AssertNoWrites(t, r, book, env.writes)
	}
}

// TestRepairsActiveStatus edits status.active so that two PriceBooks are active,
// and then none.
func TestRepairsActiveStatus(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	env.startController(t)
	old := env.createBook(t, env.nsA, "old", annotate("true"))
	env.await(t, old, winner)
	other := env.createBook(t, env.nsB, "other", nil)
	env.await(t, other, env.lost(other, old, notAnnotated))

	force := func(book *v1alpha1.PriceBook, active bool) {
		apitest.Eventually(t, "a status update", func(ctx context.Context) error {
			if err := env.c.Get(ctx, client.ObjectKeyFromObject(book), book); err != nil {
				return err
			}
			book.Status.Active = active
			return env.c.Status().Update(ctx, book)
		})
	}
	force(other, true)
	env.await(t, other, env.lost(other, old, notAnnotated))
	force(old, false)
	env.await(t, old, winner)
}

// TestDeletingIncumbent checks that a terminating PriceBook is demoted while a
// foreign finalizer keeps it.
func TestDeletingIncumbent(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	env.startController(t)
	terminating := env.createBook(t, env.nsA, "held", func(p *v1alpha1.PriceBook) { p.Finalizers = []string{"example.org/hold"} })
	env.await(t, terminating, winner)
	successor := env.createBook(t, env.nsB, "successor", nil)
	env.await(t, successor, env.lost(successor, terminating, neverAnnotated))

	if err := env.c.Delete(t.Context(), terminating); err != nil {
		t.Fatal(err)
	}
	env.await(t, successor, winner)
	if err := env.c.Get(t.Context(), client.ObjectKeyFromObject(terminating), terminating); err != nil {
		t.Fatal(err)
	}
	if terminating.Status.Active {
		t.Error("the terminating PriceBook is still active")
	}
}

// TestDeletingLastPriceBook checks that a terminating PriceBook is demoted even
// without a successor.
func TestDeletingLastPriceBook(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	env.startController(t)
	terminating := env.createBook(t, env.nsA, "held", func(p *v1alpha1.PriceBook) { p.Finalizers = []string{"example.org/hold"} })
	env.await(t, terminating, winner)
	env.remove(t, terminating)
	apitest.Eventually(t, "the demotion", func(ctx context.Context) error {
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(terminating), terminating); err != nil {
			return err
		}
		if got := message(terminating, v1alpha1.TypeActive); terminating.Status.Active || terminating.Status.ActivePricing != nil ||
			got != "no PriceBook is the active one: this one is being deleted"+messageOwnNamespace {
			return fmt.Errorf("active %t: %s", terminating.Status.Active, got)
		}
		return nil
	})
}

// TestPausedIncumbent checks that pausing a PriceBook does not protect it from
// demotion, because the election is cluster-wide.
func TestPausedIncumbent(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	env.startController(t)
	paused := env.createBook(t, env.nsA, "paused", nil)
	env.await(t, paused, winner)
	env.edit(t, paused, func(p *v1alpha1.PriceBook) { p.Annotations = map[string]string{"crossplane.io/paused": "true"} })

	successor := env.createBook(t, env.nsB, "successor", annotate("true"))
	env.await(t, successor, winner)
	apitest.Eventually(t, "the demotion", func(ctx context.Context) error {
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(paused), paused); err != nil {
			return err
		}
		if paused.Status.Active {
			return fmt.Errorf("still active")
		}
		return nil
	})
}

// TestManyBooks creates and deletes PriceBooks in quick succession. Only the
// newest annotated one must end up active.
func TestManyBooks(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	stop := env.watchSingleActive(t)
	env.startController(t)

	elected := func() {
		apitest.Eventually(t, "one active book, as elected", func(ctx context.Context) error {
			o, err := electFrom(ctx, env.c, nil)
			switch {
			case err != nil:
				return err
			case !o.upToDate():
				return fmt.Errorf("%d to demote, promote %t", len(o.demote), o.promote)
			}
			return env.hasStatus(o.winner, winner)(ctx)
		})
	}

	var last *v1alpha1.PriceBook
	for i := range 12 {
		value := "true"
		if i%3 == 0 {
			value = "1"
		}
		// The name breaks timestamp ties, so each annotated PriceBook wins.
		book := env.createBook(t, env.nsA, fmt.Sprintf("book-%02d", 99-i), annotate(value))
		if i%4 == 1 && last != nil {
			if err := env.c.Delete(t.Context(), last); err != nil {
				t.Fatal(err)
			}
		}
		if i%2 == 0 {
			elected() // Odd iterations overlap with a switch in progress.
		}
		last = book
	}
	elected()
	stop()
}
