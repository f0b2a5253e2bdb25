package faults

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/finops/offering"
	"github.com/provider-finops/provider-finops/internal/controller/finops/subscription"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(apitest.Main(m))
}

// A faultInjector is what lies between the controllers and the API server. It spoils some
// requests, drawn from a seed.
type faultInjector struct {
	mu          sync.Mutex
	rand        *rand.Rand
	probability float64 // Of requests that are spoilt,
	remaining   int     // until so many more were.
	writes      int     // That the server has carried out.
	injected    int
	watches     map[io.Closer]struct{}
}

func newFaultInjector(seed uint64) *faultInjector {
	return &faultInjector{rand: rand.New(rand.NewPCG(seed, seed)), watches: map[io.Closer]struct{}{}}
}

// conflict and the rest are what a server says that has its troubles.
const (
	conflict = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Conflict","code":409,"message":"the object has been modified"}`
	failure  = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"InternalError","code":500,"message":"etcdserver: request timed out"}`
	busy     = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"TooManyRequests","code":429,"message":"please try again later"}`
)

var errReset = errors.New("connection reset by peer")

// wrap puts the line before a transport.
func (l *faultInjector) wrap(next http.RoundTripper) http.RoundTripper {
	return transport(func(r *http.Request) (*http.Response, error) {
		if strings.Contains(r.URL.Path, "/events") {
			return next.RoundTrip(r) // They are no state.
		}
		write := r.Method != http.MethodGet
		fault := l.fault()
		switch {
		case fault == 0 && write:
			return newResponse(r, http.StatusConflict, conflict), nil
		case fault == 1:
			return newResponse(r, http.StatusInternalServerError, failure), nil
		case fault == 2:
			return newResponse(r, http.StatusTooManyRequests, busy), nil
		case fault == 3:
			return nil, errReset
		}
		response, err := next.RoundTrip(r)
		if err != nil {
			return nil, err
		}
		l.record(r, response, write)
		if fault == 4 { // It was carried out, and nobody is told.
			return nil, errors.Join(errReset, response.Body.Close())
		}
		return response, nil
	})
}

// fault draws what happens to a request; five and more is nothing.
func (l *faultInjector) fault() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.remaining == 0 || l.rand.Float64() >= l.probability {
		return 5
	}
	l.remaining--
	l.injected++
	return l.rand.IntN(5)
}

func (l *faultInjector) record(r *http.Request, response *http.Response, write bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if write && response.StatusCode < http.StatusBadRequest {
		l.writes++
	}
	if r.URL.Query().Get("watch") != "" && response.StatusCode == http.StatusOK {
		l.watches[response.Body] = struct{}{}
	}
}

// breakWatches ends every watch, now and then, if anything goes wrong at all.
func (l *faultInjector) breakWatches() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.remaining == 0 || l.rand.IntN(50) > 0 {
		return
	}
	for w := range l.watches {
		_ = w.Close() // It may have ended by itself.
		delete(l.watches, w)
	}
}

// inject has a fifth of the requests go wrong from now on, until so many did.
func (l *faultInjector) inject(requests int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.probability, l.remaining = 1.0/5, requests
}

func (l *faultInjector) counts() (writes, faults int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.writes, l.injected
}

type transport func(*http.Request) (*http.Response, error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func newResponse(r *http.Request, code int, body string) *http.Response {
	return &http.Response{
		StatusCode: code, Status: http.StatusText(code), Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Request: r,
		Header: http.Header{"Content-Type": {"application/json"}}, Body: io.NopCloser(strings.NewReader(body)), ContentLength: int64(len(body)),
	}
}

// startControllers runs the controllers behind a line, which is put before their transport,
// until the test ends.
func startControllers(t *testing.T, wrap func(http.RoundTripper) http.RoundTripper) {
	t.Helper()
	cfg := apitest.Config(t)
	cfg.QPS = -1
	cfg.Wrap(wrap)
	mgr, _ := apitest.ManagerOn(t, cfg)
	o := reconciler.Options{Logger: logging.NewNopLogger(), Clock: clock.RealClock{}, Poll: time.Hour, MaxConcurrentReconciles: 8, Limiter: ratelimiter.NewGlobal(1000)}
	err := errors.Join(offering.Setup(mgr, o, nil, offering.Settings{}), subscription.Setup(mgr, o, nil, subscription.Settings{}))
	if err != nil {
		t.Fatal(err)
	}
	apitest.Run(t, mgr)
}

// seeds is how many bad days are played: one, unless more are asked for.
var seeds = flag.Uint64("seeds", 1, "bad days to play")

// quietPolls is for how many looks, fifty in a second, nothing may be written in the
// end. A try that is put off for longer shows only to who waits for longer.
var quietPolls = flag.Int("rest", 50, "looks at which nothing may have changed")

// faultsPerPhase is how many requests go wrong in each of the two halves of a bad day.
const faultsPerPhase = 15

// TestConvergesDespiteAPIErrors lets a family come to life and lose what it requires. In both a
// fifth of the requests go wrong for a while, and watches break. It ends as it
// does on a good day, nobody is activated or ended twice, and then there is rest.
func TestConvergesDespiteAPIErrors(t *testing.T) {
	baseline := newFaultInjector(0)
	var want map[string]string
	t.Run("GoodDay", func(t *testing.T) { want = runScenario(t, baseline, 0, nil) })
	baselineWrites, _ := baseline.counts()

	for seed := range *seeds {
		t.Run(fmt.Sprint("Seed", seed), func(t *testing.T) {
			faulty := newFaultInjector(seed)
			if diff := cmp.Diff(want, runScenario(t, faulty, faultsPerPhase, want)); diff != "" {
				t.Errorf("how the family ends: -good day, +bad day:\n%s", diff)
			}
			writes, faults := faulty.counts()
			if faults < faultsPerPhase {
				t.Errorf("%d requests were spoilt, so this shows little", faults)
			}
			if writes > 2*baselineWrites {
				t.Errorf("%d writes, and %d on a good day", writes, baselineWrites)
			}
		})
	}
}

// runScenario runs the life of a family, and returns how its members stand in the end.
// If it is known how they should, that is waited for: who failed last tries again
// much later.
func runScenario(t *testing.T, l *faultInjector, faults int, want map[string]string) map[string]string {
	t.Helper()
	c := apitest.Client(t)
	ns := apitest.Namespace(t, c)
	startControllers(t, l.wrap)
	l.inject(faults)

	objects := []client.Object{newOffering(ns, "suite"), newOffering(ns, "node"), newOffering(ns, "part", "node"), newSubscription(ns, "root", "", "suite"), newSubscription(ns, "node", "root", "node")}
	for i := range 6 {
		objects = append(objects, newSubscription(ns, fmt.Sprintf("part-%d", i), "root", "part"), newSubscription(ns, fmt.Sprintf("below-%d", i), fmt.Sprintf("part-%d", i), "suite"))
	}
	for _, o := range objects {
		if err := c.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	activated := map[string]metav1.Time{}
	apitest.Eventually(t, "everybody's activation", func(ctx context.Context) error {
		l.breakWatches()
		return forEach(ctx, c, ns, func(s *v1alpha1.Subscription) error {
			if s.Status.ActivatedAt == nil {
				return fmt.Errorf("%s is not active: %+v", s.Name, s.Status)
			}
			activated[s.Name] = *s.Status.ActivatedAt
			return nil
		})
	})
	l.inject(faults)
	if err := c.Delete(t.Context(), newSubscription(ns, "node", "", "node")); err != nil {
		t.Fatal(err)
	}
	apitest.Eventually(t, "the end of those who need the node", func(ctx context.Context) error {
		l.breakWatches()
		return forEach(ctx, c, ns, func(s *v1alpha1.Subscription) error {
			if s.Name != "root" && !isDeactivated(s) {
				return fmt.Errorf("%s has not ended: %+v", s.Name, s.Status)
			}
			return nil
		})
	})
	if want == nil {
		l.waitForIdle(t)
	}
	got := map[string]string{}
	apitest.Eventually(t, "the end", func(ctx context.Context) error {
		got = familyState(ctx, t, c, ns, activated)
		if diff := cmp.Diff(want, got); want != nil && diff != "" {
			return fmt.Errorf("how the family stands: -good day, +bad day:\n%s", diff)
		}
		return nil
	})
	l.waitForIdle(t)
	invariants.Check(t, invariants.World{API: c, Rest: *quietPolls})
	return got
}

// waitForIdle waits until the controllers have written nothing for a while.
func (l *faultInjector) waitForIdle(t *testing.T) {
	t.Helper()
	last, quiet := -1, 0
	apitest.Eventually(t, "rest", func(context.Context) error {
		if writes, _ := l.counts(); writes != last {
			last, quiet = writes, 0
		}
		if quiet++; quiet < 50 {
			return errors.New("something was written just now")
		}
		return nil
	})
}

// familyState says how everybody stands, and that nobody was activated twice.
func familyState(ctx context.Context, t *testing.T, c client.Client, ns string, activated map[string]metav1.Time) map[string]string {
	t.Helper()
	got := map[string]string{}
	err := forEach(ctx, c, ns, func(s *v1alpha1.Subscription) error {
		got[s.Name] = fmt.Sprintf("ready=%s ended=%t", s.Status.Ready, s.Status.DeactivatedAt != nil)
		slices.SortFunc(s.Status.Conditions, func(a, b metav1.Condition) int { return strings.Compare(a.Type, b.Type) })
		for _, cond := range s.Status.Conditions {
			got[s.Name] += fmt.Sprintf(" %s=%s/%s", cond.Type, cond.Status, cond.Reason)
		}
		if at := activated[s.Name]; s.Status.ActivatedAt == nil || !s.Status.ActivatedAt.Equal(&at) {
			t.Errorf("%s was activated at %s, and now at %v", s.Name, at, s.Status.ActivatedAt)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func forEach(ctx context.Context, c client.Client, ns string, check func(*v1alpha1.Subscription) error) error {
	l := &v1alpha1.SubscriptionList{}
	if err := c.List(ctx, l, client.InNamespace(ns)); err != nil {
		return err
	}
	for i := range l.Items {
		if err := check(&l.Items[i]); err != nil {
			return err
		}
	}
	return nil
}

func newOffering(ns, name string, requires ...string) *v1alpha1.Offering {
	o := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}
	for _, r := range requires {
		o.Spec.Compatibility = &v1alpha1.Compatibility{RequiredOfferings: []v1alpha1.ObjectReference{{Namespace: ns, Name: r}}}
	}
	return o
}

func newSubscription(ns, name, parent, offering string) *v1alpha1.Subscription {
	s := &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: ns, Name: offering}},
	}
	if parent != "" {
		s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: ns, Name: parent}}
	}
	return s
}
