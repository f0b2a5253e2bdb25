package pgtest

import (
	"context"
	"sync"

	"github.com/jackc/pgx/v5"
)

// FaultTracer is a pgx tracer that counts statements, including BEGIN, COMMIT and
// COPY, and can inject a fault before one of them.
type FaultTracer struct {
	// At is the statement, counting from 1, before which Inject is called with that
	// statement's connection. Zero disables injection.
	At     int
	Inject func(conn *pgx.Conn)

	mu   sync.Mutex
	done int
}

// Count returns the number of statements so far.
func (s *FaultTracer) Count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.done
}

// next holds the lock during injection, so that no other statement starts
// meanwhile.
func (s *FaultTracer) next(conn *pgx.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.done++
	if s.done == s.At {
		s.Inject(conn)
	}
}

// TraceQueryStart counts a statement.
func (s *FaultTracer) TraceQueryStart(ctx context.Context, conn *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	s.next(conn)
	return ctx
}

// TraceQueryEnd implements pgx.QueryTracer.
func (*FaultTracer) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

// TraceCopyFromStart counts a COPY.
func (s *FaultTracer) TraceCopyFromStart(ctx context.Context, conn *pgx.Conn, _ pgx.TraceCopyFromStartData) context.Context {
	s.next(conn)
	return ctx
}

// TraceCopyFromEnd implements pgx.CopyFromTracer.
func (*FaultTracer) TraceCopyFromEnd(context.Context, *pgx.Conn, pgx.TraceCopyFromEndData) {}
