package process

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"syscall"
)

// ErrInterrupted is the cause of a context cancelled by a signal or by closing stdin.
var ErrInterrupted = errors.New("interrupted")

// Lifetime returns a context that is cancelled on SIGINT, SIGTERM or SIGHUP, or at
// EOF if stdin is a pipe or socket. A parent that holds the pipe therefore stops
// the harness even if it crashes. Terminals and /dev/null are ignored.
func Lifetime(ctx context.Context, stdin *os.File) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	go func() {
		select {
		case <-signals:
			cancel(ErrInterrupted)
		case <-ctx.Done():
		}
		signal.Stop(signals) // A second signal terminates the harness immediately.
	}()
	if isPipe(stdin) {
		go func() {
			_, _ = io.Copy(io.Discard, stdin)
			cancel(ErrInterrupted)
		}()
	}
	return ctx, func() { cancel(context.Canceled) }
}

func isPipe(f *os.File) bool {
	if f == nil {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&(os.ModeNamedPipe|os.ModeSocket) != 0
}
