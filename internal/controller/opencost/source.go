package opencost

import (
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

	"github.com/provider-finops/provider-finops/internal/finops/collection"
)

// collectorEnabled makes OpenCost scrape metrics itself instead of querying Prometheus.
const collectorEnabled = "COLLECTOR_DATA_SOURCE_ENABLED"

// ErrUnresolved means that the Deployment sets the data source in a way that
// the controller does not follow, such as a Secret key.
var ErrUnresolved = errors.New(collectorEnabled + " is neither a literal nor a ConfigMap key")

// DataSource derives the data source from the environment of the Deployment.
// It follows references to ConfigMaps and never reads OpenCost's Secrets.
func (i Installation) DataSource(ctx context.Context, live client.Reader) (collection.DataSource, error) {
	key, d := client.ObjectKey{Namespace: i.Namespace, Name: i.Deployment}, &appsv1.Deployment{}
	if err := live.Get(ctx, key, d); err != nil {
		return "", errors.Wrapf(err, "cannot read Deployment %q", key.String())
	}
	for _, c := range d.Spec.Template.Spec.Containers {
		value, err := i.collectorSetting(ctx, live, c)
		if err != nil {
			return "", errors.Wrapf(err, "cannot read the environment of Deployment %q", key.String())
		}
		if enabled, _ := strconv.ParseBool(value); enabled {
			return collection.SourceCollector, nil
		}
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
			if value, found, err := i.configMapValue(ctx, live, ref.Name, ref.Key, ref.Optional); found || err != nil {
				return value, err
			}
		}
	}
	for _, from := range slices.Backward(c.EnvFrom) {
		key, ok := strings.CutPrefix(collectorEnabled, from.Prefix)
		if !ok || from.ConfigMapRef == nil {
			continue
		}
		if value, found, err := i.configMapValue(ctx, live, from.ConfigMapRef.Name, key, from.ConfigMapRef.Optional); found || err != nil {
			return value, err
		}
	}

	return "", nil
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
