package provider

import (
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
)

// Values of --mode.
const (
	modeController = "controller"
	modeAllocation = "cronjob"
	modeCharge     = "collectionjob"
	modeMeters     = "meterjob"
	modeClose      = "closejob"
	modeCloud      = "cloudjob"
	modeCatalog    = "catalog"
	modeAPI        = "api"
	modeUI         = "ui"
)

// Values of --offering-guard.
const (
	guardAll   = "all"
	guardReady = "ready"
)

// kindPattern matches [group/]version/Kind.
var kindPattern = regexp.MustCompile(`^([a-z0-9]([a-z0-9.-]*[a-z0-9])?/)?v[0-9a-z]+/[A-Z][A-Za-z0-9]*$`)

var modes = []string{modeController, modeAllocation, modeCharge, modeMeters, modeClose, modeCloud, modeCatalog, modeAPI, modeUI}

// flags holds the command-line flags. Every mode accepts all of them, so that
// manifests can share one argument list.
type flags struct {
	mode             string
	skipDBConnection bool

	metricsAddress  string
	metricsSecure   bool
	metricsCertPath string
	metricsCertName string
	metricsCertKey  string

	maxAccounts      int
	maxAccountsGiven bool

	webhookAddress  string
	webhookCertPath string
	webhookCertName string
	webhookCertKey  string

	probeAddress   string
	leaderElection bool

	debug            bool
	sync             time.Duration
	poll             time.Duration
	maxReconcileRate int

	costJobNamespaces          string
	priceBookNamespaces        string
	openCostRestartMinInterval time.Duration

	enforceAllowOverride    bool
	detectParentCycles      bool
	offeringGuard           string
	releaseNeverActivated   bool
	builtinReleaseAfter     time.Duration
	targetKinds             string
	targetSameNamespaceOnly bool
	legacyReferences        bool

	clockOffset time.Duration
	cpuProfile  string
	version     bool

	api     apiFlags
	ui      uiFlags
	catalog catalogFlags
	zap     zap.Options
}

// Flags returns the flags of all modes, for the generated reference.
func Flags() *flag.FlagSet { return new(flags).bind() }

func (f *flags) bind() *flag.FlagSet {
	set := flag.NewFlagSet("provider-finops", flag.ContinueOnError)
	set.SetOutput(io.Discard) // Do not print the usage after every error.
	set.Usage = func() { usage(set) }

	set.StringVar(&f.mode, "mode", modeController, "controller, cronjob (collect allocations), collectionjob (charge Subscriptions), meterjob (collect custom meters), closejob (close months and deliver statements), cloudjob (import a cloud's bill), catalog (component catalog), api (billing API) or ui (hosted web page)")
	set.BoolVar(&f.skipDBConnection, "skipDBConnection", false, "run the controllers without PostgreSQL; disables migrations and mirroring")

	set.StringVar(&f.metricsAddress, "metrics-bind-address", "0", "address of the metrics endpoint, such as :8443; 0 disables it")
	set.BoolVar(&f.metricsSecure, "metrics-secure", true, "serve metrics over HTTPS and require RBAC permission to get /metrics")
	set.StringVar(&f.metricsCertPath, "metrics-cert-path", "", "directory of the metrics server certificate (default: a self-signed certificate)")
	set.StringVar(&f.metricsCertName, "metrics-cert-name", "tls.crt", "certificate file name in --metrics-cert-path")
	set.StringVar(&f.metricsCertKey, "metrics-cert-key", "tls.key", "key file name in --metrics-cert-path")
	set.IntVar(&f.maxAccounts, "metrics-max-accounts", 1000, "most accounts, and most budgets of Subscriptions, whose amounts are metrics; 0 exports none, and is the default with --metrics-secure=false")

	set.StringVar(&f.webhookAddress, "webhook-bind-address", ":9443", "address of the webhook server")
	set.StringVar(&f.webhookCertPath, "webhook-cert-path", "", "directory of the webhook certificate (default: TLS_SERVER_CERTS_DIR); webhooks are disabled if neither is set")
	set.StringVar(&f.webhookCertPath, "certs-dir", "", "Crossplane's alias for --webhook-cert-path")
	set.StringVar(&f.webhookCertName, "webhook-cert-name", "tls.crt", "certificate file name in --webhook-cert-path")
	set.StringVar(&f.webhookCertKey, "webhook-cert-key", "tls.key", "key file name in --webhook-cert-path")

	set.StringVar(&f.probeAddress, "health-probe-bind-address", ":8081", "address of the /healthz and /readyz endpoints; 0 disables them")
	set.BoolVar(&f.leaderElection, "leader-elect", false, "enable leader election, so that only one replica reconciles")
	set.BoolVar(&f.leaderElection, "leader-election", false, "Crossplane's alias for --leader-elect")

	set.BoolVar(&f.debug, "debug", false, "enable debug logging, which logs every reconcile")
	set.DurationVar(&f.sync, "sync", time.Hour, "resync period of the informer cache")
	set.DurationVar(&f.poll, "poll", 10*time.Minute, "requeue interval for objects that are up to date")
	set.IntVar(&f.maxReconcileRate, "max-reconcile-rate", defaultReconcileRate, "maximum reconciles per second across all controllers")

	set.StringVar(&f.costJobNamespaces, "costjob-namespaces", "finops-operator-system", "comma-separated namespaces, besides the controller's, whose CostJobs get Secrets with its credentials; * allows all")
	set.StringVar(&f.priceBookNamespaces, "pricebook-namespaces", "", "comma-separated namespaces whose PriceBooks can become active (default: all)")
	set.DurationVar(&f.openCostRestartMinInterval, "opencost-restart-min-interval", 0, "minimum interval between OpenCost restarts; values below 1s mean 1s")

	set.BoolVar(&f.enforceAllowOverride, "enforce-allow-override", false, "ignore a Subscription's onParentDeactivate if its Offering sets allowOverride: false")
	set.BoolVar(&f.detectParentCycles, "detect-parent-cycles", false, "reject Subscriptions whose parents form a cycle, and block existing ones with CircularDependencyDetected")
	set.StringVar(&f.offeringGuard, "offering-guard", guardAll, "which dependents block the deletion of an Offering: all or ready")
	set.BoolVar(&f.releaseNeverActivated, "release-never-activated", false, "remove the finalizer of a deleted Subscription that never activated, without waiting for a charge run")
	set.DurationVar(&f.builtinReleaseAfter, "builtin-release-after", 0, "how long a deleted Subscription waits for a charge collector to exist before the controller charges it and removes its finalizer; 0 disables this")
	set.StringVar(&f.targetKinds, "target-kinds", "", "comma-separated apiVersion/Kind values allowed as targets, such as apps/v1/Deployment (default: all)")
	set.BoolVar(&f.targetSameNamespaceOnly, "target-same-namespace-only", false, "allow only targets in the Subscription's namespace")

	set.BoolVar(&f.legacyReferences, "legacy-reference-namespaces", false, "resolve stored references without a namespace to the referring object's namespace; for migration")

	set.DurationVar(&f.clockOffset, "clock-offset", 0, "offset added to the billing clock; for tests only, as it shifts deactivations and bills future hours")
	set.StringVar(&f.cpuProfile, "cpu-profile", "", "file for a CPU profile in pprof format, which is written on exit; in a pod, it must be on a writable volume")

	set.BoolVar(&f.version, "version", false, "print the module version, which includes the commit, or \"dev\", and exit")

	f.api.bind(set)
	f.ui.bind(set)
	f.catalog.bind(set)
	f.zap.BindFlags(set)
	return set
}

// parse parses and validates the flags. For --help it writes the usage to output and
// returns flag.ErrHelp.
func parse(args []string, output io.Writer) (*flags, error) {
	f := &flags{}
	set := f.bind()
	if err := set.Parse(args); err != nil {
		if errors.Is(err, flag.ErrHelp) {
			set.SetOutput(output)
			set.Usage()
		}
		return nil, err
	}
	set.Visit(func(given *flag.Flag) {
		f.maxAccountsGiven = f.maxAccountsGiven || given.Name == "metrics-max-accounts"
	})
	if f.zap.StacktraceLevel == nil && !f.debug && !f.zap.Development {
		// Log errors without a stack trace unless debugging.
		if err := set.Set("zap-stacktrace-level", "panic"); err != nil {
			return nil, err
		}
	}
	return f, errors.Join(f.check(set)...)
}

// accountLimit returns the number of accounts whose amounts are exported. Amounts are
// confidential, so an endpoint without authorization has them only on request.
func (f *flags) accountLimit() int {
	if f.metricsAddress == "0" || !f.metricsSecure && !f.maxAccountsGiven {
		return 0
	}
	return f.maxAccounts
}

// everyNamespace lifts the limit of --costjob-namespaces.
const everyNamespace = "*"

// secretNamespaces returns the namespaces that get credentials, or nil for all. own is the
// controller's. It is included even if empty, so that an empty flag does not mean all.
func (f *flags) secretNamespaces(own string) []string {
	if f.costJobNamespaces == everyNamespace {
		return nil
	}
	return append(splitNames(f.costJobNamespaces), own)
}

// guard returns the policy selected by --offering-guard.
func (f *flags) guard() offer.Guard {
	if f.offeringGuard == guardReady {
		return offer.GuardReady
	}
	return offer.GuardAll
}

func (f *flags) check(set *flag.FlagSet) []error {
	errs := f.catalog.complete()
	if set.NArg() > 0 {
		errs = append(errs, fmt.Errorf("unexpected argument %q", set.Arg(0)))
	}
	if !slices.Contains(modes, f.mode) {
		errs = append(errs, fmt.Errorf("--mode must be one of %s, not %q", strings.Join(modes, ", "), f.mode))
	}
	if f.maxReconcileRate < 1 {
		errs = append(errs, fmt.Errorf("--max-reconcile-rate must be at least 1, not %d", f.maxReconcileRate))
	}
	if f.maxAccounts < 0 {
		errs = append(errs, fmt.Errorf("--metrics-max-accounts must be 0 or more, not %d", f.maxAccounts))
	}
	if _, _, err := splitAddress(f.webhookAddress); err != nil {
		errs = append(errs, fmt.Errorf("--webhook-bind-address must be an address such as :9443: %w", err))
	}
	errs = append(errs, checkNamespaces("--pricebook-namespaces", splitNames(f.priceBookNamespaces))...)
	if f.costJobNamespaces != everyNamespace {
		errs = append(errs, checkNamespaces("--costjob-namespaces", splitNames(f.costJobNamespaces))...)
	}
	if f.offeringGuard != guardAll && f.offeringGuard != guardReady {
		errs = append(errs, fmt.Errorf("--offering-guard must be %s or %s, not %q", guardAll, guardReady, f.offeringGuard))
	}
	for _, kind := range splitNames(f.targetKinds) {
		if !kindPattern.MatchString(kind) {
			errs = append(errs, fmt.Errorf("--target-kinds must be comma-separated kinds such as v1/ConfigMap or apps/v1/Deployment: %q is invalid", kind))
		}
	}
	for _, d := range []struct {
		name  string
		value time.Duration
	}{{"--opencost-restart-min-interval", f.openCostRestartMinInterval}, {"--builtin-release-after", f.builtinReleaseAfter}} {
		if d.value < 0 {
			errs = append(errs, fmt.Errorf("%s must not be negative, but is %s", d.name, d.value))
		}
	}
	for name, d := range map[string]time.Duration{"--sync": f.sync, "--poll": f.poll} {
		if d <= 0 {
			errs = append(errs, fmt.Errorf("%s must be a positive duration, not %s", name, d))
		}
	}
	return errs
}

// splitNames splits a comma-separated list. It keeps empty items so that validation
// rejects them: a blank list must not mean "all".
func splitNames(list string) []string {
	if list == "" {
		return nil
	}
	names := strings.Split(list, ",")
	for i := range names {
		names[i] = strings.TrimSpace(names[i])
	}
	return names
}

// variablesHelp is also the source of the tables in docs/reference/configuration.md.
//
//go:embed variables.txt
var variablesHelp string

func usage(set *flag.FlagSet) {
	_, _ = fmt.Fprint(set.Output(), `provider-finops bills Kubernetes tenants.

Usage:
  provider-finops [--mode MODE] [flags]
  provider-finops COMMAND [flags] [arguments]

Modes:
  controller     Reconcile FinOpsProviders, PriceBooks, CostJobs, CustomMeters, Offerings and
                 Subscriptions. This is the default.
  cronjob        Collect allocations from OpenCost into PostgreSQL, then exit.
                 Does not charge. Run by a ResourceCostCollection CostJob.
  collectionjob  Charge Subscriptions for fees and collected usage, then exit.
                 Does not query OpenCost. Run by a SubscriptionChargeCollection CostJob.
  meterjob       Collect custom meters from Prometheus into PostgreSQL, then exit.
                 Does not charge. Run by a CustomMeterCollection CostJob.
  closejob       Close the months that are due and deliver their statements, then exit.
                 Run by a MonthClose CostJob.
  cloudjob       Import a cloud's bill from a bucket, then exit.
                 Run by a CloudCostCollection CostJob.
  catalog        Reconcile the component catalog and its releases. Needs neither
                 PostgreSQL nor OpenCost.
  api            Serve bills to tenants as a read-only aggregated Kubernetes API.
  ui             Serve the web page behind an OIDC proxy. Passes each caller's bearer
                 token to the billing API, and has no credentials of its own.

Commands (no cluster access needed):
  verify         Recompute final charges and report differences and gaps
  explain        Show how a charge was computed
  certificate    Generate a self-signed serving certificate
  manifests      Write the CRDs and examples to a directory
  migrate        Upgrade the database schema

Commands that the Helm chart runs in the cluster:
  apply-crds          Create or update the CRDs
  select-database     Generate the database password, and guard against a switch
  collect             Run the collectors for the first time
  remove-finalizers   Remove the provider's finalizers after an uninstall

Run "provider-finops COMMAND --help" for details of a command.

Flags:
`)
	set.PrintDefaults()
	_, _ = fmt.Fprint(set.Output(), "\n", variablesHelp)
}
