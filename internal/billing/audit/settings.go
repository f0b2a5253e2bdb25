package audit

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/config"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// application is the application_name shown in pg_stat_activity.
const application = "provider-finops audit"

// Settings selects the database and cluster to audit.
type Settings struct {
	Database    postgres.Config
	ClusterID   string
	Aggregation string

	// OtherLedgers are other schemas or cluster IDs that hold rows of this cluster.
	// See postgres.Locate.
	OtherLedgers []postgres.Location

	// Grace is passed to CompletenessQuery.Grace.
	Grace time.Duration
}

// FromEnvironment reads the same variables as the collectors. The error lists every
// missing or invalid one.
func FromEnvironment(getenv func(string) string) (Settings, error) {
	v := config.New(getenv)
	s := Settings{Database: v.Database(application), ClusterID: v.ClusterID(), Aggregation: v.Aggregation()}
	limits := v.Limits()
	// The longest that a collector waits for late usage, plus one hourly run.
	s.Grace = limits.SettleDelay + limits.ConfirmAfter + time.Hour
	return s, v.Err()
}
