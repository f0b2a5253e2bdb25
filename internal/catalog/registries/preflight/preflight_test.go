package preflight

import (
	"context"
	"errors"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

// fakeClient answers every request with err, after release is closed if that is set.
type fakeClient struct {
	err     error
	release chan struct{}
	calls   atomic.Int32
}

func (f *fakeClient) Resolve(ctx context.Context, _, _ string) (string, error) {
	return "sha256:1", f.HasBlob(ctx, "", "")
}

func (f *fakeClient) HasBlob(context.Context, string, string) error {
	f.calls.Add(1)
	if f.release != nil {
		<-f.release
	}
	return f.err
}

func (f *fakeClient) requests(registry string, n int) []Request {
	var requests []Request
	for i := range n {
		requests = append(requests, Request{
			Artifact{Registry: registry, Repository: "app", Reference: strconv.Itoa(i)},
			func(context.Context) (Client, error) { return f, nil },
		})
	}
	return requests
}

func TestResultsAreCached(t *testing.T) {
	denied := problem.New(problem.AuthenticationFailed, "HTTP 401")
	throttled := &problem.Error{Reason: problem.RegistryUnreachable, RetryAfter: time.Minute}
	for name, c := range map[string]struct {
		err  error
		want Result
		ttl  time.Duration
	}{
		"present":   {nil, Result{Digest: "sha256:1"}, 10 * time.Minute},
		"missing":   {problem.New(problem.NotFound, "not found"), Result{Missing: true}, 30 * time.Second},
		"denied":    {denied, Result{Err: denied}, 5 * time.Second},
		"throttled": {throttled, Result{Err: throttled}, time.Minute},
	} {
		now := clocktesting.NewFakeClock(time.Unix(1, 0))
		checker, client := New(now), &fakeClient{err: c.err}
		for _, step := range []struct {
			advance time.Duration
			calls   int32
		}{{0, 1}, {c.ttl - 1, 1}, {1, 2}} {
			now.Step(step.advance)
			if got := checker.Check(t.Context(), client.requests("r", 1))[0]; got != c.want || client.calls.Load() != step.calls {
				t.Errorf("%s, %+v: got %+v after %d requests", name, step, got, client.calls.Load())
			}
		}
	}
}

func TestStalledRegistry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := clock.RealClock{} // Simulated by synctest.
		checker, stalled, start := New(now), &fakeClient{release: make(chan struct{})}, now.Now()
		for range 3 {
			if got := checker.Check(t.Context(), stalled.requests("stalled", 20))[0]; !errors.Is(got.Err, ErrPending) {
				t.Errorf("got %+v, want a pending result", got)
			}
		}
		if waited, running := now.Since(start), stalled.calls.Load(); waited != 5*time.Second || running != 8 {
			t.Errorf("waited %s with %d parallel requests, want 5s and 8", waited, running)
		}
		if got := checker.Check(t.Context(), new(fakeClient).requests("other", 1))[0]; got.Digest == "" {
			t.Errorf("another registry: %+v", got)
		}
		close(stalled.release)
		synctest.Wait()
		if got := checker.Check(t.Context(), stalled.requests("stalled", 21))[20]; got.Digest == "" || stalled.calls.Load() != 21 {
			t.Errorf("after recovery: %+v and %d requests, want one per artifact", got, stalled.calls.Load())
		}
	})
}
