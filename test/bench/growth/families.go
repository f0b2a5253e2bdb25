package growth

import (
	"context"
	"fmt"
	"math"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/memtest"
	"github.com/provider-finops/provider-finops/test/bench/runner"
)

const (
	tenant   = "tenant"
	suite    = "suite" // The root's Offering.
	node     = "node"
	part     = "part" // The members' Offering, which requires node.
	rootName = "root"
	nodeName = "node"

	// extraMembers counts the root and node Subscriptions.
	extraMembers = 2

	// workers is the number of concurrent create requests.
	workers = 8

	// sampleSize is the number of reconciles timed in the steady state.
	sampleSize = 100
)

// familyResult holds the measurements for one family: a tree of Subscriptions
// linked by spec.parent. Deleting its root deactivates all members, in a cascade.
type familyResult struct {
	members int
	steady  histogram    // Sequential reconciles of up-to-date members.
	memory  memtest.Peak // Peak until all members are active.

	cascade           time.Duration // From the root's deletion to the last deactivation.
	cascadeCPU        runner.CPUUsage
	cascadeReconciles histogram
	cascadeWrites     int
}

func offering(name string, requires ...string) *v1alpha1.Offering {
	o := &v1alpha1.Offering{ObjectMeta: metav1.ObjectMeta{Namespace: tenant, Name: name}}
	for _, r := range requires {
		o.Spec.Compatibility = &v1alpha1.Compatibility{RequiredOfferings: []v1alpha1.ObjectReference{{Namespace: tenant, Name: r}}}
	}
	return o
}

func subscription(name, parent, offering string) *v1alpha1.Subscription {
	s := &v1alpha1.Subscription{
		ObjectMeta: metav1.ObjectMeta{Namespace: tenant, Name: name},
		Spec:       v1alpha1.SubscriptionSpec{OfferingRef: v1alpha1.ObjectReference{Namespace: tenant, Name: offering}},
	}
	if parent != "" {
		s.Spec.Parent = &v1alpha1.SubscriptionParent{SubscriptionRef: v1alpha1.ObjectReference{Namespace: tenant, Name: parent}}
	}
	return s
}

func name(i int) string { return fmt.Sprintf("s-%05d", i) }

// wide and deep return the parent of member i: the root, or the previous member.
func wide(int) string { return rootName }

func deep(i int) string {
	if i == 0 {
		return rootName
	}
	return name(i - 1)
}

// measureFamily activates a family of n members, times reconciles and deletes the
// root.
func measureFamily(ctx context.Context, provider *runner.Runner, n int, parent func(int) string) (r familyResult, err error) {
	provider.Env.Logf("measuring a family of %d", n)
	f, err := newFixture(ctx, provider)
	if err != nil {
		return r, err
	}
	defer func() {
		if stopErr := f.stop(); err == nil {
			err = stopErr
		}
	}()
	r.members = n
	if err := f.populate(ctx, n, parent); err != nil {
		return r, err
	}
	if r.memory, err = f.controller.PeakMemory(); err != nil {
		return r, err
	}
	if r.steady, err = f.reconcileSample(ctx, n); err != nil {
		return r, err
	}
	return r, f.deleteRoot(ctx, &r)
}

func (f *fixture) populate(ctx context.Context, n int, parent func(int) string) error {
	namespace := map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": tenant}}
	if err := f.api.Add("namespaces", namespace); err != nil {
		return fmt.Errorf("cannot create the namespace: %w", err)
	}
	for _, o := range []client.Object{
		offering(suite), offering(node), offering(part, node), subscription(rootName, "", suite), subscription(nodeName, rootName, node),
	} {
		if err := f.Create(ctx, o); err != nil {
			return fmt.Errorf("cannot create %s: %w", o.GetName(), err)
		}
	}
	group, inner := errgroup.WithContext(ctx)
	group.SetLimit(workers)
	for i := range n {
		group.Go(func() error { return f.Create(inner, subscription(name(i), parent(i), part)) })
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("cannot create a member: %w", err)
	}
	if err := f.waitForStatus(ctx, "activatedAt", n+extraMembers); err != nil {
		return err
	}
	return f.waitForIdle(ctx)
}

// waitForStatus waits until n Subscriptions have a status field set.
func (f *fixture) waitForStatus(ctx context.Context, field string, n int) error {
	return f.wait(ctx, "status."+field+" on all members", func(context.Context) bool { return f.api.CountWithStatus("subscriptions", field) == n })
}

// reconcileSample triggers reconciles one at a time by changing an irrelevant
// annotation.
func (f *fixture) reconcileSample(ctx context.Context, n int) (histogram, error) {
	before, err := f.reconciles(ctx)
	if err != nil {
		return histogram{}, err
	}
	written := f.api.Writes("subscriptions")
	for i := range sampleSize {
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"seen":"%d"}}}`, i)
		err := f.Patch(ctx, subscription(name(i*max(n/sampleSize, 1)%n), "", part), client.RawPatch(types.MergePatchType, patch))
		if err != nil {
			return histogram{}, fmt.Errorf("cannot edit a member: %w", err)
		}
		reconciled := func(ctx context.Context) bool {
			now, err := f.reconciles(ctx)
			return err == nil && now.count > before.count+float64(i)
		}
		if err := f.wait(ctx, "a reconcile of the edited member", reconciled); err != nil {
			return histogram{}, err
		}
	}
	if more := f.api.Writes("subscriptions") - written - sampleSize; more != 0 {
		return histogram{}, fmt.Errorf("reconciling up-to-date members caused %d writes, want 0", more)
	}
	after, err := f.reconciles(ctx)
	return after.since(before), err
}

// deleteRoot deletes the root and waits until every member is deactivated.
func (f *fixture) deleteRoot(ctx context.Context, r *familyResult) error {
	before, err := f.reconciles(ctx)
	if err != nil {
		return err
	}
	written := f.api.Writes("subscriptions")
	r.cascadeCPU, err = runner.MeasureCPU(ctx, f.env, func() error {
		start := time.Now()
		if err := f.Delete(ctx, subscription(rootName, "", suite)); err != nil {
			return fmt.Errorf("cannot delete the root: %w", err)
		}
		err := f.waitForStatus(ctx, "deactivatedAt", r.members+extraMembers)
		r.cascade = time.Since(start)
		return err
	})
	if err != nil {
		return err
	}
	if err := f.waitForIdle(ctx); err != nil {
		return err
	}
	after, err := f.reconciles(ctx)
	r.cascadeReconciles = after.since(before)
	r.cascadeWrites = f.api.Writes("subscriptions") - written - 1 // Exclude the deletion.
	return err
}

// mean returns the average duration in milliseconds.
func (r histogram) mean() float64 { return 1000 * r.seconds / r.count }

// quantile returns the upper bound, in milliseconds, of the bucket that contains
// quantile q.
func (r histogram) quantile(q float64) float64 {
	least := math.Inf(1)
	for bound, n := range r.buckets {
		if n >= q*r.count {
			least = min(least, bound)
		}
	}
	return 1000 * least
}
