package provider

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/chargerun"
	"github.com/provider-finops/provider-finops/internal/billing/objects/legacyref"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/costjob"
	"github.com/provider-finops/provider-finops/internal/controller/billing/subscription"
	finops "github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

// settleWait limits the wait for the database and the charge lock before a retry.
const settleWait = 30 * time.Second

// A settler writes the last charges of deleted Subscriptions from inside the
// controller, so that their deletion can finish in a cluster without a charge
// CostJob.
type settler struct {
	settings chargerun.Settings
	deps     chargerun.Dependencies
}

// newSettler returns the Settler for --builtin-release-after, or nil if that flag or
// the database is disabled. It uses the settings of a collector pod and an uncached
// client.
func newSettler(mgr ctrl.Manager, f *flags, getenv func(string) string, db postgres.Config, now clock.PassiveClock, log logr.Logger) (subscription.Settler, error) {
	if f.builtinReleaseAfter == 0 || f.skipDBConnection {
		return nil, nil //nolint:nilnil // A nil Settler disables the feature.
	}
	settings, err := chargerun.FromEnvironment(podEnvironment(getenv))
	if err != nil {
		return nil, &settingError{err}
	}
	db.Application = settings.Database.Application
	settings.Database = db
	settings.ClusterID = db.Owner.ClusterID
	settings.DatabaseInitTimeout = settleWait
	kube, err := client.New(mgr.GetConfig(), client.Options{HTTPClient: mgr.GetHTTPClient(), Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper()})
	if err != nil {
		return nil, fmt.Errorf("cannot set up the client that settles Subscriptions: %w", err)
	}
	if readsLegacyReferences(f, getenv) {
		kube = legacyref.Client(kube)
	}
	return &settler{settings, chargerun.Dependencies{Client: kube, Clock: now, Log: log.WithName("settle")}}, nil
}

// podEnvironment restricts getenv to the variables that collector pods receive.
func podEnvironment(getenv func(string) string) func(string) string {
	database := []string{"POSTGRES_CONNECTION_STRING", "FINOPS_DB_SCHEMA", "FINOPS_MIGRATION_DIR", "CLUSTER_ID"}
	return func(name string) string {
		switch value := getenv(name); {
		case name == "HOURS_LOOKBACK" && value == "":
			return podLookback
		case slices.Contains(database, name), slices.Contains(costjob.PodVariables(), name):
			return value
		}
		return ""
	}
}

// Settle writes the final charges of a Subscription and removes its finalizer.
func (s *settler) Settle(ctx context.Context, key types.NamespacedName, uid types.UID) (finops.Blocker, error) {
	return chargerun.Release(ctx, s.settings, s.deps, chargerun.Target{Key: key, UID: uid})
}

// SettleMissing writes the last charges of Subscriptions that disappeared while they
// were still billed, for example because a user removed the finalizer.
func (s *settler) SettleMissing(ctx context.Context) error {
	return chargerun.SettleMissing(ctx, s.settings, s.deps)
}
