package config

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// DataSource returns the source of OpenCost's metrics.
func (v *Variables) DataSource() collection.DataSource {
	return collection.DataSource(v.Choice("OPENCOST_DATA_SOURCE", string(collection.SourcePrometheus), string(collection.SourceCollector)))
}

// OpenCostFetchTimeout bounds all requests for one hour.
func (v *Variables) OpenCostFetchTimeout() time.Duration {
	return v.Timeout("OPENCOST_FETCH_TIMEOUT", 2*time.Minute)
}

// DatabaseInsertTimeout bounds one bulk write of allocations.
func (v *Variables) DatabaseInsertTimeout() time.Duration {
	return v.Timeout("DATABASE_INSERT_TIMEOUT", 3*time.Minute)
}
