package metering

import (
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/internal/billing/config"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// Timeouts limit the steps of a run.
type Timeouts struct {
	DatabaseInit   time.Duration // Connecting and migrating; also the wait for the lock.
	Kubernetes     time.Duration // One request to the API server.
	HTTPClient     time.Duration // One request to Prometheus.
	DatabaseInsert time.Duration // Storing one hour.
	StatusUpdate   time.Duration // Writing the execution record.
}

// Settings is the configuration of a run. Database and Prometheus hold secrets.
type Settings struct {
	CostJob    types.NamespacedName
	Database   postgres.Config
	Prometheus prometheus.Config

	Limits          collection.Limits
	Schedule        hour.Schedule
	ActiveBookFirst bool
	Timeouts        Timeouts

	// Warnings are log messages about invalid values that were replaced by defaults.
	Warnings []string
}

// FromEnvironment reads the settings from environment variables. The error lists every
// missing or invalid one and omits values that may contain a password.
func FromEnvironment(getenv func(string) string) (Settings, error) {
	v := config.New(getenv)
	job := v.RequiredCostJob()
	s := Settings{
		CostJob:         job,
		Database:        v.Database("provider-finops meters"),
		Prometheus:      prometheus.FromEnvironment(config.Trimmed(getenv)),
		ActiveBookFirst: v.Choice("PRICEBOOK_RESOLUTION", "namespace", "active") == "active",
		Limits:          v.Limits(),
		Schedule:        v.Schedule(job),
		Timeouts: Timeouts{
			DatabaseInit:   v.DatabaseInitTimeout(),
			Kubernetes:     v.KubernetesTimeout(),
			HTTPClient:     v.Timeout("HTTP_CLIENT_TIMEOUT", prometheus.DefaultTimeout),
			DatabaseInsert: v.DatabaseInsertTimeout(),
			StatusUpdate:   v.StatusUpdateTimeout(),
		},
	}
	s.Database.Owner = v.Owner()
	s.Warnings = v.Warnings()

	var invalid error
	if v.Required(prometheus.URLVariable) != "" {
		invalid = s.Prometheus.Validate()
	}
	if err := errors.Join(v.Err(), invalid); err != nil {
		return Settings{}, err
	}
	return s, nil
}
