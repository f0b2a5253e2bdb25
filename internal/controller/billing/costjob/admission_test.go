package costjob

import (
	"context"
	"fmt"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// mutating is an admission policy that adds a pod spec field and an empty label
// to every CronJob in a namespace.
const mutating = `
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata: {name: NAMESPACE}
spec:
  reinvocationPolicy: Never
  failurePolicy: Fail
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: NAMESPACE}}
    resourceRules:
      - {apiGroups: [batch], apiVersions: [v1], resources: [cronjobs], operations: [CREATE, UPDATE]}
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >-
          Object{
            metadata: Object.metadata{labels: {"example.org/mutated": ""}},
            spec: Object.spec{jobTemplate: Object.spec.jobTemplate{spec: Object.spec.jobTemplate.spec{
              template: Object.spec.jobTemplate.spec.template{spec: Object.spec.jobTemplate.spec.template.spec{priorityClassName: "low"}}}}}
          }
`

const mutatingBinding = `
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata: {name: NAMESPACE}
spec: {policyName: NAMESPACE}
`

// TestMutatingAdmission checks that the controller converges on a mutated CronJob
// and still reverts manual edits.
func TestMutatingAdmission(t *testing.T) {
	env := newTestEnv(t)
	for _, manifest := range []string{mutating, mutatingBinding} {
		u := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(strings.ReplaceAll(manifest, "NAMESPACE", env.ns)), &u.Object); err != nil {
			t.Fatal(err)
		}
		if err := env.c.Create(t.Context(), u); err != nil {
			t.Fatal(err)
		}
	}
	apitest.Eventually(t, "the policy", func(ctx context.Context) error {
		probe := &batchv1.CronJob{}
		if err := yaml.Unmarshal([]byte(golden(t, "allocation")), probe); err != nil {
			return err
		}
		probe.Namespace = env.ns
		if err := env.c.Create(ctx, probe, client.DryRunAll); err != nil {
			return err
		}
		if _, ok := probe.Labels["example.org/mutated"]; !ok {
			return fmt.Errorf("the policy is not active yet")
		}
		return nil
	})

	r := env.newReconciler(settings())
	j := env.create(t, &v1alpha1.CostJob{})
	apitest.Converge(t, r, j, env.writes, env.synced(j, metav1.ConditionTrue, ""))
	if got := env.cronJob(t.Context(), t, j).Spec.JobTemplate.Spec.Template.Spec.PriorityClassName; got != "low" {
		t.Fatalf("priorityClassName = %q, want the value from the policy", got)
	}
	apitest.AssertNoWrites(t, env.newReconciler(settings()), j, env.writes)

	c := env.cronJob(t.Context(), t, j)
	c.Spec.Schedule = "1 2 3 * *"
	if err := env.c.Update(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	apitest.Converge(t, r, j, env.writes, func(ctx context.Context) error {
		if got := env.cronJob(ctx, t, j).Spec.Schedule; got != "0 0 * * *" {
			return fmt.Errorf("schedule is still %q", got)
		}
		return nil
	})
	apitest.AssertNoWrites(t, r, j, env.writes)
}
