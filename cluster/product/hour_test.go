package product

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func newCostJob(namespace, name, of string) costJob {
	var j costJob
	j.Metadata.Namespace, j.Metadata.Name, j.Spec.Type = namespace, name, of
	return j
}

// Usage must be collected before it can be charged, so charge jobs run last.
func TestInOrder(t *testing.T) {
	const charges, allocations, meters = "SubscriptionChargeCollection", "ResourceCostCollection", "CustomMeterCollection"
	jobs := []costJob{
		newCostJob("b", "x", charges), newCostJob("c", "x", meters),
		newCostJob("a", "y", charges), newCostJob("a", "z", allocations),
	}
	var got []string
	for _, job := range inOrder(jobs) {
		got = append(got, job.String())
	}
	want := []string{"a/z", "c/x", "a/y", "b/x"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("inOrder(): -want, +got:\n%s", diff)
	}
}
