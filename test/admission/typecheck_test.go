package admission

import (
	"context"
	"fmt"
	"testing"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"

	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
)

// kube-controller-manager checks each policy's expressions against the schema of
// its resources, and reports problems in the policy's status.
func testTypeChecking(t *testing.T) {
	apitest.ControllerManager(t, "validatingadmissionpolicy-status-controller")
	c := apitest.Client(t)
	var policies admissionregistrationv1.ValidatingAdmissionPolicyList
	apitest.Eventually(t, "type checking", func(ctx context.Context) error {
		must(t, c.List(ctx, &policies))
		for _, p := range policies.Items {
			if p.Status.TypeChecking == nil {
				return fmt.Errorf("%s is not checked", p.Name)
			}
		}
		return nil
	})
	for _, p := range policies.Items {
		for _, w := range p.Status.TypeChecking.ExpressionWarnings {
			t.Errorf("%s: %s: %s", p.Name, w.FieldRef, w.Warning)
		}
	}
}
