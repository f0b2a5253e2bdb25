package subscription

import (
	"context"
	"errors"
	"reflect"
	"sync"
	"sync/atomic"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/controller/billing/linger"
)

// A coalescingReader merges concurrent identical reads into one request. When one
// deletion deactivates thousands of Subscriptions, each reads the same Offering and
// often the same parent, and separate reads would take longer than the status
// updates.
//
// Unlike singleflight, a caller never joins a request in flight. It waits for the
// next one, so the result is never older than the call.
//
// Results are shared between callers and must not be modified.
type coalescingReader struct {
	client.Reader

	mu      sync.Mutex
	next    map[readKey]*readResult // Requests that are not sent yet and can be joined.
	running map[readKey]*readResult // Requests in flight.
}

// errReadAborted is returned to the waiting callers if the read panics.
var errReadAborted = errors.New("the shared API server read was aborted")

// A readKey identifies an object or, with an empty key, the list of a kind.
type readKey struct {
	kind reflect.Type
	key  client.ObjectKey
}

type readResult struct {
	callers atomic.Int32

	done  chan struct{} // Closed once value and err are set.
	value reflect.Value
	err   error
}

func newCoalescingReader(r client.Reader) *coalescingReader {
	return &coalescingReader{Reader: r, next: map[readKey]*readResult{}, running: map[readKey]*readResult{}}
}

// Get implements client.Reader. Calls with options are not coalesced.
func (s *coalescingReader) Get(ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
	if len(opts) > 0 {
		return s.Reader.Get(ctx, key, into, opts...)
	}
	return s.do(ctx, readKey{kind: reflect.TypeOf(into), key: key}, into, func() error { return s.Reader.Get(ctx, key, into) })
}

// List implements client.Reader. Calls with options are not coalesced.
func (s *coalescingReader) List(ctx context.Context, into client.ObjectList, opts ...client.ListOption) error {
	if len(opts) > 0 {
		return s.Reader.List(ctx, into, opts...)
	}
	return s.do(ctx, readKey{kind: reflect.TypeOf(into)}, into, func() error { return s.Reader.List(ctx, into) })
}

// do joins the next request for q. The first caller sends it, once the request in
// flight has finished.
func (s *coalescingReader) do(ctx context.Context, q readKey, into any, read func() error) error {
	s.mu.Lock()
	result, pending := s.next[q]
	if pending {
		result.callers.Add(1)
		s.mu.Unlock()
		<-result.done // Bounded by the context of the first caller.
		if result.err == nil {
			reflect.ValueOf(into).Elem().Set(result.value)
		}
		return result.err
	}
	result = &readResult{done: make(chan struct{}), err: errReadAborted}
	result.callers.Add(1)
	s.next[q] = result
	before := s.running[q]
	s.mu.Unlock()
	defer close(result.done)

	if before != nil {
		<-before.done
		linger.Wait(ctx, func() int { return int(result.callers.Load()) })
	}
	s.mu.Lock()
	delete(s.next, q)
	s.running[q] = result
	s.mu.Unlock()

	err := read()
	result.value = reflect.ValueOf(into).Elem()
	result.err = err

	s.mu.Lock()
	if s.running[q] == result {
		delete(s.running, q)
	}
	s.mu.Unlock()
	return result.err
}
