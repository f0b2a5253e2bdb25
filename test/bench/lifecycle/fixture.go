package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	waitTimeout  = 10 * time.Minute
	pollInterval = 500 * time.Millisecond
)

// fixture is a real API server and database with a restartable controller.
type fixture struct {
	client.Client

	env        *bench.Env
	clock      clock.PassiveClock
	provider   *runner.Runner
	server     *runner.APIServer
	db         runner.DB
	controller *runner.Controller // Nil while stopped.
}

// newFixture starts everything except the controller.
func newFixture(ctx context.Context, env *bench.Env) (*fixture, error) {
	provider, err := runner.New(ctx, env, "lifecycle")
	if err != nil {
		return nil, err
	}
	db, err := runner.EmptyDatabase(ctx, env, "lifecycle")
	if err != nil {
		provider.Close()
		return nil, err
	}
	server, err := provider.StartAPIServer()
	if err != nil {
		db.Drop()
		provider.Close()
		return nil, err
	}
	return &fixture{Client: server.Client, env: env, clock: clock.RealClock{}, provider: provider, server: server, db: db}, nil
}

func (f *fixture) stop() error {
	err := errors.Join(f.stopController(), f.server.Stop())
	f.db.Drop()
	f.provider.Close()
	return err
}

func (f *fixture) startController(ctx context.Context) (err error) {
	f.controller, err = f.provider.StartController(ctx, f.server.Kubeconfig, f.db.DSN)
	return err
}

func (f *fixture) stopController() error {
	if f.controller == nil {
		return nil
	}
	err := f.controller.Stop()
	f.controller = nil
	return err
}

// wait polls until done returns true or an error.
func (f *fixture) wait(ctx context.Context, what string, done func(context.Context) (bool, error)) error {
	if err := wait.PollUntilContextTimeout(ctx, pollInterval, waitTimeout, true, done); err != nil {
		return fmt.Errorf("cannot wait for %s: %w", what, err)
	}
	return nil
}
