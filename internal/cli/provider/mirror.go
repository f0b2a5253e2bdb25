package provider

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/controller/billing/database"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
)

// newMirror adds these runnables to the manager: the database connection, the
// watchers that export metrics from it, and the mirror, which records the history of
// Offerings and Subscriptions in it. Both results are nil with --skipDBConnection.
func newMirror(ctx context.Context, mgr ctrl.Manager, f *flags, env environment, db postgres.Config, now clock.PassiveClock) (*mirror.Mirror, *database.Watcher, error) {
	if f.skipDBConnection {
		return nil, nil, nil // A nil Mirror and a nil Watcher are no-ops.
	}
	log := mgr.GetLogger().WithName("database")
	db.OnMigrated = func(from, to uint) { log.Info("upgraded the schema", "from", from, "to", to) }
	connection, err := database.New(ctx, db, now, logging.NewLogrLogger(log))
	if err != nil {
		return nil, nil, &settingError{fmt.Errorf("cannot use POSTGRES_CONNECTION_STRING: %w", err)}
	}
	watcher := database.NewWatcher(connection, env.clusterID, env.limits, now, logging.NewLogrLogger(log))
	if err := errors.Join(mgr.Add(connection), mgr.Add(watcher), watcher.Register(metrics.Registry)); err != nil {
		return nil, nil, fmt.Errorf("cannot add the database connection: %w", err)
	}
	if limit := f.accountLimit(); limit > 0 {
		amounts := database.NewSpendingWatcher(connection, env.clusterID, limit, now, logging.NewLogrLogger(log))
		if err := errors.Join(mgr.Add(amounts), amounts.Register(metrics.Registry)); err != nil {
			return nil, nil, fmt.Errorf("cannot add the account metrics: %w", err)
		}
	} else if !f.metricsSecure && !f.maxAccountsGiven {
		log.Info("the metrics have no amounts, because --metrics-secure=false lets anyone read them; set --metrics-max-accounts to export them anyway")
	}
	m := mirror.New(connection, env.clusterID, now)
	if err := mgr.Add(m); err != nil {
		return nil, nil, fmt.Errorf("cannot add the mirror: %w", err)
	}
	return m, watcher, nil
}

// addClusterRecorder adds a runnable that stores the controller's lifecycle flags (rules)
// and namespace UIDs for "kubectl finops". It does nothing without a database.
func addClusterRecorder(mgr ctrl.Manager, m *mirror.Mirror, rules gate.Rules, clockOffset time.Duration) error {
	if m == nil {
		return nil
	}
	return mgr.Add(mirror.ClusterRecorder{
		Mirror: m, Live: mgr.GetAPIReader(), Rules: rules, ClockOffset: clockOffset, Log: mgr.GetLogger().WithName("database"),
	})
}
