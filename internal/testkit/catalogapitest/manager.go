package catalogapitest

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/provider-finops/provider-finops/internal/catalog/charts/engine"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/catalog/images"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// Options returns the default options with a short settle period and prune delay.
// Timeouts keep their defaults, so that a slow machine does not trigger them.
func Options() options.Options {
	o := options.Default()
	o.Options = reconciler.Options{
		Logger: logging.NewNopLogger(), Clock: clock.RealClock{}, Poll: time.Hour,
		MaxConcurrentReconciles: 8, Limiter: ratelimiter.NewGlobal(2000),
	}
	// In this process, which saves building solarctl.
	o.Charts = func(_ context.Context, chart images.Chart) (images.Report, error) { return engine.Inspect(chart) }
	o.Settle = 50 * time.Millisecond
	o.PruneDelay = 200 * time.Millisecond

	return o
}

// A SetupFunc adds a controller to a manager.
type SetupFunc = func(ctrl.Manager, options.Options) error

// A Manager is a running manager.
type Manager struct {
	ctrl.Manager

	// Writes records the manager's writes to the API server.
	Writes *apitest.Writes

	// Stop stops the manager and waits for it. It also runs when the test ends.
	Stop func()
}

// Start runs the controllers on the shared server. They see only the given
// namespaces, which isolates parallel tests; nil means all.
func Start(t testing.TB, o options.Options, namespaces []string, setups ...SetupFunc) *Manager {
	t.Helper()
	return StartOn(t, Config(t), o, namespaces, setups...)
}

// StartOn is like [Start] but connects with cfg, which can impersonate a user or
// inject faults.
func StartOn(t testing.TB, cfg *rest.Config, o options.Options, namespaces []string, setups ...SetupFunc) *Manager {
	t.Helper()
	mgr, writes := apitest.ManagerOn(t, cfg, func(m *ctrl.Options) {
		m.Scheme = Scheme()
		m.Cache = options.Cache(namespaces)
		m.Controller.CacheSyncTimeout = 5 * time.Minute
	})
	o.Registries = registries.NewPool(mgr.GetAPIReader(), o.Clock)
	if err := objects.AddIndexes(t.Context(), mgr.GetFieldIndexer()); err != nil {
		t.Fatal(err)
	}
	for _, setup := range setups {
		if err := setup(mgr, o); err != nil {
			t.Fatalf("cannot set up a controller: %v", err)
		}
	}

	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer cancel()
		if err := mgr.Start(ctx); err != nil && ctx.Err() == nil {
			t.Errorf("cannot run the manager: %v", err)
		}
	}()
	stop := sync.OnceFunc(func() {
		cancel()
		<-done
	})
	t.Cleanup(stop)
	if !mgr.GetCache().WaitForCacheSync(ctx) {
		t.Fatal("cannot sync the manager's caches")
	}

	return &Manager{Manager: mgr, Writes: writes, Stop: stop}
}
