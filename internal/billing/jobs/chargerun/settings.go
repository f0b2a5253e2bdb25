package chargerun

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/internal/billing/config"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

// application is the application_name of a run's database sessions.
const application = "provider-finops charges"

// DefaultVanishedGracePeriod leaves time to restore a cluster that was lost over a weekend.
const DefaultVanishedGracePeriod = 72 * time.Hour

// Settings configure a run.
type Settings struct {
	Database  postgres.Config
	ClusterID string

	// CostJob owns the run. It is empty for a manual run.
	CostJob types.NamespacedName

	// Schedule determines which hour the run treats as the current one.
	Schedule hour.Schedule

	// Aggregation selects the allocation rows to charge.
	Aggregation string

	// Limits must match the allocation collector's; they determine which hours of usage are final.
	Limits collection.Limits

	// ActiveBookFirst selects the PriceBook of declared meters; see rates.Resolver.
	ActiveBookFirst bool

	// MaxAmount is the largest plausible amount of one row. Larger charges are withheld (parked).
	MaxAmount money.Micros

	// VanishedGracePeriod is how long a Subscription that disappeared without a
	// deactivation can be restored before its last charges are written. Zero does not wait.
	VanishedGracePeriod time.Duration

	DatabaseInitTimeout        time.Duration
	KubernetesOperationTimeout time.Duration
	StatusUpdateTimeout        time.Duration

	// Warnings are log messages about invalid values that were replaced by defaults.
	Warnings []string
}

// FromEnvironment reads the settings from environment variables. The error names
// every missing or invalid variable. An invalid timeout falls back to its default.
func FromEnvironment(getenv func(string) string) (Settings, error) {
	v := config.New(getenv)
	job := v.CostJob()
	owner := v.Owner()
	s := Settings{
		Database:                   v.Database(application),
		ClusterID:                  owner.ClusterID,
		CostJob:                    job,
		Schedule:                   v.Schedule(job),
		Aggregation:                v.Aggregation(),
		Limits:                     v.Limits(),
		ActiveBookFirst:            v.Choice("PRICEBOOK_RESOLUTION", "namespace", "active") == "active",
		MaxAmount:                  money.Micros(v.Int("MAX_CHARGE_MICROS", "micros", 1, int64(charge.DefaultMaxAmount))),
		VanishedGracePeriod:        v.Duration("VANISHED_GRACE_PERIOD", DefaultVanishedGracePeriod),
		DatabaseInitTimeout:        v.DatabaseInitTimeout(),
		KubernetesOperationTimeout: v.KubernetesTimeout(),
		StatusUpdateTimeout:        v.StatusUpdateTimeout(),
	}
	s.Database.Owner = owner
	s.Warnings = v.Warnings()
	return s, v.Err()
}

// hasCostJob reports whether the run belongs to a CostJob.
func (s Settings) hasCostJob() bool { return s.CostJob.Name != "" && s.CostJob.Namespace != "" }
