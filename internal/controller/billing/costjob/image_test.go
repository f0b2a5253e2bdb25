package costjob

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// Each step starts a controller in a new pod, as an upgrade does. The pod has a
// sidecar and the pull Secret "own".
func TestImageFollowsControllerPod(t *testing.T) {
	env := newTestEnv(t)
	j := env.create(t, &v1alpha1.CostJob{})
	for _, step := range []struct{ container, podImage, operatorImage, pullSecrets, want string }{
		{"package-runtime", "finops:v1", "", "", "finops:v1 [{own}]"},
		{"package-runtime", "finops:v2", "", "", "finops:v2 [{own}]"},
		{"manager", "finops:v3", "", "[]", "finops:v3 []"},
		{"manager", "finops:v3", "other:v1", "", "other:v1 []"},
	} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: env.ns, GenerateName: "controller-"}, Spec: corev1.PodSpec{
			Containers:       []corev1.Container{{Name: "proxy", Image: "proxy"}, {Name: step.container, Image: step.podImage}},
			ImagePullSecrets: []corev1.LocalObjectReference{{Name: "own"}},
		}}
		if err := env.c.Create(t.Context(), pod); err != nil {
			t.Fatal(err)
		}
		s := settings()
		s.Namespace, s.PodName, s.Image, s.ImagePullSecrets = env.ns, pod.Name, step.operatorImage, step.pullSecrets
		apitest.Converge(t, env.newReconciler(s), j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
		collector := env.cronJob(t.Context(), t, j).Spec.JobTemplate.Spec.Template.Spec
		if got := fmt.Sprintf("%s %v", collector.Containers[0].Image, collector.ImagePullSecrets); got != step.want {
			t.Errorf("image and pull Secrets = %s, want %s", got, step.want)
		}
	}
}

// Installations that set OPERATOR_IMAGE need no permission on pods.
func TestImageWithoutPodAccess(t *testing.T) {
	config := apitest.Config(t)
	config.Impersonate.UserName = "without-roles"
	live, err := client.New(config, client.Options{Scheme: apitest.Scheme()})
	if err != nil {
		t.Fatal(err)
	}
	s := Settings{Namespace: "system", PodName: "controller"}
	if _, err := s.withImage(t.Context(), live); !strings.Contains(fmt.Sprint(err), `get pods in namespace "system"`) {
		t.Errorf("without OPERATOR_IMAGE: got %v, want the missing permission", err)
	}
	s.Image = "finops:v1"
	if _, err := s.withImage(t.Context(), live); err != nil {
		t.Errorf("with OPERATOR_IMAGE: %v", err)
	}
}
