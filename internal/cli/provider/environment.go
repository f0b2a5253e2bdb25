package provider

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path"
	"strings"

	jobs "github.com/provider-finops/provider-finops/internal/billing/config"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/allocation"
	"github.com/provider-finops/provider-finops/internal/clients/opencost"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/controller/billing/costjob"
	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// podLookback is the CronJob template's default for HOURS_LOOKBACK, the number of
// past hours that each run fetches. It is the only template default that differs
// from the collectors' built-in one.
const podLookback = "5"

// environment holds the controller's environment variables.
type environment struct {
	webhookEnvironment

	postgresDSN         string
	databaseSchema      string
	migrationDir        string
	openCostURL         string
	openCostAuth        opencost.Auth
	openCostDeployment  string
	openCostNamespace   string
	prometheus          prometheus.Config
	clusterID           string
	operatorImage       string
	imagePullSecrets    string
	secretMounts        []costjob.SecretMount
	multiTenantOperator bool
	podVariables        map[string]string
	limits              collection.Limits // As the collector pods will read them.
}

// readEnvironment reads and validates the variables. The error lists every missing or
// invalid one and omits values that may contain a password.
func readEnvironment(getenv func(string) string) (environment, error) {
	e := environment{
		postgresDSN:         getenv("POSTGRES_CONNECTION_STRING"),
		databaseSchema:      getenv("FINOPS_DB_SCHEMA"),
		migrationDir:        getenv("FINOPS_MIGRATION_DIR"),
		openCostURL:         strings.TrimRight(getenv("OPENCOST_CONNECTION_STRING"), "/"),
		openCostAuth:        allocation.OpenCostAuth(getenv),
		openCostDeployment:  getenv("OPENCOST_DEPLOYMENT_NAME"),
		openCostNamespace:   getenv("OPENCOST_DEPLOYMENT_NAMESPACE"),
		prometheus:          prometheus.FromEnvironment(getenv),
		operatorImage:       getenv("OPERATOR_IMAGE"),
		imagePullSecrets:    getenv("IMAGE_PULL_SECRETS"),
		multiTenantOperator: getenv("MTO_ENABLED") == "true",
		webhookEnvironment:  readWebhookEnvironment(getenv),
	}
	e.podVariables = map[string]string{}
	for _, name := range costjob.PodVariables() {
		e.podVariables[name] = getenv(name)
	}

	var errs []error
	// Validate the variables passed to collector pods with the collectors' parser.
	pods := jobs.New(podEnvironment(getenv))
	e.clusterID = pods.ClusterID()
	e.limits = pods.Limits()
	_ = pods.DataSource()                     // Only validated here.
	pods.Duration("VANISHED_GRACE_PERIOD", 0) // Only validated here: a bad value would fail every charge run.
	if err := pods.Err(); err != nil {
		errs = append(errs, err)
	}
	required := []string{"POSTGRES_CONNECTION_STRING", "OPENCOST_CONNECTION_STRING", "OPENCOST_DEPLOYMENT_NAME", "OPENCOST_DEPLOYMENT_NAMESPACE"}
	if e.openCostURL+e.openCostDeployment+e.openCostNamespace == "" && !e.multiTenantOperator {
		required = required[:1] // An installation without OpenCost.
	}
	for _, name := range required {
		if getenv(name) == "" {
			errs = append(errs, fmt.Errorf("environment variable %s must be set", name))
		}
	}
	if err := validatePrometheus(e.prometheus); err != nil {
		errs = append(errs, err)
	}
	if u, err := url.Parse(e.openCostURL); e.openCostURL != "" && (err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https")) {
		errs = append(errs, errors.New("environment variable OPENCOST_CONNECTION_STRING must be a URL such as http://opencost.opencost:9003"))
	} else if err := validateOpenCostAuth(e.openCostAuth, u); err != nil {
		errs = append(errs, err)
	}
	var err error
	if e.secretMounts, err = costjob.ParseSecretMounts(getenv("COLLECTOR_SECRET_MOUNTS")); err != nil {
		errs = append(errs, err)
	}
	if len(errs) > 0 {
		return environment{}, &settingError{errors.Join(errs...)}
	}
	return e, nil
}

// validateOpenCostAuth cannot read the files, which exist only in the collector pods.
// Requiring a path keeps a token that was set by mistake out of the CronJobs.
func validateOpenCostAuth(a opencost.Auth, base *url.URL) error {
	for _, file := range []string{a.TokenFile, a.CAFile} {
		if file != "" && !path.IsAbs(file) {
			return errors.New("environment variables OPENCOST_BEARER_TOKEN_FILE and OPENCOST_CA_FILE must be absolute paths in the collector pods")
		}
	}
	return a.Validate(base)
}

// validatePrometheus accepts no settings at all. It requires paths as validateOpenCostAuth does.
func validatePrometheus(c prometheus.Config) error {
	if c == (prometheus.Config{}) {
		return nil
	}
	for _, file := range []string{c.TokenFile, c.CAFile} {
		if file != "" && !path.IsAbs(file) {
			return errors.New("environment variables PROMETHEUS_BEARER_TOKEN_FILE and PROMETHEUS_CA_FILE must be absolute paths in the controller and the collector pods")
		}
	}
	return c.Validate()
}

// ownPodName returns POD_NAME, else the host name if the process runs in a pod.
func ownPodName(getenv func(string) string) string {
	name := getenv("POD_NAME")
	if name == "" && getenv("KUBERNETES_SERVICE_HOST") != "" {
		name, _ = os.Hostname() // CostJobs report an unknown name.
	}
	return name
}
