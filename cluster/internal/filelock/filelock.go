// Package filelock serializes builds across harness processes.
package filelock

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"
)

const lockInterval = 200 * time.Millisecond

// Lock acquires an exclusive flock on path. The kernel releases it if the holder
// dies, so an interrupted build leaves no stale lock.
func Lock(ctx context.Context, path string, progress io.Writer) (unlock func(), err error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR|syscall.O_CLOEXEC, 0o644)
	if err != nil {
		return nil, fmt.Errorf("cannot open the build's lock: %w", err)
	}
	tick := time.NewTicker(lockInterval)
	defer tick.Stop()
	for reported := false; ; reported = true {
		err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil {
			return func() { _ = file.Close() }, nil
		}
		if !errors.Is(err, syscall.EWOULDBLOCK) {
			_ = file.Close()
			return nil, fmt.Errorf("cannot lock %q: %w", path, err)
		}
		if !reported {
			_, _ = fmt.Fprintln(progress, "waiting for another harness process to finish a build")
		}
		select {
		case <-ctx.Done():
			_ = file.Close()
			return nil, fmt.Errorf("cannot wait for the lock %q: %w", path, context.Cause(ctx))
		case <-tick.C:
		}
	}
}
