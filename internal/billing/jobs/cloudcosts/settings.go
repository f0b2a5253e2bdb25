package cloudcosts

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/internal/billing/config"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// Settings is the configuration of a run besides the CostJob's spec.
type Settings struct {
	CostJob  types.NamespacedName
	Database postgres.Config

	// The timeouts for connecting and for the lock, for one request to the API server, and for
	// writing the status.
	DatabaseInit, Kubernetes, StatusUpdate time.Duration

	// Getenv supplies the variables of [SecretKeys].
	Getenv func(string) string

	// Warnings are log messages about invalid values that were replaced by defaults.
	Warnings []string
}

// FromEnvironment reads the settings from environment variables. The error lists every
// missing or invalid one and omits values that may contain a password.
func FromEnvironment(getenv func(string) string) (Settings, error) {
	v := config.New(getenv)
	s := Settings{
		CostJob: v.RequiredCostJob(), Database: v.Database("provider-finops cloud costs"), Getenv: getenv,
		DatabaseInit: v.DatabaseInitTimeout(), Kubernetes: v.KubernetesTimeout(), StatusUpdate: v.StatusUpdateTimeout(),
	}
	s.Database.Owner = v.Owner()
	s.Warnings = v.Warnings()
	return s, v.Err()
}
