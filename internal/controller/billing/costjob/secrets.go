package costjob

import (
	"context"
	"slices"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/cloudcosts"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/monthclose"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/podsecret"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/prometheus"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
)

// A credential is a variable that the pods read from a Secret. PostgreSQL, OpenCost and
// Prometheus have separate Secrets, so that users can supply one without the others.
type credential struct {
	suffix string // Appended to the CostJob name to name the Secret.
	key    string // Secret key and variable name.
}

var (
	databaseURL   = credential{"-costjob-secret", "POSTGRES_CONNECTION_STRING"}
	openCostURL   = credential{"-costjob-opencost", "OPENCOST_CONNECTION_STRING"}
	openCostToken = credential{openCostURL.suffix, "OPENCOST_BEARER_TOKEN"}

	prometheusURL     = credential{"-costjob-prometheus", prometheus.URLVariable}
	prometheusToken   = credential{prometheusURL.suffix, prometheus.TokenVariable}
	prometheusHeaders = credential{prometheusURL.suffix, prometheus.HeadersVariable}
)

func (c credential) envVar(j *v1alpha1.CostJob) corev1.EnvVar {
	return corev1.EnvVar{Name: c.key, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{
		LocalObjectReference: corev1.LocalObjectReference{Name: j.Name + c.suffix}, Key: c.key,
	}}}
}

func (c credential) secret(j *v1alpha1.CostJob, value string) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: j.Namespace,
			Name:      j.Name + c.suffix,
			Labels: map[string]string{
				labelManagedBy:            managedBy,
				v1alpha1.LabelCostJob:     j.Name,
				v1alpha1.LabelCostJobType: string(j.Spec.Type),
			},
		},
		Type: corev1.SecretTypeOpaque,
		Data: map[string][]byte{c.key: []byte(value)},
	}
}

// A setting is the value of a credential.
type setting struct {
	credential

	value string
}

// source returns the credentials of the server that a CostJob queries, starting with the
// URL. Charge CostJobs have always had OpenCost's URL, although they do not use it.
func (s Settings) source(j *v1alpha1.CostJob) []setting {
	all := []setting{{openCostURL, strings.TrimRight(s.OpenCostURL, "/")}}
	switch {
	case j.Spec.Type == v1alpha1.CostJobTypeCustomMeterCollection:
		all = []setting{{prometheusURL, s.Prometheus.URL}, {prometheusToken, s.Prometheus.Token}, {prometheusHeaders, s.Prometheus.Headers}}
	case j.Spec.Type == v1alpha1.CostJobTypeMonthClose, j.Spec.Type == v1alpha1.CostJobTypeCloudCostCollection:
		return nil
	case objects.QueriesOpenCost(j):
		all = append(all, setting{openCostToken, s.OpenCostToken})
	}
	return slices.DeleteFunc(all, func(v setting) bool { return v.value == "" })
}

// checkSource fails for a CostJob whose server is not configured.
func (s Settings) checkSource(j *v1alpha1.CostJob) error {
	switch {
	case j.Spec.Type == v1alpha1.CostJobTypeCustomMeterCollection && s.Prometheus.URL == "":
		return &configError{reasonSourceNotConfigured, "set PROMETHEUS_URL on the controller, or prometheus.url in the chart"}
	case objects.QueriesOpenCost(j) && s.OpenCostURL == "":
		return &configError{reasonSourceNotConfigured, "the controller runs without OpenCost; set OPENCOST_CONNECTION_STRING on it, or delete this CostJob"}
	}
	return nil
}

func (s Settings) secrets(j *v1alpha1.CostJob) []*corev1.Secret {
	secrets := []*corev1.Secret{databaseURL.secret(j, s.PostgresDSN)}
	for i, v := range s.source(j) {
		if i == 0 {
			secrets = append(secrets, v.secret(j, v.value))
		}
		secrets[1].Data[v.key] = []byte(v.value)
	}
	return secrets
}

// planSecrets sets p.secrets and p.keptSecrets. Secrets that exist carry their
// resourceVersion. It bypasses the cache, which would hold every Secret of the
// cluster.
func (e *external) planSecrets(ctx context.Context, j *v1alpha1.CostJob, p *plan) error {
	if !e.settings.allows(j.Namespace) {
		return e.requireSecrets(ctx, j)
	}
	for _, wanted := range e.settings.secrets(j) {
		if err := controllerutil.SetControllerReference(j, wanted, e.client.Scheme()); err != nil {
			return errors.Wrap(err, "cannot set the owner of the Secret")
		}
		key := client.ObjectKeyFromObject(wanted)
		current := &corev1.Secret{}
		switch err := e.live.Get(ctx, key, current); {
		case kerrors.IsNotFound(err):
			p.secrets = append(p.secrets, wanted)
		case err != nil:
			return errors.Wrapf(err, "cannot read Secret %q", key.String())
		case needsUpdate(current, wanted, j):
			wanted.ResourceVersion = current.ResourceVersion
			p.secrets = append(p.secrets, wanted)
		case !p.owns(p.cronJob) && len(current.OwnerReferences) == 0 && adoptable(current, j):
			p.keptSecrets = append(p.keptSecrets, current.Name)
		}
	}

	return nil
}

// needsUpdate is false for a Secret that a user supplied to give the pods other
// credentials. That includes any ownerless Secret with other data: a restored
// Secret looks like one that was detached and edited.
func needsUpdate(current, wanted *corev1.Secret, j *v1alpha1.CostJob) bool {
	sameData := equality.Semantic.DeepEqual(current.Data, wanted.Data)
	if metav1.IsControlledBy(current, j) {
		return !sameData || !hasLabels(current.Labels, wanted.Labels)
	}
	detached := len(current.OwnerReferences) == 0 && !sameData

	return adoptable(current, j) && !detached
}

func (e *external) applySecret(ctx context.Context, s *corev1.Secret) error {
	key := client.ObjectKeyFromObject(s).String()
	owner := client.FieldOwner(reconciler.FieldManager)
	if s.ResourceVersion == "" {
		return errors.Wrapf(e.client.Create(ctx, s, owner), "cannot create Secret %q", key)
	}

	return errors.Wrapf(e.client.Update(ctx, s, owner), "cannot update Secret %q", key)
}

// userSecretsEnv refers to the Secrets that the spec names, so that the pods need no permission to read any.
func userSecretsEnv(j *v1alpha1.CostJob) []corev1.EnvVar {
	var keys podsecret.Keys
	switch {
	case j.Spec.MonthClose != nil:
		keys = monthclose.SecretKeys(j.Spec.MonthClose.Delivery)
	case j.Spec.CloudCosts != nil:
		keys = cloudcosts.SecretKeys(j.Spec.CloudCosts)
	default:
		return nil
	}
	env := []corev1.EnvVar{{Name: podsecret.NamesVariable, Value: keys.Names()}}
	for _, k := range keys {
		env = append(env, corev1.EnvVar{Name: k.Variable, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{
			LocalObjectReference: corev1.LocalObjectReference{Name: string(k.Secret)}, Key: k.Key, Optional: new(true),
		}}})
	}
	return env
}
