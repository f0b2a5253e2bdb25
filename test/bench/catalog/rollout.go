package catalog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/index"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/test/bench"
)

// fleetTargets is the number of Targets at full scale.
const fleetTargets = 100

// measureRollout times a patch version of a shared dependency until it reaches all Targets.
func measureRollout(ctx context.Context, env *bench.Env) (bench.Measurement, error) {
	f, err := newFleet(ctx, env)
	if err != nil {
		return bench.Measurement{}, err
	}
	defer f.close()
	if err := f.grow(ctx, f.env.Scaled(fleetTargets)); err != nil {
		return bench.Measurement{}, err
	}
	cost, err := f.patch(ctx)
	if err := errors.Join(err, f.stop()); err != nil {
		return bench.Measurement{}, err
	}
	var targets v1alpha1.TargetList
	var tasks v1alpha1.RenderTaskList
	if err := errors.Join(f.api.Client.List(ctx, &targets), f.api.Client.List(ctx, &tasks, client.MatchingLabels{v1alpha1.LabelComponent: "lib"})); err != nil {
		return bench.Measurement{}, err
	}
	patched := slices.DeleteFunc(tasks.Items, func(t v1alpha1.RenderTask) bool { return t.Spec.ComponentVersionRef.Name == "lib-1.0.0" })
	pushes, pushErr := f.pushBare(ctx, targets.Items, patched)
	writes, writeErr := f.writeBare(ctx, targets.Items, patched)
	return bench.Measurement{Value: cost.seconds, Baseline: pushes + writes, Unit: "s", Notes: []string{
		fmt.Sprintf("%d Targets with %d Releases, one RenderTask and one index each: %s", f.targets, releasesPerTarget, cost),
		fmt.Sprintf("the bare pushes took %.1f s and the bare writes %.1f s", pushes, writes),
	}}, errors.Join(pushErr, writeErr)
}

// pushBare pushes one new artifact of the same size beside each index and each task's
// artifact, and returns the seconds taken.
func (f *fleet) pushBare(ctx context.Context, targets []v1alpha1.Target, tasks []v1alpha1.RenderTask) (float64, error) {
	tags := map[string]string{} // By repository.
	for i := range targets {
		tags[index.Repository("", objects.Ref(&targets[i]))] = index.CurrentTag
		tags[tasks[i].Spec.Repository] = tasks[i].Spec.Tag
	}
	var repositories []string
	var copies []*artifact.Artifact
	for repository, tag := range tags {
		stored, err := f.registry.Client.Manifest(ctx, repository, tag)
		var manifest struct{ Layers []struct{ Size int } }
		if err := errors.Join(err, artifact.ParseManifest(stored.Data, &manifest)); err != nil {
			return 0, err
		}
		layer := ocm.Blob{MediaType: artifact.LayerType, Data: fmt.Appendf(nil, "%*s", manifest.Layers[0].Size, repository)}
		packed, err := artifact.New(ocm.Blob{MediaType: artifact.ConfigType, Data: []byte("{}")}, layer, nil)
		if err != nil {
			return 0, err
		}
		repositories = append(repositories, repository)
		copies = append(copies, packed)
	}
	start := time.Now()
	err := parallel(ctx, writers, len(copies), func(ctx context.Context, i int) error {
		return f.proxy.Client.PushManifest(ctx, repositories[i], copies[i].Manifest, copies[i].Blobs, "bare")
	})
	return time.Since(start).Seconds(), err
}

// writeBare writes the status of each Target and each task five times, and returns the
// seconds taken.
func (f *fleet) writeBare(ctx context.Context, targets []v1alpha1.Target, tasks []v1alpha1.RenderTask) (float64, error) {
	start := time.Now()
	err := parallel(ctx, writers, len(targets), func(ctx context.Context, i int) (err error) {
		for range 5 {
			targets[i].Status.BootstrapVersion++
			tasks[i].Status.Artifact.Size++
			err = errors.Join(err, f.api.Client.Status().Update(ctx, &targets[i]), f.api.Client.Status().Update(ctx, &tasks[i]))
		}
		return err
	})
	return time.Since(start).Seconds(), err
}
