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
	"github.com/provider-finops/provider-finops/internal/controller/billing/offering"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/invariants"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(apitest.Main(m))
}

// faultInjector fails a seeded random selection of the controllers' API requests.
type faultInjector struct {
	mu          sync.Mutex
	rand        *rand.Rand
	probability float64 // Chance that a request fails.
	remaining   int     // Faults left to inject.
	writes      int     // Writes that the API server applied.
	injected    int
	watches     map[io.Closer]struct{}
}

func newFaultInjector(seed uint64) *faultInjector {
	return &faultInjector{rand: rand.New(rand.NewPCG(seed, seed)), watches: map[io.Closer]struct{}{}}
}

// The ways in which a request fails.
const (
	faultConflict = iota
	faultServerError
	faultThrottled
	faultReset
	faultLostResponse
	noFault
)

// Bodies of the injected error responses.
const (
	conflict = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Conflict","code":409,"message":"the object has been modified"}`
	failure  = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"InternalError","code":500,"message":"etcdserver: request timed out"}`
	busy     = `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"TooManyRequests","code":429,"message":"please try again later"}`
)

var errReset = errors.New("connection reset by peer")

func (l *faultInjector) wrap(next http.RoundTripper) http.RoundTripper {
	return transport(func(r *http.Request) (*http.Response, error) {
		if strings.Contains(r.URL.Path, "/events") {
			return next.RoundTrip(r) // Events do not affect the outcome.
		}
		write := r.Method != http.MethodGet
		fault := l.fault()
		switch {
		case fault == faultConflict && write:
			return newResponse(r, http.StatusConflict, conflict), nil
		case fault == faultServerError:
			return newResponse(r, http.StatusInternalServerError, failure), nil
		case fault == faultThrottled:
			return newResponse(r, http.StatusTooManyRequests, busy), nil
		case fault == faultReset:
			return nil, errReset
		}
		response, err := next.RoundTrip(r)
		if err != nil {
			return nil, err
		}
		l.record(r, response, write)
		if fault == faultLostResponse { // The request was applied, but the response is lost.
			return nil, errors.Join(errReset, response.Body.Close())
		}
		return response, nil
	})
}

// fault picks the fault for a request, or noFault.
func (l *faultInjector) fault() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.remaining == 0 || l.rand.Float64() >= l.probability {
		return noFault
	}
	l.remaining--
	l.injected++
	return l.rand.IntN(noFault)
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

// breakWatches closes all watches on one call in 50, while faults remain.
func (l *faultInjector) breakWatches() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.remaining == 0 || l.rand.IntN(50) > 0 {
		return
	}
	for w := range l.watches {
		_ = w.Close() // The watch may already be closed.
		delete(l.watches, w)
	}
}

// inject fails one request in five until the given number have failed.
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

// startControllers runs the controllers with a wrapped transport until the test
// ends.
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

var seeds = flag.Uint64("seeds", 1, "number of random fault sequences to run")

// A larger quietPolls catches retries with a longer backoff.
var quietPolls = flag.Int("quiet-polls", 50, "final polls, 20 ms apart, during which no object may change")

// faultsPerPhase is the number of faults during activation, and again during
// deactivation.
const faultsPerPhase = 15

// TestConvergesDespiteAPIErrors activates a tree of Subscriptions (a family) and
// deletes "node", which others require, while requests fail and watches break. The
// final state must equal that of a run without faults, with no repeated activation
// or deactivation and no further writes.
func TestConvergesDespiteAPIErrors(t *testing.T) {
	baseline := newFaultInjector(0)
	var want map[string]string
	t.Run("NoFaults", func(t *testing.T) { want = runScenario(t, baseline, 0, nil) })
	baselineWrites, _ := baseline.counts()

	for seed := range *seeds {
		t.Run(fmt.Sprint("Seed", seed), func(t *testing.T) {
			faulty := newFaultInjector(seed)
			if diff := cmp.Diff(want, runScenario(t, faulty, faultsPerPhase, want)); diff != "" {
				t.Errorf("final state: -without faults, +with faults:\n%s", diff)
			}
			writes, faults := faulty.counts()
			if faults < faultsPerPhase {
				t.Errorf("only %d faults were injected", faults)
			}
			if writes > 2*baselineWrites {
				t.Errorf("got %d writes, want at most twice the %d without faults", writes, baselineWrites)
			}
		})
	}
}

// runScenario returns the final state of each family member. If want is set, it
// waits for that state, because a failed reconcile may have a long backoff.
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
	apitest.Poll(t, "all Subscriptions to activate", func(ctx context.Context) error {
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
	apitest.Poll(t, "the node's dependents to deactivate", func(ctx context.Context) error {
		l.breakWatches()
		return forEach(ctx, c, ns, func(s *v1alpha1.Subscription) error {
			if s.Name != "root" && !isDeactivated(s) {
				return fmt.Errorf("%s is not deactivated: %+v", s.Name, s.Status)
			}
			return nil
		})
	})
	if want == nil {
		l.waitForIdle(t)
	}
	got := map[string]string{}
	apitest.Eventually(t, "the final state", func(ctx context.Context) error {
		got = familyState(ctx, t, c, ns, activated)
		if diff := cmp.Diff(want, got); want != nil && diff != "" {
			return fmt.Errorf("state: -without faults, +with faults:\n%s", diff)
		}
		return nil
	})
	l.waitForIdle(t)
	invariants.Check(t, invariants.Config{API: c, QuietPolls: *quietPolls})
	return got
}

// waitForIdle waits for 50 consecutive polls without a write.
func (l *faultInjector) waitForIdle(t *testing.T) {
	t.Helper()
	last, quiet := -1, 0
	apitest.Poll(t, "the controllers to become idle", func(context.Context) error {
		if writes, _ := l.counts(); writes != last {
			last, quiet = writes, 0
		}
		if quiet++; quiet < 50 {
			return errors.New("still writing")
		}
		return nil
	})
}

// familyState summarizes each Subscription's status and checks that activatedAt
// has not changed.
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
			t.Errorf("%s: activatedAt changed from %s to %v", s.Name, at, s.Status.ActivatedAt)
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
