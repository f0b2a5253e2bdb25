package subscription

import (
	"context"
	"errors"
	"reflect"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// coalescingReader asks the server once for all who want to know the same at the same
// time. When a family loses its only provider, each of its members reads the
// same Offering and often the same parent before it ends: as many reads would
// take longer than the writes.
//
// Nobody gets an answer to a question that was asked before his own: who comes
// while a read is on its way waits for the next one. So it is as good evidence
// as a read of one's own (design R2).
//
// What is read is handed to several, so nobody may change it.
type coalescingReader struct {
	client.Reader

	mu      sync.Mutex
	next    map[readKey]*readResult // Those whose question has not been sent yet.
	running map[readKey]*readResult // Those whose question may have been.
}

// errReadAborted stands until a read has ended, and stays if it never does.
var errReadAborted = errors.New("the server was not asked to the end")

// A readKey is which object, or, without a name, the list of all of a kind.
type readKey struct {
	kind reflect.Type
	key  client.ObjectKey
}

type readResult struct {
	done  chan struct{} // Closed when what follows stands.
	value reflect.Value
	err   error
}

func newCoalescingReader(r client.Reader) *coalescingReader {
	return &coalescingReader{Reader: r, next: map[readKey]*readResult{}, running: map[readKey]*readResult{}}
}

// Get reads one object.
func (s *coalescingReader) Get(ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
	if len(opts) > 0 {
		return s.Reader.Get(ctx, key, into, opts...)
	}
	return s.do(readKey{kind: reflect.TypeOf(into), key: key}, into, func() error { return s.Reader.Get(ctx, key, into) })
}

// List reads all objects of a kind. A list of some is nobody else's.
func (s *coalescingReader) List(ctx context.Context, into client.ObjectList, opts ...client.ListOption) error {
	if len(opts) > 0 {
		return s.Reader.List(ctx, into, opts...)
	}
	return s.do(readKey{kind: reflect.TypeOf(into)}, into, func() error { return s.Reader.List(ctx, into) })
}

// do has the first who asks read for the others.
func (s *coalescingReader) do(q readKey, into any, read func() error) error {
	s.mu.Lock()
	result, pending := s.next[q]
	if pending {
		s.mu.Unlock()
		<-result.done // The reader's context bounds it.
		if result.err == nil {
			reflect.ValueOf(into).Elem().Set(result.value)
		}
		return result.err
	}
	result = &readResult{done: make(chan struct{}), err: errReadAborted}
	s.next[q] = result
	before := s.running[q]
	s.mu.Unlock()
	defer close(result.done)

	if before != nil {
		<-before.done
	}
	s.mu.Lock()
	delete(s.next, q)
	s.running[q] = result
	s.mu.Unlock()

	err := read()
	result.value, result.err = reflect.ValueOf(into).Elem(), err

	s.mu.Lock()
	if s.running[q] == result {
		delete(s.running, q)
	}
	s.mu.Unlock()
	return result.err
}
