package config

import (
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// Trimmed wraps getenv to remove surrounding whitespace and byte order marks,
// except where that could change a stored key or a password.
func Trimmed(getenv func(string) string) func(string) string {
	return func(name string) string {
		value := getenv(name)
		switch name {
		case "CLUSTER_ID", "FINOPS_DB_SCHEMA":
			return value // postgres.Locate trims these unless rows are stored under the untrimmed value.
		case "PGPASSWORD", "PGSSLPASSWORD":
			return value // The role or key may have been created with the same untrimmed value.
		case "OPENCOST_AGGREGATE":
			if key, err := collection.Aggregation(value); err == nil {
				return key
			}
		}
		return postgres.TrimSetting(value)
	}
}
