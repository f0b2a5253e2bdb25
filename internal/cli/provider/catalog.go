package provider

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"

	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"

	solarv1alpha1 "github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	catalogcontroller "github.com/provider-finops/provider-finops/internal/controller/catalog"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	catalogwebhook "github.com/provider-finops/provider-finops/internal/webhook/catalog"
)

const (
	// catalogLeaseName differs from leaseName, because under Crossplane both modes
	// run in one namespace.
	catalogLeaseName = "provider-solar.solar.opendefense.cloud"

	// catalogReconciles is the number of workers per kind. It is lower than for
	// billing, because a worker may hold an unpacked chart or a large resolution.
	catalogReconciles = 16
)

// runCatalog runs the component catalog's controllers and webhook until ctx is
// canceled. It uses neither PostgreSQL nor OpenCost.
func runCatalog(ctx context.Context, f *flags, getenv func(string) string) error {
	if getenv("GOGC") == "" {
		debug.SetGCPercent(controllerGCPercent)
	}
	log := newLogger(f)
	ctrl.SetLogger(log)

	webhooks, err := newWebhookServer(log, f, readWebhookEnvironment(getenv))
	if err != nil {
		return err
	}
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), solarv1alpha1.AddToScheme(scheme)); err != nil {
		return fmt.Errorf("cannot register the API types: %w", err)
	}
	o := f.catalog.options
	o.Options = controllerOptions(f, log, clock.RealClock{})
	o.MaxConcurrentReconciles = catalogReconciles
	mgr, err := newManagerWith(f, getenv, ctrl.Options{
		Scheme: scheme, WebhookServer: webhooks, LeaderElectionID: catalogLeaseName, Cache: options.Cache(o.Namespaces),
	})
	if err != nil {
		return err
	}
	if webhooks == nil {
		log.Info("WARNING: without the webhook, anyone who may create Releases may release infrastructure components")
	} else if err := catalogwebhook.Setup(mgr, f.catalog.webhook); err != nil {
		return err
	}
	if err := catalogcontroller.SetupWhenServed(ctx, mgr, o); err != nil {
		return err
	}

	log.Info("starting manager")
	if err := mgr.Start(ctx); err != nil {
		return fmt.Errorf("cannot run the catalog controllers: %w", err)
	}
	return nil
}
