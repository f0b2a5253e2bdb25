package runner

import (
	"context"
	"fmt"

	"github.com/provider-finops/provider-finops/internal/testkit/promtest"
)

// host lets promtest run outside a test. A failure is a panic, which WithPromtest recovers.
type host struct {
	*Runner

	context func() context.Context
}

type fatal struct{ err error }

func (h host) Cleanup(f func())                { h.Env.Cleanup(f) }
func (h host) Context() context.Context        { return h.context() }
func (h host) TempDir() string                 { return h.Dir }
func (host) Helper()                           {}
func (host) Fatalf(format string, args ...any) { panic(fatal{fmt.Errorf(format, args...)}) }

// WithPromtest calls do, and returns its failure as an error. A server keeps its data in r.Dir, so
// a Runner can have only one.
func (r *Runner) WithPromtest(ctx context.Context, do func(promtest.T)) (err error) {
	defer func() {
		switch failure := recover().(type) {
		case nil:
		case fatal:
			err = failure.err
		default:
			panic(failure)
		}
	}()
	do(host{r, func() context.Context { return ctx }})
	return nil
}
