package allocation

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/internal/billing/config"
	"github.com/provider-finops/provider-finops/internal/clients/opencost"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

const (
	// defaultResolution is the default of OPENCOST_RESOLUTION.
	defaultResolution = "1m"

	// step is the only supported OpenCost step, because charges are hourly.
	step = "1h"
)

// Timeouts limit the steps of a run.
type Timeouts struct {
	DatabaseInit   time.Duration // Connecting and migrating; also the wait for the lock.
	Kubernetes     time.Duration // Reading the CostJob and the PriceBooks.
	OpenCostFetch  time.Duration // Fetching one hour.
	HTTPClient     time.Duration // One HTTP request, within OpenCostFetch.
	DatabaseInsert time.Duration // Finalizing the rows of earlier runs.
	StatusUpdate   time.Duration // Writing the execution record.
}

// Settings is the configuration of a run.
type Settings struct {
	CostJob types.NamespacedName

	PostgresDSN    string // A secret.
	DatabaseSchema string
	MigrationDir   string
	OpenCostURL    string // May hold a password.
	OpenCostAuth   opencost.Auth

	ClusterID       string
	ClusterIdentity string // The UID of kube-system; empty if unknown.
	Aggregation     string
	DataSource      collection.DataSource
	Resolution      string
	Limits          collection.Limits
	Schedule        hour.Schedule
	ActiveBookFirst bool
	Timeouts        Timeouts

	// Warnings are log messages about invalid values that were replaced by defaults.
	Warnings []string
}

// OpenCostAuth reads the token and CA settings without validating them.
func OpenCostAuth(getenv func(string) string) opencost.Auth {
	getenv = config.Trimmed(getenv)
	return opencost.Auth{
		Token:     getenv("OPENCOST_BEARER_TOKEN"),
		TokenFile: getenv("OPENCOST_BEARER_TOKEN_FILE"),
		CAFile:    getenv("OPENCOST_CA_FILE"),
	}
}

// FromEnvironment reads the settings from environment variables. The error lists every
// missing or invalid one and omits values that may contain a password.
func FromEnvironment(getenv func(string) string) (Settings, error) {
	v := config.New(getenv)
	job := v.RequiredCostJob()
	database := v.Database("")
	owner := v.Owner()
	s := Settings{
		CostJob:         job,
		PostgresDSN:     database.DSN,
		DatabaseSchema:  database.Schema,
		MigrationDir:    database.MigrationDir,
		OpenCostURL:     v.Required("OPENCOST_CONNECTION_STRING"),
		OpenCostAuth:    OpenCostAuth(getenv),
		ClusterID:       owner.ClusterID,
		ClusterIdentity: owner.Identity,
		Aggregation:     v.Aggregation(),
		DataSource:      v.DataSource(),
		ActiveBookFirst: v.Choice("PRICEBOOK_RESOLUTION", "namespace", "active") == "active",
		Limits:          v.Limits(),
		Schedule:        v.Schedule(job),
		Timeouts: Timeouts{
			DatabaseInit:   v.DatabaseInitTimeout(),
			Kubernetes:     v.KubernetesTimeout(),
			OpenCostFetch:  v.OpenCostFetchTimeout(),
			HTTPClient:     v.Timeout("HTTP_CLIENT_TIMEOUT", opencost.DefaultTimeout),
			DatabaseInsert: v.DatabaseInsertTimeout(),
			StatusUpdate:   v.StatusUpdateTimeout(),
		},

		// OpenCost silently replaces an invalid resolution with its default.
		Resolution: v.DurationInRange("OPENCOST_RESOLUTION", defaultResolution, "a duration of up to an hour such as 1m", time.Nanosecond, hour.Length),
	}
	// OPENCOST_STEP is only validated.
	_ = v.DurationInRange("OPENCOST_STEP", step, "1h", hour.Length, hour.Length)

	s.Warnings = v.Warnings()
	if err := v.Err(); err != nil {
		return Settings{}, err
	}
	return s, nil
}
