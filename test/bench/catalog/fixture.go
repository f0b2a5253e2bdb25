package catalog

import (
	"context"
	"errors"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
	"github.com/provider-finops/provider-finops/test/bench"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

// The parallelism of the baselines, which is also the controller's.
const readers, writers = 8, 16

// A fixture is an API server, a registry and, between start and stop, the controller.
type fixture struct {
	env        *bench.Env
	runner     *runner.Runner
	api        *runner.APIServer
	registry   *registrytest.Registry
	proxy      *registrytest.Proxy // Counts the requests to registry.
	controller *runner.Controller

	stopRegistry func()
}

// newFixture starts the servers. The caller must close it.
func newFixture(ctx context.Context, env *bench.Env) (_ *fixture, err error) {
	f := &fixture{env: env}
	if f.runner, err = runner.New(ctx, env, "catalog"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			f.close()
		}
	}()
	if f.api, err = f.runner.StartAPIServer(); err != nil {
		return nil, err
	}
	if err := catalogapitest.InstallCRDs(f.api.Config); err != nil {
		return nil, err
	}
	if f.api.Client, err = client.New(f.api.Config, client.Options{Scheme: catalogapitest.Scheme()}); err != nil {
		return nil, err
	}
	f.stopRegistry, err = registrytest.Standalone(ctx, f.runner.Dir, func(t registrytest.T) {
		f.registry = registrytest.Start(t, registrytest.Options{})
		f.proxy = f.registry.Proxy(t)
	})
	return f, err
}

func (f *fixture) close() {
	err := f.stop()
	if f.stopRegistry != nil {
		f.stopRegistry()
	}
	if f.api != nil {
		err = errors.Join(err, f.api.Stop())
	}
	if err != nil {
		f.env.Logf("cannot clean up: %v", err)
	}
	f.runner.Close()
}

// start runs the provider in catalog mode with additional flags.
func (f *fixture) start(ctx context.Context, flags ...string) (err error) {
	f.controller, err = f.runner.StartCatalog(ctx, f.api.Kubeconfig, flags...)
	return err
}

// stop stops the controller if it is running.
func (f *fixture) stop() error {
	if f.controller == nil {
		return nil
	}
	defer func() { f.controller = nil }()
	return f.controller.Stop()
}

// watch returns the changes after a resource version.
func (f *fixture) watch(ctx context.Context, list client.ObjectList, resourceVersion string, opts ...client.ListOption) (watch.Interface, error) {
	watcher, err := client.NewWithWatch(f.api.Config, client.Options{Scheme: catalogapitest.Scheme()})
	if err != nil {
		return nil, err
	}
	return watcher.Watch(ctx, list, append(opts, &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: resourceVersion}})...)
}

// parallel calls step for 0 to n-1 and returns the first error.
func parallel(ctx context.Context, workers, n int, step func(ctx context.Context, i int) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(workers)
	for i := range n {
		group.Go(func() error { return step(ctx, i) })
	}
	return group.Wait()
}
