package execution

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/kube"
)

// UpdateStatus applies change to the current version of the CostJob that a run has read, and
// writes the status if it differs.
func UpdateStatus(ctx context.Context, c client.Client, read *v1alpha1.CostJob, timeout time.Duration, change func(*v1alpha1.CostJob)) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	key := client.ObjectKeyFromObject(read)
	err := kube.RetryOnConflict(func() error {
		var j v1alpha1.CostJob
		if err := c.Get(ctx, key, &j); err != nil {
			return err
		}
		if j.UID != read.UID {
			return nil
		}
		before := j.DeepCopy()
		j.Generation = read.Generation // The conditions are those of the spec that this run has read.
		change(&j)
		j.Generation = before.Generation
		if equality.Semantic.DeepEqual(j.Status, before.Status) {
			return nil
		}
		return c.Status().Patch(ctx, &j, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	})
	if err != nil {
		return fmt.Errorf("cannot write the status of CostJob %q: %w", key, err)
	}
	return nil
}
