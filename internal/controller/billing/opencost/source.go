package opencost

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// collectorEnabled makes OpenCost scrape metrics itself instead of querying Prometheus.
const collectorEnabled = "COLLECTOR_DATA_SOURCE_ENABLED"

// ErrUnresolved means that the Deployment may set the data source in a way that
// the controller does not follow, such as a Secret key.
var ErrUnresolved = errors.New(collectorEnabled + " may be set by a Secret or another reference that the controller does not follow")

// DataSource reports whether OpenCost gets its metrics from Prometheus or from its
// built-in collector, according to the environment of the Deployment.
// It follows references to ConfigMaps and never reads OpenCost's Secrets. If a
// Secret may override a ConfigMap that enables the collector, it returns both that
// data source and [ErrUnresolved].
func (i Installation) DataSource(ctx context.Context, live client.Reader) (collection.DataSource, error) {
	key := client.ObjectKey{Namespace: i.Namespace, Name: i.Deployment}
	d := &appsv1.Deployment{}
	if err := live.Get(ctx, key, d); err != nil {
		return "", errors.Wrapf(err, "cannot read Deployment %q", key.String())
	}
	var unresolved error
	for _, c := range d.Spec.Template.Spec.Containers {
		value, err := i.collectorSetting(ctx, live, c)
		err = errors.Wrapf(err, "cannot read the environment of Deployment %q", key.String())
		switch enabled, _ := strconv.ParseBool(value); {
		case enabled:
			return collection.SourceCollector, err
		case errors.Is(err, ErrUnresolved):
			unresolved = err // This may be a sidecar, so check the other containers.
		case err != nil:
			return "", err
		}
	}
	if unresolved != nil {
		return "", unresolved
	}

	return collection.SourcePrometheus, nil
}

// collectorSetting uses the kubelet's precedence: env overrides envFrom, and
// later entries override earlier ones.
func (i Installation) collectorSetting(ctx context.Context, live client.Reader, c corev1.Container) (string, error) {
	for _, v := range slices.Backward(c.Env) {
		switch {
		case v.Name != collectorEnabled:
		case v.ValueFrom == nil && !strings.Contains(v.Value, "$("):
			return v.Value, nil
		case v.ValueFrom == nil || v.ValueFrom.ConfigMapKeyRef == nil:
			return "", ErrUnresolved
		default:
			ref := v.ValueFrom.ConfigMapKeyRef
			value, found, err := i.configMapValue(ctx, live, ref.Name, ref.Key, ref.Optional)
			if err != nil {
				return "", err
			}
			if found {
				return value, nil
			}
		}
	}

	return i.envFromSetting(ctx, live, c.EnvFrom)
}

// envFromSetting returns the value from the last ConfigMap that has one, with
// ErrUnresolved if a Secret could take precedence.
func (i Installation) envFromSetting(ctx context.Context, live client.Reader, sources []corev1.EnvFromSource) (string, error) {
	var unresolved error
	for _, from := range slices.Backward(sources) {
		switch key, ok := strings.CutPrefix(collectorEnabled, from.Prefix); {
		case !ok:
		case from.ConfigMapRef == nil:
			unresolved = ErrUnresolved
		default:
			if value, found, err := i.configMapValue(ctx, live, from.ConfigMapRef.Name, key, from.ConfigMapRef.Optional); found || err != nil {
				return value, cmp.Or(err, unresolved)
			}
		}
	}

	return "", unresolved
}

func (i Installation) configMapValue(ctx context.Context, live client.Reader, name, key string, optional *bool) (value string, found bool, err error) {
	m := &corev1.ConfigMap{}
	err = live.Get(ctx, client.ObjectKey{Namespace: i.Namespace, Name: name}, m)
	if kerrors.IsNotFound(err) && ptr.Deref(optional, false) {
		return "", false, nil
	}
	value, found = m.Data[key]

	return value, found, err
}
