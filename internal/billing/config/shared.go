package config

import (
	"time"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// Defaults for unset variables.
const (
	defaultLookbackHours = 2
	defaultBackfillHours = 72
	defaultConfirmAfter  = 3 * time.Hour
)

// Database returns the PostgreSQL configuration with the given application_name.
func (v *Variables) Database(application string) postgres.Config {
	return postgres.Config{
		DSN:          v.Required("POSTGRES_CONNECTION_STRING"),
		Schema:       v.getenv("FINOPS_DB_SCHEMA"),
		MigrationDir: v.getenv("FINOPS_MIGRATION_DIR"),
		Application:  application,
	}
}

// MaxClusterID is the maximum length of a cluster id in bytes. The id is part of every
// key, and PostgreSQL limits the size of index entries.
const MaxClusterID = 253

// ClusterID returns the id that scopes all rows. It is untrimmed; see postgres.Locate.
func (v *Variables) ClusterID() string {
	id := v.Text("CLUSTER_ID", postgres.DefaultClusterID)
	if len(postgres.TrimSetting(id)) > MaxClusterID || !utf8.ValidString(id) {
		v.errorf("CLUSTER_ID", "must be text of at most %d bytes, not %d bytes that begin with %.20q", MaxClusterID, len(id), id)
	}
	return id
}

// Owner identifies the cluster that a run writes for. A manual run may omit
// CLUSTER_IDENTITY.
func (v *Variables) Owner() postgres.Owner {
	return postgres.Owner{ClusterID: v.ClusterID(), Identity: v.getenv("CLUSTER_IDENTITY")}
}

// Aggregation returns the OpenCost aggregation in the canonical form that keys
// allocation rows.
func (v *Variables) Aggregation() string {
	const name = "OPENCOST_AGGREGATE"
	list, err := collection.Aggregation(v.Text(name, collection.DefaultAggregation))
	if err != nil {
		v.errorf(name, "is invalid: %w", err)
	}
	return list
}

// Limits returns the lookback and finalization limits. Both collectors must use the
// same values.
func (v *Variables) Limits() collection.Limits {
	return collection.Limits{
		LookbackHours: v.hours("HOURS_LOOKBACK", defaultLookbackHours),
		BackfillHours: v.hours("MAX_BACKFILL_HOURS", defaultBackfillHours),
		SettleDelay:   v.Duration("SETTLE_DELAY", 0),
		ConfirmAfter:  v.Duration("EMPTY_CONFIRM_AFTER", defaultConfirmAfter),
	}
}

// CostJob returns the CostJob that owns the run. Unset parts are empty.
func (v *Variables) CostJob() types.NamespacedName {
	return types.NamespacedName{Namespace: v.getenv("COSTJOB_NAMESPACE"), Name: v.getenv("COSTJOB_NAME")}
}

// RequiredCostJob is like CostJob, but records an error for each unset part.
func (v *Variables) RequiredCostJob() types.NamespacedName {
	return types.NamespacedName{Namespace: v.Required("COSTJOB_NAMESPACE"), Name: v.Required("COSTJOB_NAME")}
}

// Schedule returns the inputs that determine the hour of a run. The CronJob name must match
// the one that the CostJob controller creates.
func (v *Variables) Schedule(job types.NamespacedName) hour.Schedule {
	h := hour.Schedule{Scheduled: v.getenv("SCHEDULED_TIMESTAMP"), Job: v.getenv("JOB_NAME")}
	if job.Name != "" {
		h.CronJob = job.Name + "-cronjob"
	}
	return h
}

// DatabaseInitTimeout bounds connecting, migrations included, and waiting for
// another run.
func (v *Variables) DatabaseInitTimeout() time.Duration {
	return v.Timeout("DATABASE_INIT_TIMEOUT", 2*time.Minute)
}

// KubernetesTimeout bounds each Kubernetes API operation.
func (v *Variables) KubernetesTimeout() time.Duration {
	return v.Timeout("K8S_OPERATION_TIMEOUT", time.Minute)
}

// StatusUpdateTimeout bounds writing the execution record.
func (v *Variables) StatusUpdateTimeout() time.Duration {
	return v.Timeout("STATUS_UPDATE_TIMEOUT", time.Minute)
}
