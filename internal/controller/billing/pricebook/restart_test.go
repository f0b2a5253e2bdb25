package pricebook

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// realClock is for tests of the restart rate limit in real time.
var realClock = clock.RealClock{}

// TestCoalescesRestarts edits a rate in a burst. OpenCost must restart at most
// once a second and end up with the last rate.
func TestCoalescesRestarts(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	if err := Setup(env.mgr, options(realClock), env.settings()); err != nil {
		t.Fatal(err)
	}
	apitest.Run(t, env.mgr)
	book := env.createBook(t, env.nsA, "tariff-a", nil)
	env.await(t, book, winner)
	env.waitForRestartAllowed(t) // Let the first edit restart immediately.
	before := env.podAnnotations(t)[restartedAtKey]

	w, err := env.c.Watch(t.Context(), &appsv1.DeploymentList{}, client.InNamespace(env.opencost.Namespace), apitest.FromWatchCache())
	if err != nil {
		t.Fatal(err)
	}
	defer w.Stop()
	restarts := make(chan string, 1000)
	go func() {
		defer close(restarts)
		last := before
		for e := range w.ResultChan() {
			if d, ok := e.Object.(*appsv1.Deployment); ok && d.Spec.Template.Annotations[restartedAtKey] != last {
				last = d.Spec.Template.Annotations[restartedAtKey]
				restarts <- last
			}
		}
	}()

	env.writes.Take()
	for n := range 30 {
		env.edit(t, book, func(p *v1alpha1.PriceBook) { p.Spec.Rates.CPUHour = fmt.Sprintf("0.%03d", n+1) })
	}
	last := book.Spec.Rates.CPUHour
	env.await(t, book, winner)
	if got := book.Status.ActivePricing["CPU"]; got != last {
		t.Errorf("want OpenCost to run on the last rate, %s, got %s", last, got)
	}
	if !strings.Contains(env.configMap(t).Data[documentKey], `"CPU": "`+last+`"`) {
		t.Errorf("want the document to contain %s, got %s", last, env.configMap(t).Data[documentKey])
	}
	written := 0
	for _, line := range env.writes.Take() {
		if strings.HasSuffix(line, "/deployments/"+env.opencost.Deployment) {
			written++
		}
	}

	// Two restarts within a second would write the same annotation value.
	var seen []string
	end := env.podAnnotations(t)[restartedAtKey]
	if end == before {
		t.Fatal("want a restart")
	}
	for at := range restarts {
		if seen = append(seen, at); at == end {
			break
		}
	}
	if len(seen) != written {
		t.Errorf("want one restart in a second at most: %d writes, at %v", written, seen)
	}
}

// waitForRestartAllowed waits until the rate limit allows another restart.
func (env *testEnv) waitForRestartAllowed(t *testing.T) {
	t.Helper()
	at, err := time.Parse(time.RFC3339, env.podAnnotations(t)[restartedAtKey])
	if err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "time for another restart", func(context.Context) error {
		if left := at.Add(2 * time.Second).Sub(realClock.Now()); left > 0 {
			return fmt.Errorf("%s to go", left)
		}
		return nil
	})
}

// TestMinInterval checks that the document is written immediately while the
// restart is delayed. Until then the status shows the pending restart and the
// previous prices.
func TestMinInterval(t *testing.T) {
	env := newTestEnv(t)
	env.opencost.MinInterval = 5 * time.Minute
	env.createDeployment(t)
	r := env.manualReconciler(t)
	book := env.createBook(t, env.nsA, "tariff-a", nil)
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))
	first := env.podAnnotations(t)

	env.advanceClock(5 * time.Minute) // Too early: the rate limit adds a second for truncation.
	env.edit(t, book, func(p *v1alpha1.PriceBook) { p.Spec.Rates.CPUHour = "1.80" })
	waiting := winner
	waiting.ActiveMessage = messageRestartDue
	apitest.Converge(t, r, book, env.writes, env.hasStatus(book, waiting))
	if !strings.Contains(env.configMap(t).Data[documentKey], `"CPU": "1.80"`) {
		t.Error("want the document to be written at once")
	}
	if diff := cmp.Diff(first, env.podAnnotations(t)); diff != "" {
		t.Errorf("want no restart yet: -want, +got:\n%s", diff)
	}
	if got := book.Status.ActivePricing["CPU"]; got != "0.025" {
		t.Errorf("activePricing CPU = %s, want the previous price", got)
	}
	result, err := r.Reconcile(t.Context(), requestFor(book))
	if err != nil {
		t.Fatal(err)
	}
	if want := time.Second - time.Duration(now.Nanosecond()); result.RequeueAfter != want {
		t.Errorf("RequeueAfter: want %s, got %s", want, result.RequeueAfter)
	}

	// The pending restart survives a controller restart.
	env.advanceClock(time.Second)
	replacement := newReconciler(env.mgr, options(env.clock), env.settings(), func(context.Context, *v1alpha1.PriceBook) {})
	apitest.Converge(t, replacement, book, env.writes, env.hasStatus(book, winner))
	if got := book.Status.ActivePricing["CPU"]; got != "1.80" {
		t.Errorf("want the new price after the restart, got %s", got)
	}
	if got := env.podAnnotations(t)[restartedAtKey]; got == first[restartedAtKey] {
		t.Error("want a restart")
	}
	apitest.AssertNoWrites(t, replacement, book, env.writes)
}

// TestResumesInterruptedPush stops a controller before each of its writes in
// turn. The next controller must finish writing the document and restart
// OpenCost.
func TestResumesInterruptedPush(t *testing.T) {
	for at := 1; ; at++ {
		writes := 0
		t.Run(fmt.Sprintf("BeforeWrite%d", at), func(t *testing.T) {
			env := newTestEnv(t)
			env.createDeployment(t)
			mgr, _ := apitest.Manager(t)
			hooked := hookManager{Manager: mgr, before: func() error {
				if writes++; writes >= at {
					return errors.New("cut off")
				}
				return nil
			}}
			apitest.Run(t, mgr)
			interrupted := newReconciler(hooked, options(env.clock), env.settings(), func(context.Context, *v1alpha1.PriceBook) {})
			r := env.manualReconciler(t)
			book := env.createBook(t, env.nsA, "tariff-a", nil)
			apitest.Eventually(t, "the first controller to stop", func(ctx context.Context) error {
				_, err := interrupted.Reconcile(ctx, requestFor(book))
				if writes < at && env.hasStatus(book, winner)(ctx) != nil {
					return fmt.Errorf("%d writes, %w", writes, err)
				}
				return nil
			})

			env.advanceClock(time.Minute) // A restart is repeated if its annotation was not cleared.
			apitest.Converge(t, r, book, env.writes, env.hasStatus(book, winner))
			if got := env.configMap(t).Data[documentKey]; got != document {
				t.Errorf("document: want %s, got %s", document, got)
			}
			if env.podAnnotations(t)[restartedAtKey] == "" {
				t.Error("OpenCost was not restarted")
			}
			if a := env.configMap(t).Annotations; len(a) > 0 {
				t.Errorf("want no restart to be pending, got %v", a)
			}
			apitest.AssertNoWrites(t, r, book, env.writes)
		})
		if t.Failed() {
			return
		}
		if writes < at {
			if at <= 6 {
				t.Errorf("the first push made %d writes, want at least 6", writes)
			}
			return
		}
	}
}

// TestConflicts fails three of every four writes with a conflict. The controller
// must converge without reporting an error.
func TestConflicts(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	mgr, writes := apitest.Manager(t)
	attempts := 0
	hooked := hookManager{Manager: mgr, before: func() error {
		if attempts++; attempts%4 != 0 {
			return kerrors.NewConflict(schema.GroupResource{Resource: "things"}, "thing", errors.New("newer"))
		}
		return nil
	}}
	apitest.Run(t, mgr)
	r := newReconciler(hooked, options(env.clock), env.settings(), func(context.Context, *v1alpha1.PriceBook) {})
	book := env.createBook(t, env.nsA, "tariff-a", nil)
	apitest.Converge(t, r, book, writes, func(ctx context.Context) error {
		env.advanceClock(time.Second)
		if err := env.c.Get(ctx, client.ObjectKeyFromObject(book), book); err != nil {
			return err
		}
		if got := summarize(book); got.Synced == "False" {
			t.Fatalf("a conflict was reported in Synced: %s", message(book, v1alpha1.TypeSynced))
		}
		return env.hasStatus(book, winner)(ctx)
	})
}
