package catalog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	kwait "k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	"github.com/provider-finops/provider-finops/test/bench"
)

const (
	lockNamespace     = "default"
	lockSettle        = 2 * time.Second
	deliveredVersions = 50
)

// lockGoals measure how the locks (resolved dependency versions) of many dependents follow
// new versions of one component. They share one run.
func lockGoals() []bench.Goal {
	var run lockRun
	result := shared(run.measure)
	return []bench.Goal{
		{ID: "S8", Title: "a patch version advances 1,000 locks", Ratio: "time after the settle period / time for two writes and one read per dependent", Target: 2, AtMost: true, Run: result(&run.patch)},
		{ID: "S9", Title: "50 versions arrive together", Ratio: "lock revisions / the same for one version", Target: 1, AtMost: true, Run: result(&run.burst)},
	}
}

type lockRun struct {
	*fixture

	dependents   int
	patch, burst bench.Measurement
}

// lockCost is what it took to advance all dependents.
type lockCost struct {
	seconds           float64
	writes, revisions int64
}

func (r *lockRun) measure(ctx context.Context, env *bench.Env) (err error) {
	if r.fixture, err = newFixture(ctx, env); err != nil {
		return err
	}
	defer r.close()
	r.dependents = max(env.Scaled(1000), 2)
	if err := errors.Join(
		r.createVersions(ctx, "app%d 1.0.0: lib ^1, unrelated0 ^1, unrelated1 ^1", r.dependents),
		r.createVersions(ctx, "unrelated%d 1.0.0", max(r.dependents/10, 2)),
		r.createVersions(ctx, "lib 1.0.%d", 1),
		r.start(ctx, "--settle="+lockSettle.String()),
	); err != nil {
		return err
	}
	one, err := r.deliver(ctx, "1.1.%d", 1)
	if err != nil {
		return err
	}
	many, err := r.deliver(ctx, "1.2.%d", deliveredVersions)
	if err != nil {
		return err
	}
	if one.writes > int64(2*r.dependents) {
		return fmt.Errorf("advancing %d locks took %d writes, want 2 each", r.dependents, one.writes)
	}
	r.burst = bench.Measurement{Value: float64(many.revisions), Baseline: float64(one.revisions), Unit: "revisions"}
	r.patch = bench.Measurement{Value: one.seconds, Unit: "s", Notes: []string{fmt.Sprintf("%d writes to %d dependents, none to unrelated versions", one.writes, r.dependents)}}
	r.patch.Baseline, err = r.writeBare(ctx)
	return err
}

// createVersions creates n versions, with 0 to n-1 in place of the format's %d.
func (r *lockRun) createVersions(ctx context.Context, format string, n int) error {
	return parallel(ctx, writers, n, func(ctx context.Context, i int) error {
		cv := catalogapitest.Versions(lockNamespace, fmt.Sprintf(format, i))[0]
		cv.Finalizers = []string{v1alpha1.FinalizerComponentVersion}
		return r.api.Client.Create(ctx, cv)
	})
}

// settled returns the versions once all are resolved and their consumers counted.
func (r *lockRun) settled(ctx context.Context) (*v1alpha1.ComponentVersionList, error) {
	list := &v1alpha1.ComponentVersionList{}
	return list, kwait.PollUntilContextTimeout(ctx, time.Second, 5*time.Minute, true, func(ctx context.Context) (bool, error) {
		if err := errors.Join(r.controller.Err(), r.api.Client.List(ctx, list)); err != nil {
			return false, err
		}
		uncounted := 3 * r.dependents // Each has three dependencies.
		for i := range list.Items {
			cv := &list.Items[i]
			if !objects.Committed(cv) || meta.FindStatusCondition(cv.Status.Conditions, v1alpha1.TypeInUse) == nil {
				return false, nil
			}
			uncounted -= int(cv.Status.ConsumerCount)
		}
		return uncounted == 0, nil
	})
}

// deliver adds n versions of lib and waits until every dependent has locked the highest.
func (r *lockRun) deliver(ctx context.Context, tagFormat string, n int) (lockCost, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	before, err := r.settled(ctx)
	if err != nil {
		return lockCost{}, err
	}
	updates, err := r.watch(ctx, &v1alpha1.ComponentVersionList{}, before.ResourceVersion)
	if err != nil {
		return lockCost{}, err
	}
	defer updates.Stop()
	if err := r.createVersions(ctx, "lib "+tagFormat, n); err != nil {
		return lockCost{}, err
	}

	start, highest := time.Now().Add(lockSettle), fmt.Sprintf(tagFormat, n-1)
	var cost lockCost
	advanced := map[string]int64{} // Lock revisions by name.
	for len(advanced) < r.dependents {
		cv, ok := (<-updates.ResultChan()).Object.(*v1alpha1.ComponentVersion)
		switch {
		case !ok:
			return cost, fmt.Errorf("the watch ended after %d of %d locks advanced", len(advanced), r.dependents)
		case strings.HasPrefix(cv.Name, "unrelated"):
			return cost, fmt.Errorf("a new version of lib caused a write to %s", cv.Name)
		case len(cv.Spec.Dependencies) > 0:
			cost.writes++
			if objects.Committed(cv) && cv.Spec.Lock.Entries[0].Version == highest {
				advanced[cv.Name] = cv.Spec.Lock.Revision
			}
		}
	}
	cost.seconds = time.Since(start).Seconds()
	for _, cv := range before.Items {
		if revision, ok := advanced[cv.Name]; ok {
			cost.revisions += revision - cv.Spec.Lock.Revision
		}
	}
	return cost, nil
}

// writeBare stops the controller, sends the same requests itself and returns the seconds taken.
func (r *lockRun) writeBare(ctx context.Context) (float64, error) {
	var list v1alpha1.ComponentVersionList
	if err := errors.Join(r.stop(), r.api.Client.List(ctx, &list)); err != nil {
		return 0, err
	}
	dependents := slices.DeleteFunc(list.Items, func(cv v1alpha1.ComponentVersion) bool { return len(cv.Spec.Dependencies) == 0 })
	start := time.Now()
	err := parallel(ctx, writers, len(dependents), func(ctx context.Context, i int) error {
		cv := &dependents[i]
		locked := client.ObjectKey{Namespace: lockNamespace, Name: cv.Spec.Lock.Entries[0].ComponentVersionRef.Name}
		cv.Spec.Lock.Revision++
		if err := errors.Join(r.api.Client.Update(ctx, cv), r.api.Client.Get(ctx, locked, &v1alpha1.ComponentVersion{})); err != nil {
			return err
		}
		cv.Report(cv.Status.Conditions...)
		return r.api.Client.Status().Update(ctx, cv)
	})
	return time.Since(start).Seconds(), err
}
