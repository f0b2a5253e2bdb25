package objects

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

func TestCollectsCharges(t *testing.T) {
	cases := map[string]struct {
		reason   string
		kind     v1alpha1.CostJobType
		deleting bool
		want     bool
	}{
		"Charges":     {reason: "A charge CostJob collects charges.", kind: v1alpha1.CostJobTypeSubscriptionChargeCollection, want: true},
		"Deleting":    {reason: "A deleted CostJob starts no more runs.", kind: v1alpha1.CostJobTypeSubscriptionChargeCollection, deleting: true},
		"Allocations": {reason: "An allocation CostJob only collects usage.", kind: v1alpha1.CostJobTypeResourceCostCollection},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			j := &v1alpha1.CostJob{Spec: v1alpha1.CostJobSpec{Type: tc.kind}}
			if tc.deleting {
				j.DeletionTimestamp = &metav1.Time{}
			}
			if diff := cmp.Diff(tc.want, CollectsCharges(j)); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
