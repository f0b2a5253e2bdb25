package costjob

import (
	"context"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const messageNoImage = "the collector image is not configured: set OPERATOR_IMAGE"

// withImage returns the settings with the collector image resolved. Without
// OPERATOR_IMAGE it is the image of the controller's pod, so that an upgrade of the
// controller also upgrades the collectors. The pod is read here and not at startup,
// because the RBAC permission may be granted later.
func (s Settings) withImage(ctx context.Context, live client.Reader) (Settings, error) {
	if s.Image != "" {
		return s, nil
	}
	if s.Namespace == "" || s.PodName == "" {
		return s, &configError{reasonImageMissing, messageNoImage}
	}
	pod := &corev1.Pod{}
	switch err := live.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: s.PodName}, pod); {
	case kerrors.IsForbidden(err):
		return s, &configError{reasonImageMissing, fmt.Sprintf("%s, or allow the controller to get pods in namespace %q", messageNoImage, s.Namespace)}
	case kerrors.IsNotFound(err):
		return s, &configError{reasonImageMissing, messageNoImage + ", or set POD_NAME and POD_NAMESPACE to the controller's pod"}
	case err != nil:
		return s, errors.Wrap(err, "cannot read the image of the controller's pod")
	}

	// Sidecars can come first. Crossplane names the container package-runtime.
	i := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return c.Name == "manager" || c.Name == "package-runtime" || len(pod.Spec.Containers) == 1
	})
	if i < 0 {
		return s, &configError{reasonImageMissing, messageNoImage + `, or name the controller's container "manager"`}
	}
	s.Image = pod.Spec.Containers[i].Image
	s.podPullSecrets = pod.Spec.ImagePullSecrets
	return s, nil
}
