// Package options holds the settings that the catalog controllers share. It is
// separate from their parent package, which imports them.
package options

import (
	"time"

	"k8s.io/utils/clock"

	"github.com/provider-finops/provider-finops/internal/catalog/charts"
	"github.com/provider-finops/provider-finops/internal/catalog/registries"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/catalog/resolve"
)

// Options configure the catalog controllers. Start from [Default].
type Options struct {
	reconciler.Options

	// Registries has the clients of Registry objects. It needs a manager, so it is set
	// when the controllers are set up.
	Registries *registries.Pool

	// Preflight caches which artifacts exist in the registries.
	Preflight *preflight.Checker

	// Charts lists the images of Helm charts.
	Charts charts.Inspector

	// Scans tracks the running registry scans.
	Scans *registries.Scans

	// Namespaces restricts the manager's cache. Empty means all namespaces.
	// Consumers in other namespaces are then unknown, so no ComponentVersion may be
	// deleted automatically.
	Namespaces []string

	// DiscoveryWebhookAddress is where registries send notifications. Empty disables
	// the receiver.
	DiscoveryWebhookAddress string

	// DiscoveryParallelism is the number of concurrent requests of one registry scan.
	DiscoveryParallelism int

	// RequireSignedLabels ignores catalog labels in a descriptor that are not
	// marked "signing: true".
	RequireSignedLabels bool

	// PublicCatalogs are the namespaces searched for a dependency, in order, after
	// the dependent's own.
	PublicCatalogs []string

	// ResolveBudget is the number of candidate versions that one resolution may try.
	ResolveBudget int

	// Settle is how long a namespace's catalog must be unchanged before its locks
	// are resolved. SettleMax limits the total wait.
	Settle, SettleMax time.Duration

	// GCGrace is how long a version that was removed from its registry must be
	// unused before it is deleted.
	GCGrace time.Duration

	// AllConsumerNames lists consumers in other namespaces by name in a
	// ComponentVersion's status. Otherwise they are only counted.
	AllConsumerNames bool

	// RegistryBindingStrict blocks a Release whose artifacts are in a registry that
	// is not bound to the Target, or whose images fail the check.
	RegistryBindingStrict bool

	// PruneDelay is how long an unused dependency stays in a Target's index.
	PruneDelay time.Duration

	// PublishGrace is how long a Target waits for a Release to render before it
	// publishes its index without that Release.
	PublishGrace time.Duration

	// WithdrawTimeout is how long the deletion of a Release waits for its removal
	// from every index.
	WithdrawTimeout time.Duration
}

// Default returns the defaults of the flags. The caller sets the embedded
// reconciler.Options.
func Default() Options {
	return Options{
		Preflight:             preflight.New(clock.RealClock{}),
		Charts:                charts.NewRunner(charts.Solarctl).Inspect,
		Scans:                 &registries.Scans{},
		DiscoveryParallelism:  8,
		ResolveBudget:         resolve.DefaultBudget,
		Settle:                5 * time.Second,
		SettleMax:             2 * time.Minute,
		GCGrace:               24 * time.Hour,
		RegistryBindingStrict: true,
		PruneDelay:            15 * time.Minute,
		PublishGrace:          2 * time.Minute,
		WithdrawTimeout:       15 * time.Minute,
	}
}
