package costjob

import (
	_ "embed"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/controller/billing/opencost"
	"github.com/provider-finops/provider-finops/internal/core/billing/schedule"
)

//go:embed cronjob.yaml
var templateYAML []byte

const (
	cronJobSuffix = "-cronjob"
	container     = "loader"
)

// Settings configure the CronJobs from the controller's environment.
type Settings struct {
	// Image is the collector image (OPERATOR_IMAGE). If it is empty, the image of
	// the pod PodName is used.
	Image string

	// PodName is the controller's own pod in Namespace. Empty if unknown.
	PodName string

	// ImagePullSecrets is a JSON array of local object references
	// (IMAGE_PULL_SECRETS), or empty for podPullSecrets.
	ImagePullSecrets string

	// podPullSecrets are those of the controller's pod, if Image was taken from it.
	podPullSecrets []corev1.LocalObjectReference

	// SecretMounts are added to every pod.
	SecretMounts []SecretMount

	// SecretNamespaces are those into which credentials are copied. Empty means all namespaces.
	SecretNamespaces []string

	// PostgresDSN is copied into each CostJob's Secret.
	PostgresDSN string

	// OpenCostURL is copied into a Secret of each CostJob. It may hold a password.
	OpenCostURL string

	// OpenCostToken is a bearer token. It is copied into the same Secret, for the
	// CostJobs that query OpenCost.
	OpenCostToken string

	// Prometheus is passed to CustomMeterCollection CostJobs: its files and its region
	// as values, and the rest in a Secret.
	Prometheus prometheus.Config

	// OpenCost is the Deployment from which the data source is derived. The zero
	// value disables that.
	OpenCost opencost.Installation

	// ClusterID is stored in every row. The pods must use the controller's, so that
	// their rows join with those of the controller.
	ClusterID string

	// ClusterIdentity uniquely identifies the cluster, so that two clusters with the
	// same ClusterID cannot modify each other's rows. Empty if unknown.
	ClusterIdentity string

	// DatabaseSchema is the PostgreSQL schema; empty uses the connection's default.
	DatabaseSchema string

	// Variables holds the values of [PodVariables], which are passed to the pods
	// unchanged.
	Variables map[string]string

	// ClockOffset shifts the pods' billing clock to match the controller's. For
	// tests only.
	ClockOffset time.Duration

	// Namespace contains the controller and the pods' default ServiceAccount. Empty
	// if unknown.
	Namespace string
}

// LegacyReferences passes --legacy-reference-namespaces to the pods, which must
// resolve references as the controller does.
const LegacyReferences = "LEGACY_REFERENCE_NAMESPACES"

// PodVariables lists the environment variables that the pods inherit from the
// controller. They are not CostJob fields because pods with different values
// would undo each other's work.
func PodVariables() []string {
	return []string{
		"HOURS_LOOKBACK", "MAX_BACKFILL_HOURS", "SETTLE_DELAY", "EMPTY_CONFIRM_AFTER", "PRICEBOOK_RESOLUTION",
		"MAX_CHARGE_MICROS", "VANISHED_GRACE_PERIOD", "ALLOCATION_RETENTION_DAYS", "CHARGE_RETENTION_DAYS", LegacyReferences, dataSourceVariable,
		"OPENCOST_BEARER_TOKEN_FILE", "OPENCOST_CA_FILE",
	}
}

// cronJob fills the template for a CostJob.
func (s Settings) cronJob(j *v1alpha1.CostJob) (*batchv1.CronJob, error) {
	c := &batchv1.CronJob{}
	if err := yaml.UnmarshalStrict(templateYAML, c); err != nil {
		return nil, errors.Wrap(err, "cannot read the CronJob template")
	}
	pull, err := s.pullSecrets()
	if err != nil {
		return nil, err
	}

	c.Namespace = j.Namespace
	c.Name = cronJobName(j)
	for _, m := range []*metav1.ObjectMeta{&c.ObjectMeta, &c.Spec.JobTemplate.ObjectMeta, &c.Spec.JobTemplate.Spec.Template.ObjectMeta} {
		// gather limits the name to 44 characters, so it fits in a label value.
		m.Labels[v1alpha1.LabelCostJob] = j.Name
		m.Labels[v1alpha1.LabelCostJobType] = string(j.Spec.Type)
	}
	c.Spec.Schedule, _ = schedule.Of(j.Spec.Interval.Duration)

	pod := &c.Spec.JobTemplate.Spec.Template.Spec
	pod.ImagePullSecrets = pull
	if account := j.Annotations[v1alpha1.AnnotationServiceAccount]; account != "" {
		pod.ServiceAccountName = account
	}

	i := slices.IndexFunc(pod.Containers, func(c corev1.Container) bool { return c.Name == container })
	if i < 0 {
		return nil, errors.Errorf("cannot find container %q in the CronJob template", container)
	}
	loader := &pod.Containers[i]
	loader.Image = s.Image
	mountSecrets(pod, loader, s.SecretMounts)
	loader.Args = []string{"--mode=" + mode(j.Spec.Type)}
	if s.ClockOffset != 0 {
		loader.Args = append(loader.Args, "--clock-offset="+s.ClockOffset.String())
	}
	loader.Env = mergeEnv(loader.Env, s.env(j))
	if j.Spec.Resources != nil {
		loader.Resources = *j.Spec.Resources.DeepCopy()
	}
	c.Spec.JobTemplate.Spec.ActiveDeadlineSeconds = new(max(deadlineSeconds(c), minDeadlineSeconds(j)))

	return c, nil
}

func mode(t v1alpha1.CostJobType) string {
	if t == v1alpha1.CostJobTypeSubscriptionChargeCollection {
		return "collectionjob"
	}
	if t == v1alpha1.CostJobTypeCustomMeterCollection {
		return "meterjob"
	}
	if t == v1alpha1.CostJobTypeMonthClose {
		return "closejob"
	}
	if t == v1alpha1.CostJobTypeCloudCostCollection {
		return "cloudjob"
	}

	return "cronjob"
}

// env returns the variables that depend on the CostJob or the controller.
func (s Settings) env(j *v1alpha1.CostJob) []corev1.EnvVar {
	env := []corev1.EnvVar{
		{Name: "COSTJOB_NAME", Value: j.Name},
		{Name: "COSTJOB_NAMESPACE", Value: j.Namespace},
		databaseURL.envVar(j),
	}
	var optional []corev1.EnvVar
	for i, v := range s.source(j) {
		ref := v.envVar(j)
		if i == 0 {
			env = append(env, ref)
			continue
		}
		ref.ValueFrom.SecretKeyRef.Optional = new(true) // A user's own Secret may have only the URL.
		optional = append(optional, ref)
	}
	env = append(env, corev1.EnvVar{Name: "OPERATOR_IMAGE", Value: s.Image}, corev1.EnvVar{Name: "CLUSTER_ID", Value: s.ClusterID})
	env = append(env, optional...)
	for _, v := range []corev1.EnvVar{
		{Name: prometheus.TokenFileVariable, Value: s.Prometheus.TokenFile},
		{Name: prometheus.CAFileVariable, Value: s.Prometheus.CAFile},
		{Name: prometheus.SigV4RegionVariable, Value: s.Prometheus.SigV4Region},
	} {
		if v.Value != "" && j.Spec.Type == v1alpha1.CostJobTypeCustomMeterCollection {
			env = append(env, v)
		}
	}
	timeouts := []struct {
		name  string
		value *metav1.Duration
	}{
		{"DATABASE_INIT_TIMEOUT", j.Spec.DatabaseInitTimeout},
		{"K8S_OPERATION_TIMEOUT", j.Spec.KubernetesOperationTimeout},
		{"OPENCOST_FETCH_TIMEOUT", j.Spec.OpenCostFetchTimeout},
		{"DATABASE_INSERT_TIMEOUT", j.Spec.DatabaseInsertTimeout},
		{"STATUS_UPDATE_TIMEOUT", j.Spec.StatusUpdateTimeout},
		{"HTTP_CLIENT_TIMEOUT", j.Spec.HTTPClientTimeout},
	}
	for _, t := range timeouts {
		if t.value != nil {
			env = append(env, corev1.EnvVar{Name: t.name, Value: t.value.Duration.String()})
		}
	}
	if s.ClusterIdentity != "" {
		env = append(env, corev1.EnvVar{Name: "CLUSTER_IDENTITY", Value: s.ClusterIdentity})
	}
	if s.DatabaseSchema != "" {
		env = append(env, corev1.EnvVar{Name: "FINOPS_DB_SCHEMA", Value: s.DatabaseSchema})
	}
	for _, name := range PodVariables() {
		if value := s.Variables[name]; value != "" {
			env = append(env, corev1.EnvVar{Name: name, Value: value})
		}
	}

	return append(env, userSecretsEnv(j)...)
}

// mergeEnv overrides template variables by name. It replaces whole entries,
// because value and valueFrom are mutually exclusive.
func mergeEnv(template, computed []corev1.EnvVar) []corev1.EnvVar {
	merged := slices.Clone(template)
	for _, v := range computed {
		if i := slices.IndexFunc(merged, func(t corev1.EnvVar) bool { return t.Name == v.Name }); i >= 0 {
			merged[i] = v
			continue
		}
		merged = append(merged, v)
	}

	return merged
}

func (s Settings) pullSecrets() ([]corev1.LocalObjectReference, error) {
	if s.ImagePullSecrets == "" {
		return s.podPullSecrets, nil
	}
	var refs []corev1.LocalObjectReference
	if err := json.Unmarshal([]byte(s.ImagePullSecrets), &refs); err != nil {
		return nil, errors.Wrap(err, "cannot read IMAGE_PULL_SECRETS as a JSON array of object references")
	}

	return refs, nil
}

// withVariable returns a copy of the settings with one of the Variables replaced.
func (s Settings) withVariable(name, value string) Settings {
	variables := map[string]string{}
	maps.Copy(variables, s.Variables)
	variables[name] = value
	s.Variables = variables

	return s
}

// variable returns the literal value of a collector variable in a CronJob, empty
// if it is unset or the CronJob is nil.
func variable(c *batchv1.CronJob, name string) string {
	if c == nil {
		return ""
	}
	for _, loader := range c.Spec.JobTemplate.Spec.Template.Spec.Containers {
		for _, v := range loader.Env {
			if loader.Name == container && v.Name == name {
				return v.Value
			}
		}
	}

	return ""
}

func cronJobName(j *v1alpha1.CostJob) string { return j.Name + cronJobSuffix }
