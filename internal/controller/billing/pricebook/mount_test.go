package pricebook

import (
	"context"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// By default, OpenCost does not mount the pricing ConfigMap. The controller still
// restarts it, and reports the problem in the active PriceBook's PricingMounted
// condition until the example Helm values add the mount.
func TestReportsUnmountedConfigMap(t *testing.T) {
	env := newTestEnv(t)
	env.createDeployment(t)
	r := env.manualReconciler(t)
	converge := func(book *v1alpha1.PriceBook, want statusSummary, wantReported bool) {
		t.Helper()
		apitest.Converge(t, r, book, env.writes, func(ctx context.Context) error {
			if err := env.hasStatus(book, want)(ctx); err != nil {
				return err
			}
			if got := message(book, "PricingMounted"); (got != "") != wantReported {
				return fmt.Errorf("the PricingMounted message of %s is %q", book.Name, got)
			}
			return nil
		})
		apitest.AssertNoWrites(t, r, book, env.writes)
	}
	old := env.createBook(t, env.nsA, "old", nil)
	converge(old, winner, true)
	if got := env.podAnnotations(t)[restartedAtKey]; got != restartedAt {
		t.Errorf("restartedAt = %q, want %q", got, restartedAt)
	}

	env.advanceClock(time.Minute)
	book := env.createBook(t, env.nsA, "new", annotate("true"))
	converge(book, winner, true)
	converge(old, env.lost(old, book, notAnnotated), false)

	env.applyShippedValues(t)
	converge(book, winner, false)
}

// applyShippedValues copies the example values into the Deployment, as the templates
// of the OpenCost chart do.
func (env *testEnv) applyShippedValues(t *testing.T) {
	t.Helper()
	var values struct {
		ExtraVolumes []corev1.Volume
		OpenCost     struct {
			Exporter struct {
				ExtraEnv          map[string]string
				ExtraVolumeMounts []corev1.VolumeMount
			}
		}
	}
	d := &appsv1.Deployment{}
	text, err := os.ReadFile("../../../../examples/opencost/values.yaml")
	if err := errors.Join(err, yaml.Unmarshal(text, &values),
		env.c.Get(t.Context(), client.ObjectKey{Namespace: env.opencost.Namespace, Name: env.opencost.Deployment}, d)); err != nil {
		t.Fatal(err)
	}
	pod := &d.Spec.Template.Spec
	pod.Volumes, pod.Containers[0].VolumeMounts = values.ExtraVolumes, values.OpenCost.Exporter.ExtraVolumeMounts
	for name, value := range values.OpenCost.Exporter.ExtraEnv {
		pod.Containers[0].Env = append(pod.Containers[0].Env, corev1.EnvVar{Name: name, Value: value})
	}
	if err := env.c.Update(t.Context(), d); err != nil {
		t.Fatal(err)
	}
}
