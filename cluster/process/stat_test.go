package process

import (
	"context"
	"errors"
	"syscall"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
)

// burn starts a child that the kernel ends after one second of CPU time.
const burn = `(ulimit -c 0; ulimit -t 1; while :; do :; done)`

func wantAboutOneSecond(t *testing.T, what string, got time.Duration) {
	t.Helper()
	if got < 500*time.Millisecond || got > 1900*time.Millisecond {
		t.Errorf("%s: got %s of CPU time, want about 1s", what, got)
	}
}

func TestMeterCountsCommandsAndTheirChildren(t *testing.T) {
	ctx, meter := cputime.WithMeter(t.Context())
	if err := Command(ctx, "sh", "-c", burn+"; true").Run(); err != nil {
		t.Fatal(err)
	}
	wantAboutOneSecond(t, "command", meter.Total())
}

// A meter that takes over a running server does not count its earlier work.
func TestMeterCountsServersFromWhenTheyAreAdded(t *testing.T) {
	p, err := Start(Spec{Name: "server", Path: "sh", Args: []string{"-c", burn + " 2>/dev/null; echo done; kill -STOP $$"}, LogDir: t.TempDir(), StopSignal: syscall.SIGKILL})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Stop(time.Minute)
	err = WaitFor(t.Context(), "the child", func(context.Context) error {
		if Tail(p.Log(), 1) != "    done" {
			return errors.New("it is still running")
		}
		return nil
	}, p)
	if err != nil {
		t.Fatal(err)
	}
	wantAboutOneSecond(t, "running", p.CPU())

	ctx, meter := cputime.WithMeter(t.Context())
	cputime.Add(ctx, p.CPU)
	p.Stop(time.Minute)
	wantAboutOneSecond(t, "stopped", p.CPU())
	if got := meter.Total(); got > 400*time.Millisecond {
		t.Errorf("got %s after the work was done, want almost none", got)
	}
}
