package costjob

import (
	"context"
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

// A SecretMount mounts a Secret of the CostJob's namespace into its pods, read-only.
// It supplies files such as the CA certificate of PostgreSQL.
type SecretMount struct {
	SecretName string `json:"secretName"`
	MountPath  string `json:"mountPath"`
}

// ParseSecretMounts parses and validates the value of COLLECTOR_SECRET_MOUNTS, a
// JSON or YAML list. Empty text is an empty list.
func ParseSecretMounts(text string) ([]SecretMount, error) {
	var mounts []SecretMount
	if err := yaml.UnmarshalStrict([]byte(text), &mounts); err != nil {
		return nil, errors.Wrap(err, `COLLECTOR_SECRET_MOUNTS must be a list such as [{"secretName":"db-ca","mountPath":"/etc/finops/postgres"}]`)
	}
	used := []string{"/tmp", "/var/run/secrets/kubernetes.io/serviceaccount"}
	for i, m := range mounts {
		if len(validation.IsDNS1123Subdomain(m.SecretName)) > 0 {
			return nil, errors.Errorf("COLLECTOR_SECRET_MOUNTS[%d].secretName must be the name of a Secret, not %q", i, m.SecretName)
		}
		dir := path.Clean(m.MountPath)
		if !path.IsAbs(dir) || dir == "/" {
			return nil, errors.Errorf("COLLECTOR_SECRET_MOUNTS[%d].mountPath must be an absolute path such as /etc/finops/postgres, not %q", i, m.MountPath)
		}
		for _, other := range used {
			// The container runtime cannot create a mount point inside a read-only volume.
			if strings.HasPrefix(other+"/", dir+"/") || other != "/tmp" && strings.HasPrefix(dir, other+"/") {
				return nil, errors.Errorf("COLLECTOR_SECRET_MOUNTS[%d].mountPath %q overlaps the volume at %q; choose another directory", i, dir, other)
			}
		}
		used = append(used, dir)
	}
	return mounts, nil
}

func mountSecrets(pod *corev1.PodSpec, c *corev1.Container, mounts []SecretMount) {
	for i, m := range mounts {
		name := "secret-" + strconv.Itoa(i) // A Secret's name is not always a valid volume name.
		pod.Volumes = append(pod.Volumes, corev1.Volume{
			Name: name, VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: m.SecretName}},
		})
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: name, MountPath: m.MountPath, ReadOnly: true})
	}
}

// checkMountedSecrets reports a missing Secret, which would leave every pod pending.
func (e *external) checkMountedSecrets(ctx context.Context, namespace string) error {
	for _, m := range e.settings.SecretMounts {
		key := client.ObjectKey{Namespace: namespace, Name: m.SecretName}
		switch err := e.live.Get(ctx, key, &corev1.Secret{}); {
		case kerrors.IsNotFound(err):
			return &configError{reasonSecretMissing, fmt.Sprintf("Secret %q does not exist; create it or remove it from COLLECTOR_SECRET_MOUNTS", key)}
		case err != nil:
			return errors.Wrapf(err, "cannot read Secret %q", key)
		}
	}
	return nil
}
