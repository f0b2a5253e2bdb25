package mirror

import (
	"context"
	"sync"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/linger"
)

// A batch collects the values submitted while a statement runs and passes them all
// to the next one. They share its round trip and disk flush.
type batch[T any] struct {
	running sync.Mutex // Held while a statement runs.

	mu      sync.Mutex
	waiting []*entry[T]
}

// An entry is one caller's value. batch.running guards done and err.
type entry[T any] struct {
	value T
	done  bool
	err   error
}

// submit blocks until a statement that includes value has finished, and returns its
// error.
func (b *batch[T]) submit(ctx context.Context, value T, statement func(context.Context, []T) error) error {
	e := &entry[T]{value: value}
	b.mu.Lock()
	b.waiting = append(b.waiting, e)
	b.mu.Unlock()

	b.running.Lock()
	defer b.running.Unlock()
	if e.done { // Another caller's statement included it.
		return e.err
	}
	linger.Wait(ctx, b.size)
	b.mu.Lock()
	all := b.waiting
	b.waiting = nil
	b.mu.Unlock()

	b.run(ctx, all, statement)
	return e.err
}

func (b *batch[T]) size() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.waiting)
}

// run executes one statement for all entries. If PostgreSQL rejects the data, it
// retries them one by one so that only the invalid entries fail.
func (b *batch[T]) run(ctx context.Context, all []*entry[T], statement func(context.Context, []T) error) {
	values := make([]T, 0, len(all))
	for _, e := range all {
		values = append(values, e.value)
	}
	err := statement(ctx, values)
	if len(all) > 1 && postgres.IsDataError(err) {
		for _, e := range all {
			e.err = statement(ctx, []T{e.value})
			e.done = true
		}
		return
	}
	for _, e := range all {
		e.done = true
		e.err = err
	}
}
