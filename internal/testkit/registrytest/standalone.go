package registrytest

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"
	"sync"
)

// Standalone lets a program other than a test start registries in setup. They keep their
// files below dir and run until stop is called, which the caller must do also on error.
func Standalone(ctx context.Context, dir string, setup func(T)) (stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	s := &standalone{ctx: ctx, dir: dir}
	var done sync.WaitGroup
	done.Go(func() { setup(s) }) // Fatalf ends this goroutine, as in a test.
	done.Wait()
	return func() {
		cancel()
		for _, cleanup := range slices.Backward(s.cleanups) {
			cleanup()
		}
	}, s.err
}

// standalone implements T.
type standalone struct {
	ctx      context.Context //nolint:containedctx // T returns it.
	dir      string
	cleanups []func()
	err      error
}

func (s *standalone) Cleanup(f func())         { s.cleanups = append(s.cleanups, f) }
func (s *standalone) Context() context.Context { return s.ctx }
func (s *standalone) Helper()                  {}

func (s *standalone) Fatalf(format string, args ...any) {
	s.err = fmt.Errorf(format, args...)
	runtime.Goexit()
}

func (s *standalone) TempDir() string {
	dir, err := os.MkdirTemp(s.dir, "registry-")
	must(s, err)
	return dir
}
