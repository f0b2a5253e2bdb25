package provider

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"

	"github.com/jackc/pgx/v5/pgxpool"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/allocation"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/cloudcosts"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/metering"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/monthclose"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/retention"
	"github.com/provider-finops/provider-finops/internal/billing/objects/legacyref"
	"github.com/provider-finops/provider-finops/internal/clients/opencost"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
)

const (
	// allocationMemory is the default GOMEMLIMIT of an allocation run, in bytes. It streams
	// its data, so the live heap stays below that. A charge run has no default, because its
	// live heap grows with the number of Subscriptions.
	allocationMemory = 34 << 20

	// The default GOGC of the jobs. With a small live heap, frequent collection costs a few
	// percent of run time and saves about 7 MiB. A charge run's heap is larger, so each
	// collection costs more.
	allocationGCPercent = 30
	chargeGCPercent     = 50
)

// runAllocation copies recent usage from OpenCost to PostgreSQL once.
func runAllocation(ctx context.Context, f *flags, getenv func(string) string) error {
	settings, err := allocation.FromEnvironment(getenv)
	if err != nil {
		return &settingError{err}
	}
	source, err := opencost.New(settings.OpenCostURL, opencost.Options{Timeout: settings.Timeouts.HTTPClient, Auth: settings.OpenCostAuth})
	if err != nil {
		return &settingError{fmt.Errorf("cannot use OPENCOST_CONNECTION_STRING: %w", err)}
	}
	log := newLogger(f)
	logClockOffset(log, f)
	if getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(allocationMemory)
	}
	kube, err := jobClient(f, getenv, allocationGCPercent)
	if err != nil {
		return err
	}

	database := locate(ctx, log, postgres.Config{
		DSN:          settings.PostgresDSN,
		Schema:       settings.DatabaseSchema,
		MigrationDir: settings.MigrationDir,
		Owner:        postgres.Owner{ClusterID: settings.ClusterID, Identity: settings.ClusterIdentity},
		Application:  "provider-finops allocations",

		AllowNewerSchema: true,
	})
	settings.ClusterID = database.Owner.ClusterID

	job := &allocation.Job{
		Settings: settings,
		Clock:    businessClock(f.clockOffset),
		Log:      log,
		Source:   source,
		Kube:     kube,
		Connect: func(ctx context.Context) (*pgxpool.Pool, error) {
			return postgres.Open(ctx, database)
		},
	}
	return job.Run(ctx)
}

// runMeters copies recent usage of the custom meters from Prometheus to PostgreSQL once.
func runMeters(ctx context.Context, f *flags, getenv func(string) string) error {
	settings, err := metering.FromEnvironment(getenv)
	if err != nil {
		return &settingError{err}
	}
	source, err := prometheus.New(settings.Prometheus)
	if err != nil {
		return &settingError{err}
	}
	log := newLogger(f)
	logClockOffset(log, f)
	kube, err := jobClient(f, getenv, chargeGCPercent)
	if err != nil {
		return err
	}

	settings.Database.AllowNewerSchema = true
	settings.Database = locate(ctx, log, settings.Database)
	job := &metering.Job{
		Settings: settings, Clock: businessClock(f.clockOffset), ClockOffset: f.clockOffset, Log: log, Source: source, Kube: kube,
	}
	return job.Run(ctx)
}

// runClose closes the months that are due and delivers their statements once. Unlike the
// collectors it refuses a newer schema, because a close is permanent.
func runClose(ctx context.Context, f *flags, getenv func(string) string) error {
	settings, err := monthclose.FromEnvironment(getenv)
	if err != nil {
		return &settingError{err}
	}
	log := newLogger(f)
	logClockOffset(log, f)
	kube, err := jobClient(f, getenv, chargeGCPercent)
	if err != nil {
		return err
	}

	settings.Database = locate(ctx, log, settings.Database)
	job := &monthclose.Job{
		Settings: settings, Clock: businessClock(f.clockOffset), Log: log, Kube: kube,
		Connect: func(ctx context.Context) (*pgxpool.Pool, error) { return postgres.Open(ctx, settings.Database) },
	}
	return job.Run(ctx)
}

// runCloud imports a cloud's bill from a bucket once.
func runCloud(ctx context.Context, f *flags, getenv func(string) string) error {
	settings, err := cloudcosts.FromEnvironment(getenv)
	if err != nil {
		return &settingError{err}
	}
	log := newLogger(f)
	logClockOffset(log, f)
	kube, err := jobClient(f, getenv, chargeGCPercent)
	if err != nil {
		return err
	}

	settings.Database.AllowNewerSchema = true
	settings.Database = locate(ctx, log, settings.Database)
	job := &cloudcosts.Job{
		Settings: settings, Clock: businessClock(f.clockOffset), ClockOffset: f.clockOffset, Log: log, Kube: kube,
		Connect: func(ctx context.Context) (*pgxpool.Pool, error) { return postgres.Open(ctx, settings.Database) },
	}
	return job.Run(ctx)
}

// runCharge charges all Subscriptions once, then drops data past its retention.
func runCharge(ctx context.Context, f *flags, getenv func(string) string) error {
	settings, err := chargerun.FromEnvironment(getenv)
	keep, retentionErr := retention.FromEnvironment(getenv)
	if err := errors.Join(err, retentionErr); err != nil {
		return &settingError{err}
	}
	log := newLogger(f)
	logClockOffset(log, f)
	kube, err := jobClient(f, getenv, chargeGCPercent)
	if err != nil {
		return err
	}
	if readsLegacyReferences(f, getenv) {
		kube = legacyref.Client(kube)
	}

	settings.Database.AllowNewerSchema = true
	settings.Database = locate(ctx, log, settings.Database)
	settings.ClusterID = settings.Database.Owner.ClusterID
	keep.ClusterID = settings.ClusterID
	settled := false
	err = chargerun.Run(ctx, settings, chargerun.Dependencies{
		Client:       kube,
		Clock:        businessClock(f.clockOffset),
		Log:          log,
		OnAllCharged: func() { settled = true },
	})
	if !keep.Enabled() || ctx.Err() != nil {
		return err
	}
	pool, openErr := postgres.Open(ctx, settings.Database)
	if openErr != nil {
		return errors.Join(err, openErr)
	}
	defer postgres.Close(ctx, pool)
	return errors.Join(err, retention.Run(ctx, keep, settled, businessClock(f.clockOffset), log, pool))
}

// jobClient tunes the garbage collector for a job and returns an uncached client.
func jobClient(f *flags, getenv func(string) string, gcPercent int) (client.Client, error) {
	if getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
	// Jobs need only core Events. The full client-go scheme costs several MiB.
	scheme := runtime.NewScheme()
	if err := errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("cannot register the API types: %w", err)
	}
	cfg, err := newRESTConfig(f.maxReconcileRate)
	if err != nil {
		return nil, err
	}
	cfg.DisableCompression = true // Within a cluster, compressing the lists takes longer than sending them.
	kube, err := client.New(cfg, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("cannot create the Kubernetes client: %w", err)
	}
	return kube, nil
}
