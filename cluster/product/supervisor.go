package product

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/cluster/internal/cputime"
	"github.com/provider-finops/provider-finops/cluster/process"
)

// A supervisor runs one controller process at a time. The caller serializes its calls.
type supervisor struct {
	controller *process.Process
	stopping   chan struct{} // Closed before the controller is stopped.
	failed     chan error    // Receives an unexpected exit.
}

func newSupervisor() supervisor { return supervisor{failed: make(chan error, 1)} }

// launch starts the controller with leader election and webhooks, and waits until it
// is ready.
func (s *supervisor) launch(ctx context.Context, spec process.Spec, webhooks *Webhooks) error {
	port, err := process.NonEphemeralPort()
	if err != nil {
		return err
	}
	probe := fmt.Sprintf("127.0.0.1:%d", port)
	spec.Args = slices.Concat([]string{"--leader-elect", "--health-probe-bind-address=" + probe}, webhooks.arguments(), spec.Args)
	if s.controller, err = process.Start(spec); err != nil {
		return err
	}
	cputime.Add(ctx, s.controller.CPU)
	s.stopping = make(chan struct{})
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	err = process.WaitFor(ctx, "the "+spec.Name+" to be ready", func(ctx context.Context) error {
		return errors.Join(process.CheckHTTP(ctx, "http://"+probe+"/readyz"), webhooks.ready(ctx))
	}, s.controller)
	if err != nil {
		return fmt.Errorf("%w; its log is %s", err, s.controller.Log())
	}
	go s.watch(s.controller, s.stopping) // An earlier exit was returned as an error above.
	return nil
}

func (s *supervisor) watch(controller *process.Process, stopping <-chan struct{}) {
	<-controller.Done()
	select {
	case <-stopping:
	default:
		select {
		case s.failed <- controller.Ended():
		default: // An earlier error is still pending.
		}
	}
}

func (s *supervisor) stop() {
	if s.controller != nil {
		close(s.stopping)
		s.controller.Stop(stopGrace)
		s.controller = nil
	}
}
