package target

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// faults injects a fault at each write that has not had one since the last call of
// expect. Repeating a write succeeds, so the controllers get one write further each time.
type faults struct {
	// crashAt selects writes after which the controllers lose the response and are replaced.
	crashAt *regexp.Regexp
	// outageAt selects writes at which the registry disappears, once before it has stored
	// the write and once after.
	outageAt *regexp.Regexp

	seen   map[string]bool
	count  int
	last   string
	active bool // A fault was injected, and requests fail until the recovery.
}

// volatile matches what differs between attempts of the same write.
var volatile = regexp.MustCompile(`"resourceVersion":"\d+"|eneration":\d+|\d{4}-\d\d-\d\dT[\d:]+Z|sha256:[0-9a-f]+|uploads/[0-9a-f-]+`)

func (f *faults) inject(at *regexp.Regexp, write string) bool {
	write = volatile.ReplaceAllString(write, "*")
	if at == nil || !at.MatchString(write) || f.seen[write] {
		return false
	}
	if f.seen == nil {
		f.seen = map[string]bool{}
	}
	f.seen[write], f.active = true, true
	f.count, f.last = f.count+1, write
	return true
}

// serveRegistry forwards a request of the controllers. After each change of a manifest it
// records what a cluster would pull, before any other write can happen.
func (f *fixture) serveRegistry(w http.ResponseWriter, r *http.Request) {
	f.mu.Lock()
	defer f.mu.Unlock()
	request, write := r.Method+" "+r.URL.Path, r.Method != http.MethodGet && r.Method != http.MethodHead
	if f.faults.active || write && f.faults.inject(f.faults.outageAt, "before "+request) {
		panic(http.ErrAbortHandler)
	}
	if !write {
		f.proxy.Forward(w, r)
		return
	}
	response := httptest.NewRecorder()
	f.proxy.Forward(response, r.WithContext(context.WithoutCancel(r.Context()))) // Stopping the controllers must not leave half a write.
	if strings.Contains(request, "/manifests/") {
		f.record()
	}
	if f.faults.inject(f.faults.outageAt, "after "+request) || f.faults.inject(f.faults.crashAt, request) {
		panic(http.ErrAbortHandler)
	}
	maps.Copy(w.Header(), response.Header())
	w.WriteHeader(response.Code)
	_, _ = response.Body.WriteTo(w)
}

// apiTransport injects crashes into the controllers' writes to the API server.
type apiTransport struct {
	*fixture

	next http.RoundTripper
}

var errCrashed = errors.New("the controller has crashed")

func (a apiTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body == nil || strings.Contains(r.URL.Path, "/events") {
		return a.next.RoundTrip(r)
	}
	body, err := io.ReadAll(r.Body)
	if err := errors.Join(err, r.Body.Close()); err != nil {
		return nil, err
	}
	r = r.Clone(r.Context())
	r.Body = io.NopCloser(bytes.NewReader(body))

	a.mu.Lock()
	defer a.mu.Unlock()
	if a.faults.active && a.faults.crashAt != nil {
		return nil, errCrashed
	}
	response, err := a.next.RoundTrip(r)
	if err == nil && response.StatusCode < http.StatusBadRequest && a.faults.inject(a.faults.crashAt, r.Method+" "+r.URL.Path+" "+string(body)) {
		return nil, errors.Join(errCrashed, response.Body.Close())
	}
	return response, err
}

// recoverFromFault replaces crashed controllers, or ends an outage once the Target has
// been reconciled during it.
func (f *fixture) recoverFromFault() {
	f.t.Helper()
	if f.t.Logf("fault %d: %.120s", f.faults.count, f.faults.last); f.faults.count > 500 {
		f.t.Fatal("the controllers keep writing")
	}
	if f.faults.crashAt != nil {
		f.start()
		return
	}
	f.touch()
	target := f.target.DeepCopy()
	apitest.Eventually(f.t, "the Target to notice the outage", func(ctx context.Context) error {
		if err := f.client.Get(ctx, client.ObjectKeyFromObject(target), target); err != nil {
			return err
		}
		return want(target.DeletionTimestamp != nil || target.GetCondition("Synced").Status == "False", "Synced=False")
	})
	f.locked(func() { f.faults.active = false })
	f.touch()
}

// awaitFault waits until a fault is injected, and does not recover from it.
func (f *fixture) awaitFault() {
	f.t.Helper()
	apitest.Eventually(f.t, "a fault", func(context.Context) (err error) {
		f.locked(func() { err = want(f.faults.active, "a write") })
		return err
	})
}
