package lifecycle

import (
	"context"
	"errors"
	"time"

	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// fixture is a real API server and database with a restartable controller.
type fixture struct {
	client.Client

	env        *bench.Env
	clock      clock.PassiveClock
	provider   *runner.Runner
	server     *runner.APIServer
	kubeconfig string // For the controller.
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
	return &fixture{Client: server.Client, env: env, clock: clock.RealClock{}, provider: provider, server: server, kubeconfig: server.Kubeconfig, db: db}, nil
}

func (f *fixture) stop() error {
	err := errors.Join(f.stopController(), f.server.Stop())
	f.db.Drop()
	f.provider.Close()
	return err
}

func (f *fixture) startController(ctx context.Context, flags ...string) (err error) {
	f.controller, err = f.provider.StartController(ctx, f.kubeconfig, f.db.DSN, flags...)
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

// reload starts the controller and returns the time until it has reconciled all n
// Subscriptions. It waits for the count to stop rising, because a reconcile that the rate
// limiter postpones is counted too.
func (f *fixture) reload(ctx context.Context, n int, flags ...string) (took time.Duration, err error) {
	start := f.clock.Now()
	if err := f.startController(ctx, flags...); err != nil {
		return 0, err
	}
	var last float64
	err = f.wait(ctx, "a reconcile of every Subscription", func(ctx context.Context) (bool, error) {
		done, err := f.reconciles(ctx)
		if done != last {
			last = done
			took = f.clock.Since(start)
			return false, err
		}
		return done >= float64(n), err
	})
	return took, err
}
