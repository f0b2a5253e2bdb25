package provider

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/ratelimiter"
	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	_ "k8s.io/client-go/plugin/pkg/client/auth" // Registers the kubeconfig auth plugins.
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	ctrlwebhook "sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/legacyref"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	billingcontroller "github.com/provider-finops/provider-finops/internal/controller/billing"
	"github.com/provider-finops/provider-finops/internal/controller/billing/costjob"
	"github.com/provider-finops/provider-finops/internal/controller/billing/custommeter"
	"github.com/provider-finops/provider-finops/internal/controller/billing/offering"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	"github.com/provider-finops/provider-finops/internal/controller/metricsauth"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	billingwebhook "github.com/provider-finops/provider-finops/internal/webhook/billing"
)

const (
	// leaseName must differ from the lease of any other operator for this API group.
	leaseName = "provider-finops.finops.stakater.com"

	// defaultReconcileRate is high enough that the API server, not the limiter, bounds
	// how fast a change reaches 10,000 related Subscriptions.
	defaultReconcileRate = 2000

	// requestsPerReconcile scales the reconcile rate to the client's QPS and burst.
	requestsPerReconcile = 5

	// concurrentReconciles is the number of workers per kind. They mostly wait for API
	// writes.
	concurrentReconciles = 64

	// cacheSyncTimeout limits the initial list. The default of two minutes is too short for
	// 100,000 Subscriptions.
	cacheSyncTimeout = 10 * time.Minute

	// shutdownTimeout limits the graceful shutdown of the controllers. It is below
	// gracePeriod to leave time to release the lease.
	shutdownTimeout = 8 * time.Second
)

// runController runs the controllers and webhooks until ctx is canceled.
func runController(ctx context.Context, f *flags, getenv func(string) string) error {
	env, err := readEnvironment(getenv)
	if err != nil {
		return err
	}
	if getenv("GOGC") == "" {
		go scaleGCPercent(ctx, gcInterval)
	}
	log := newLogger(f)
	ctrl.SetLogger(log)
	now := businessClock(f.clockOffset)
	logClockOffset(log, f)

	webhooks, err := newWebhookServer(log, f, env.webhookEnvironment)
	if err != nil {
		return err
	}
	legacyReferences := readsLegacyReferences(f, getenv)
	if legacyReferences {
		env.podVariables[costjob.LegacyReferences] = "true"
	}
	mgr, err := newManager(f, getenv, webhooks, legacyReferences)
	if err != nil {
		return err
	}
	owner, err := clusterOwner(ctx, log, mgr.GetAPIReader(), env.clusterID)
	if err != nil {
		return err
	}
	db := postgres.Config{
		DSN: env.postgresDSN, Schema: env.databaseSchema, MigrationDir: env.migrationDir, Owner: owner, Application: "provider-finops controller",
	}
	if !f.skipDBConnection {
		db = locate(ctx, log, db)
		env.databaseSchema = db.Schema
		env.clusterID = db.Owner.ClusterID
	}
	m, watcher, err := newMirror(ctx, mgr, f, env, db, now)
	if err != nil {
		return err
	}

	settler, err := newSettler(mgr, f, getenv, db, now, log)
	if err != nil {
		return err
	}

	options := controllerOptions(f, log, now)
	settings := billingcontroller.Settings{
		Mirror: m,
		OpenCost: opencost.Installation{
			Namespace:   env.openCostNamespace,
			Deployment:  env.openCostDeployment,
			MinInterval: f.openCostRestartMinInterval,
		},
		PriceBookNamespaces: splitNames(f.priceBookNamespaces),
		Offering:            offering.Settings{Guard: f.guard()},
		Subscription: subscription.Settings{
			EnforceAllowOverride:    f.enforceAllowOverride,
			DetectParentCycles:      f.detectParentCycles,
			ReleaseNeverActivated:   f.releaseNeverActivated,
			BuiltinReleaseAfter:     f.builtinReleaseAfter,
			Settler:                 settler,
			BusinessTime:            func(t time.Time) time.Time { return t.Add(f.clockOffset) },
			RegisterActivePeriods:   watcher.SetActivePeriods,
			TargetKinds:             splitNames(f.targetKinds),
			TargetSameNamespaceOnly: f.targetSameNamespaceOnly,
		},
		Bundled:     env.multiTenantOperator,
		CustomMeter: custommeter.Settings{Prometheus: env.prometheus, ClockOffset: f.clockOffset},
		ClockOffset: f.clockOffset,
		CostJob: costjob.Settings{
			Image:            env.operatorImage,
			ImagePullSecrets: env.imagePullSecrets,
			PodName:          ownPodName(getenv),
			SecretMounts:     env.secretMounts,
			SecretNamespaces: f.secretNamespaces(ownNamespace(getenv)),
			PostgresDSN:      env.postgresDSN,
			OpenCostURL:      env.openCostURL,
			OpenCostToken:    env.openCostAuth.Token,
			Prometheus:       env.prometheus,
			ClusterID:        env.clusterID,
			ClusterIdentity:  owner.Identity,
			DatabaseSchema:   env.databaseSchema,
			Variables:        env.podVariables,
			ClockOffset:      f.clockOffset,
			Namespace:        ownNamespace(getenv),
		},
	}
	if err := addClusterRecorder(mgr, m, settings.Subscription.Rules(), f.clockOffset); err != nil {
		return err
	}
	var openWebhooks func() error
	if webhooks != nil {
		admission := billingwebhook.Settings{DetectParentCycles: f.detectParentCycles, Guard: f.guard(), Clock: now, ClockOffset: f.clockOffset, Accounts: m, SharedCosts: m}
		if openWebhooks, err = billingwebhook.SetupClosed(mgr, admission); err != nil {
			return err
		}
	}
	if err := billingcontroller.SetupAsServed(ctx, mgr, options, settings, openWebhooks); err != nil {
		return err
	}

	log.Info("starting manager")
	if err := mgr.Start(ctx); err != nil {
		return fmt.Errorf("cannot run the controllers: %w", err)
	}
	return nil
}

func newLogger(f *flags) logr.Logger {
	options := []zap.Opts{zap.UseFlagOptions(&f.zap)}
	if f.debug {
		options = append(options, zap.UseDevMode(true))
	}
	return zap.New(options...)
}

// logClockOffset warns about an offset, which can deactivate Subscriptions and charge
// future hours.
func logClockOffset(log logr.Logger, f *flags) {
	if f.clockOffset != 0 {
		log.Info("WARNING: the billing clock is offset; use this only in tests", "clock-offset", f.clockOffset.String())
	}
}

func newScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	return scheme, errors.Join(
		clientgoscheme.AddToScheme(scheme),
		apiextensionsv1.AddToScheme(scheme),
		v1alpha1.AddToScheme(scheme),
	)
}

// controllerOptions returns the options and rate limiter that all controllers share.
func controllerOptions(f *flags, log logr.Logger, now clock.PassiveClock) reconciler.Options {
	return reconciler.Options{
		Logger:                  logging.NewLogrLogger(log),
		Clock:                   now,
		Poll:                    f.poll,
		MaxConcurrentReconciles: concurrentReconciles,
		Limiter:                 ratelimiter.NewGlobal(f.maxReconcileRate),
	}
}

// newRESTConfig loads the in-cluster configuration or KUBECONFIG. rate is in
// reconciles per second.
func newRESTConfig(rate int) (*rest.Config, error) {
	cfg, err := ctrl.GetConfig()
	if err != nil {
		return nil, fmt.Errorf("cannot find an API server, run in a cluster or set KUBECONFIG: %w", err)
	}
	cfg.QPS = float32(rate * requestsPerReconcile)
	cfg.Burst = rate * requestsPerReconcile
	return cfg, nil
}

// readsLegacyReferences reports whether references may omit the namespace. Collector
// pods receive the setting as an environment variable.
func readsLegacyReferences(f *flags, getenv func(string) string) bool {
	return f.legacyReferences || getenv(costjob.LegacyReferences) == "true"
}

func newManager(f *flags, getenv func(string) string, webhooks ctrlwebhook.Server, legacyReferences bool) (ctrl.Manager, error) {
	scheme, err := newScheme()
	if err != nil {
		return nil, fmt.Errorf("cannot register the API types: %w", err)
	}

	// managedFields are unused and take about half of a cached object.
	transform := cache.TransformStripManagedFields()
	if legacyReferences {
		transform = legacyref.Transform(transform)
	}

	mgr, err := newManagerWith(f, getenv, ctrl.Options{
		Scheme: scheme, WebhookServer: webhooks, LeaderElectionID: leaseName,
		Cache: cache.Options{
			NewInformer:      billingcontroller.NewInformer,
			DefaultTransform: transform,
			ByObject:         map[client.Object]cache.ByObject{&apiextensionsv1.CustomResourceDefinition{}: {Transform: billingcontroller.TrimCRD}},
		},
	})
	if err != nil {
		return nil, err
	}
	if legacyReferences {
		return legacyref.Manager(mgr), nil
	}
	return mgr, nil
}

// newManagerWith creates a manager from o and the settings that billing and the
// catalog have in common.
func newManagerWith(f *flags, getenv func(string) string, o ctrl.Options) (ctrl.Manager, error) {
	cfg, err := newRESTConfig(f.maxReconcileRate)
	if err != nil {
		return nil, err
	}
	o.Metrics = metricsOptions(f)
	o.HealthProbeBindAddress = f.probeAddress
	o.LeaderElection = f.leaderElection
	o.LeaderElectionNamespace = ownNamespace(getenv)
	o.LeaderElectionReleaseOnCancel = true
	o.GracefulShutdownTimeout = new(shutdownTimeout)
	o.Controller.CacheSyncTimeout = cacheSyncTimeout
	o.Cache.SyncPeriod = &f.sync
	// Caching these kinds would load every Secret and ConfigMap in the cluster.
	o.Client.Cache = &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}, &corev1.ConfigMap{}}}

	mgr, err := ctrl.NewManager(cfg, o)
	if err != nil {
		return nil, fmt.Errorf("cannot set up the manager: %w", err)
	}
	return mgr, errors.Join(
		mgr.AddHealthzCheck("healthz", healthz.Ping),
		mgr.AddReadyzCheck("readyz", healthz.Ping),
	)
}

func metricsOptions(f *flags) metricsserver.Options {
	o := metricsserver.Options{
		BindAddress:   f.metricsAddress,
		SecureServing: f.metricsSecure,
		CertDir:       f.metricsCertPath,
		CertName:      f.metricsCertName,
		KeyName:       f.metricsCertKey,
		TLSOpts:       []func(*tls.Config){withoutHTTP2},
	}
	if f.metricsSecure {
		o.FilterProvider = metricsauth.Filter
	}
	return o
}

// ownNamespace returns POD_NAMESPACE, else the ServiceAccount's namespace, else "".
func ownNamespace(getenv func(string) string) string {
	if ns := getenv("POD_NAMESPACE"); ns != "" {
		return ns
	}
	ns, err := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/namespace")
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(ns))
}
