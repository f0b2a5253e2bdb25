package provider

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	catalogwebhook "github.com/provider-finops/provider-finops/internal/webhook/catalog"
)

// Values of --consumer-names.
const (
	consumersSameNamespace = "same-namespace"
	consumersAll           = "all"
)

// catalogFlags holds the flags that only --mode=catalog reads.
type catalogFlags struct {
	options options.Options
	webhook catalogwebhook.Settings

	// complete copies these to options.
	namespaces, publicCatalogs, consumerNames string
}

func (c *catalogFlags) bind(set *flag.FlagSet) {
	c.options = options.Default()
	o := &c.options

	set.StringVar(&c.namespaces, "namespaces", "", "catalog: comma-separated namespaces to watch, including the public catalogs; consumers elsewhere are then unknown, so no ComponentVersion is deleted automatically (default: all)")

	set.StringVar(&o.DiscoveryWebhookAddress, "discovery-webhook-address", "", "catalog: address that receives registry notifications, such as :8082 (default: disabled)")
	set.IntVar(&o.DiscoveryParallelism, "discovery-parallelism", o.DiscoveryParallelism, "catalog: concurrent requests of a registry scan")
	set.BoolVar(&o.RequireSignedLabels, "require-signed-labels", false, "catalog: ignore catalog labels in a descriptor that lack signing: true; signatures are not verified")

	set.StringVar(&c.publicCatalogs, "public-catalogs", "", "catalog: comma-separated namespaces searched for a dependency, in order, after the dependent's own; each needs a ReferenceGrant")
	set.IntVar(&o.ResolveBudget, "resolve-budget", o.ResolveBudget, "catalog: candidate versions that one resolution may try")
	set.DurationVar(&o.Settle, "settle", o.Settle, "catalog: how long a namespace's catalog must be unchanged before its locks are resolved")
	set.DurationVar(&o.SettleMax, "settle-max", o.SettleMax, "catalog: longest wait for --settle and for a running scan")

	set.DurationVar(&o.GCGrace, "gc-grace", o.GCGrace, "catalog: how long a discovered version that left its registry must be unused before it is deleted")
	set.StringVar(&c.consumerNames, "consumer-names", consumersSameNamespace, "catalog: which consumers a ComponentVersion's status names: same-namespace, or all, which reveals those in other namespaces")

	set.BoolVar(&o.RegistryBindingStrict, "registry-binding-strict", o.RegistryBindingStrict, "catalog: block a Release whose artifacts are in a registry that is not bound to the Target, or whose images fail the check")
	set.DurationVar(&o.PruneDelay, "prune-delay", o.PruneDelay, "catalog: how long an unused dependency stays in a Target's index")
	set.DurationVar(&o.PublishGrace, "publish-grace", o.PublishGrace, "catalog: how long a Target waits for a Release to render before it publishes without it")
	set.DurationVar(&o.WithdrawTimeout, "withdraw-timeout", o.WithdrawTimeout, "catalog: how long the deletion of a Release waits for its removal from every index")

	set.BoolVar(&c.webhook.RequireKnownLayer, "require-known-layer", false, "catalog: require the infrastructure permission to refer to a ComponentVersion that does not exist yet")
}

// complete fills in c.options after parsing, and returns an error per invalid flag.
func (c *catalogFlags) complete() []error {
	o := &c.options
	o.Namespaces = splitNames(c.namespaces)
	o.PublicCatalogs = splitNames(c.publicCatalogs)
	o.AllConsumerNames = c.consumerNames == consumersAll

	errs := slices.Concat(checkNamespaces("--namespaces", o.Namespaces), checkNamespaces("--public-catalogs", o.PublicCatalogs))
	require := func(ok bool, format string, args ...any) {
		if !ok {
			errs = append(errs, fmt.Errorf(format, args...))
		}
	}
	for _, ns := range o.PublicCatalogs {
		require(len(o.Namespaces) == 0 || slices.Contains(o.Namespaces, ns), "--namespaces must include the public catalog %q", ns)
	}
	require(o.AllConsumerNames || c.consumerNames == consumersSameNamespace,
		"--consumer-names must be %s or %s, not %q", consumersSameNamespace, consumersAll, c.consumerNames)
	require(o.ResolveBudget > 0, "--resolve-budget must be at least 1, not %d", o.ResolveBudget)
	require(o.DiscoveryParallelism > 0, "--discovery-parallelism must be at least 1, not %d", o.DiscoveryParallelism)
	require(o.SettleMax >= o.Settle, "--settle-max must be at least --settle (%s), not %s", o.Settle, o.SettleMax)
	periods := map[string]time.Duration{
		"--settle": o.Settle, "--gc-grace": o.GCGrace, "--prune-delay": o.PruneDelay, "--publish-grace": o.PublishGrace, "--withdraw-timeout": o.WithdrawTimeout,
	}
	for _, name := range slices.Sorted(maps.Keys(periods)) {
		require(periods[name] >= 0, "%s must not be negative, but is %s", name, periods[name])
	}
	if o.DiscoveryWebhookAddress != "" {
		_, _, err := splitAddress(o.DiscoveryWebhookAddress)
		require(err == nil, "--discovery-webhook-address must be an address such as :8082: %w", err)
	}
	return errs
}

func checkNamespaces(flagName string, namespaces []string) []error {
	var errs []error
	for _, ns := range namespaces {
		if len(validation.IsDNS1123Label(ns)) > 0 {
			errs = append(errs, fmt.Errorf("%s must be comma-separated namespace names: %q is invalid", flagName, ns))
		}
	}
	return errs
}
