package reconciler

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

func TestMain(m *testing.M) { os.Exit(apitest.Main(m)) }

const (
	laggingObjects = 40 // Each has its own worker.
	writeLimit     = 16
)

// A controller whose watch delivers nothing sends each write once, at most 16 at a time.
func TestControllerOutrunsWatch(t *testing.T) {
	c := apitest.Client(t)
	namespace := apitest.Namespace(t, c)
	l := &laggingController{counts: map[string]int{}}
	l.writes.shut()
	for i := range laggingObjects {
		s := &v1alpha1.Subscription{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprint("s-", i)}}
		s.Spec.OfferingRef = v1alpha1.ObjectReference{Namespace: namespace, Name: "web"}
		if err := c.Create(t.Context(), s); err != nil {
			t.Fatal(err)
		}
	}
	l.start(t)

	l.await(t, "reconcile", 1)
	l.watch.shut()
	l.releaseWrites(t, "adding finalizers")
	l.await(t, "reconciled", 2) // The second reconcile reads the outdated cache.
	want := map[string]int{"PATCH 200": laggingObjects, "PUT 200": laggingObjects}
	l.wantResponses(t, "while the watch is held", want)

	l.watch.open()
	l.await(t, "observe", 3) // By the third, the second has ended.
	l.wantResponses(t, "after the cache has caught up", want)

	l.writes.shut()
	if err := c.DeleteAllOf(t.Context(), &v1alpha1.Subscription{}, client.InNamespace(namespace)); err != nil {
		t.Fatal(err)
	}
	l.await(t, "observe deletion", 1)
	l.releaseWrites(t, "removing finalizers")
	apitest.Eventually(t, "the deletions", func(ctx context.Context) error {
		var left v1alpha1.SubscriptionList
		if err := c.List(ctx, &left, client.InNamespace(namespace)); err != nil || len(left.Items) == 0 {
			return err
		}
		return fmt.Errorf("%d Subscriptions are left", len(left.Items))
	})
}

// A laggingController marks Subscriptions as ready. The test can hold its watch
// events and its writes.
type laggingController struct {
	watch, writes gate

	mu             sync.Mutex
	counts         map[string]int // By step and object name.
	responses      map[string]int // To writes, by method and status code.
	inFlight, peak int
}

func (l *laggingController) start(t *testing.T) {
	t.Helper()
	l.responses = map[string]int{}
	cfg := apitest.Config(t)
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return laggingTransport{l, next} })
	mgr, _ := apitest.ManagerOn(t, cfg)
	o := Options{Logger: logging.NewNopLogger(), Poll: 200 * time.Millisecond, MaxConcurrentReconciles: laggingObjects, Limiter: ratelimiter.NewGlobal(10000)}
	kind := Kind{Name: "lagging", GVK: v1alpha1.SubscriptionGroupVersionKind, Finalizer: "example.org/test"}
	r := NewReconciler[*v1alpha1.Subscription](mgr, o, kind, NewStatusWriter(mgr.GetClient()), l)
	err := ctrl.NewControllerManagedBy(mgr).For(&v1alpha1.Subscription{}).WithOptions(o.ForControllerRuntime()).
		Complete(reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
			l.count("reconcile", request.Name)
			defer l.count("reconciled", request.Name)
			return r.Reconcile(ctx, request)
		}))
	if err != nil {
		t.Fatal(err)
	}
	apitest.Run(t, mgr)
	t.Cleanup(l.watch.open)
	t.Cleanup(l.writes.open)
}

func (l *laggingController) Connect(context.Context, *v1alpha1.Subscription) (managed.TypedExternalClient[*v1alpha1.Subscription], error) {
	return managed.TypedExternalClientFns[*v1alpha1.Subscription]{
		ObserveFn: func(_ context.Context, s *v1alpha1.Subscription) (managed.ExternalObservation, error) {
			if meta.WasDeleted(s) {
				l.count("observe deletion", s.Name)
				return managed.ExternalObservation{}, nil
			}
			l.count("observe", s.Name)
			s.Status.Ready = metav1.ConditionTrue
			return managed.ExternalObservation{ResourceExists: true, ResourceUpToDate: true}, nil
		},
		DisconnectFn: func(context.Context) error { return nil },
	}, nil
}

func (l *laggingController) count(step, name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.counts[step+name]++
}

// await waits until every object has passed a step n times.
func (l *laggingController) await(t *testing.T, step string, n int) {
	t.Helper()
	apitest.Eventually(t, step, func(context.Context) error {
		l.mu.Lock()
		defer l.mu.Unlock()
		for i := range laggingObjects {
			if got := l.counts[fmt.Sprint(step, "s-", i)]; got < n {
				return fmt.Errorf("s-%d has passed it %d times, want %d", i, got, n)
			}
		}
		return nil
	})
}

// releaseWrites lets the held writes through, and checks how many were sent at once.
func (l *laggingController) releaseWrites(t *testing.T, when string) {
	t.Helper()
	var peak, responses int
	read := func() (inFlight int) {
		l.mu.Lock()
		defer l.mu.Unlock()
		peak, responses = l.peak, l.responses["PATCH 200"]
		return l.inFlight
	}
	apitest.Eventually(t, "held writes", func(context.Context) error {
		if n := read(); n < writeLimit {
			return fmt.Errorf("%d are in flight", n)
		}
		return nil
	})
	want := responses + laggingObjects
	l.writes.open()
	apitest.Eventually(t, "the finalizer patches", func(context.Context) error {
		if read(); responses < want {
			return fmt.Errorf("%d of %d have succeeded", responses, want)
		}
		return nil
	})
	if peak != writeLimit {
		t.Fatalf("%s: %d writes were in flight, want %d", when, peak, writeLimit)
	}
}

func (l *laggingController) wantResponses(t *testing.T, when string, want map[string]int) {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	if diff := cmp.Diff(want, l.responses); diff != "" {
		t.Fatalf("responses to writes %s: -want, +got:\n%s", when, diff)
	}
}

type laggingTransport struct {
	*laggingController

	next http.RoundTripper
}

func (l laggingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Method == http.MethodGet || !strings.Contains(r.URL.Path, "/subscriptions/") {
		response, err := l.next.RoundTrip(r)
		if err == nil && r.URL.Query().Get("watch") == "true" {
			response.Body = heldBody{response.Body, &l.watch}
		}
		return response, err
	}
	l.mu.Lock()
	l.inFlight++
	l.peak = max(l.peak, l.inFlight)
	l.mu.Unlock()

	l.writes.pass()
	response, err := l.next.RoundTrip(r)

	l.mu.Lock()
	defer l.mu.Unlock()
	l.inFlight--
	if err == nil {
		l.responses[fmt.Sprint(r.Method, " ", response.StatusCode)]++
	}
	return response, err
}

// A heldBody delivers what it has read only while its gate is open.
type heldBody struct {
	io.ReadCloser

	gate *gate
}

func (b heldBody) Read(p []byte) (int, error) {
	defer b.gate.pass()
	return b.ReadCloser.Read(p)
}

// A gate blocks pass between shut and open, which one goroutine calls.
type gate struct {
	mu     sync.RWMutex
	isShut bool
}

func (g *gate) shut() {
	g.mu.Lock()
	g.isShut = true
}

func (g *gate) open() {
	if g.isShut {
		g.isShut = false
		g.mu.Unlock()
	}
}

func (g *gate) pass() {
	g.mu.RLock()
	defer g.mu.RUnlock()
}
