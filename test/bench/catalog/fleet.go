package catalog

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	"github.com/provider-finops/provider-finops/test/bench"
)

const (
	fleetNamespace    = "default"
	fleetSettle       = time.Second
	releasesPerTarget = 10
)

// A fleet has Profiles that bind ten Releases to every Target. All Releases depend on
// the cluster-wide component lib.
type fleet struct {
	*fixture

	targets, patches int
}

// newFleet returns a running fleet without Targets. The caller must close it.
func newFleet(ctx context.Context, env *bench.Env) (*fleet, error) {
	base, err := newFixture(ctx, env)
	if err != nil {
		return nil, err
	}
	f := &fleet{fixture: base}
	err = errors.Join(
		f.api.Client.Create(ctx, &v1alpha1.Registry{ObjectMeta: inFleet("main"), Spec: v1alpha1.RegistrySpec{Hostname: f.proxy.Config.Host, PlainHTTP: true}}),
		f.createVersion(ctx, "lib 1.0.0"),
		parallel(ctx, 1, releasesPerTarget, f.createRelease),
		f.restart(ctx),
	)
	if err != nil {
		f.close()
		return nil, err
	}
	return f, nil
}

// restart postpones resyncs. Those of thousands of RenderTasks would overlap, so that the
// controller would never be idle.
func (f *fleet) restart(ctx context.Context) error {
	return errors.Join(f.stop(), f.start(ctx, "--settle="+fleetSettle.String(), "--poll=24h"))
}

func inFleet(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: fleetNamespace, Name: name}
}

func (f *fleet) createVersion(ctx context.Context, text string) error {
	cv := catalogapitest.Versions(fleetNamespace, text)[0]
	for i := range cv.Spec.Dependencies {
		cv.Spec.Dependencies[i].ClusterWide = true
	}
	if err := catalogapitest.AddManifests(ctx, f.registry.Client, f.proxy.Config.Host, cv); err != nil {
		return err
	}
	return f.api.Client.Create(ctx, cv)
}

func (f *fleet) createRelease(ctx context.Context, i int) error {
	name := fmt.Sprint("app", i)
	return errors.Join(
		f.createVersion(ctx, name+" 1.0.0: lib ^1"),
		f.api.Client.Create(ctx, &v1alpha1.Release{ObjectMeta: inFleet(name), Spec: v1alpha1.ReleaseSpec{
			ComponentVersionRef: v1alpha1.ObjectReference{Name: name + "-1.0.0"}, TargetNamespace: &name,
		}}),
		f.api.Client.Create(ctx, &v1alpha1.Profile{ObjectMeta: inFleet(name), Spec: v1alpha1.ProfileSpec{
			ReleaseRef: v1alpha1.LocalObjectReference{Name: name}, TargetSelector: metav1.LabelSelector{MatchLabels: map[string]string{"fleet": "all"}},
		}}),
	)
}

// grow adds Targets until there are n, and waits until all have published every Release.
func (f *fleet) grow(ctx context.Context, n int) error {
	start := time.Now()
	first := f.targets
	f.targets = n
	err := f.awaitReleases(ctx, func(*v1alpha1.Release, *v1alpha1.Release) bool { return true }, func() error {
		return parallel(ctx, writers, n-first, func(ctx context.Context, i int) error {
			target := &v1alpha1.Target{ObjectMeta: inFleet(fmt.Sprint("edge-", first+i)), Spec: v1alpha1.TargetSpec{RenderRegistryRef: v1alpha1.ObjectReference{Name: "main"}}}
			target.Labels = map[string]string{"fleet": "all"}
			return f.api.Client.Create(ctx, target)
		})
	})
	if err != nil {
		return err
	}
	cpu, err := f.cpuSince(ctx, cpuTime{})
	writes, writesErr := f.writes(ctx)
	f.env.Logf("%d Targets are published after %.0f s; so far %s; writes: %v", n, time.Since(start).Seconds(), cpu, writes)
	return errors.Join(err, writesErr, f.awaitIdle(ctx))
}

// awaitReleases calls change, and waits until every Release is updated and ready on all Targets.
func (f *fleet) awaitReleases(ctx context.Context, updated func(before, after *v1alpha1.Release) bool, change func() error) error {
	ctx, cancel := context.WithTimeout(ctx, time.Hour)
	defer cancel()
	var list v1alpha1.ReleaseList
	if err := f.api.Client.List(ctx, &list); err != nil {
		return err
	}
	updates, err := f.watch(ctx, &v1alpha1.ReleaseList{}, list.ResourceVersion)
	if err != nil {
		return err
	}
	defer updates.Stop()
	if err := change(); err != nil {
		return err
	}
	alive := time.NewTicker(time.Second)
	defer alive.Stop()
	for done := sets.New[string](); done.Len() < releasesPerTarget; {
		select {
		case <-alive.C:
			if err := f.controller.Err(); err != nil {
				return err
			}
		case update := <-updates.ResultChan():
			r, ok := update.Object.(*v1alpha1.Release)
			if !ok {
				return fmt.Errorf("the watch ended with %d of %d Releases ready", done.Len(), releasesPerTarget)
			}
			before := &list.Items[slices.IndexFunc(list.Items, func(item v1alpha1.Release) bool { return item.Name == r.Name })]
			if r.Status.Ready == metav1.ConditionTrue && int(r.Status.ReadyTargets) == f.targets && updated(before, r) {
				done.Insert(r.Name)
			}
		}
	}
	return nil
}

// A patchCost is what it took to roll out one patch version.
type patchCost struct {
	seconds float64
	cpu     cpuTime
	writes  map[string]int
}

func (c patchCost) String() string {
	writes := make([]string, 0, len(c.writes))
	for _, resource := range slices.Sorted(maps.Keys(c.writes)) {
		writes = append(writes, fmt.Sprint(resource, " ", c.writes[resource]))
	}
	return fmt.Sprintf("%.1f s, %s; writes: %s", c.seconds, c.cpu, strings.Join(writes, ", "))
}

// patch adds a version of lib and waits until the Releases report it on all Targets. It
// fails unless each Target took one RenderTask and one index.
func (f *fleet) patch(ctx context.Context) (patchCost, error) {
	f.patches++
	version := fmt.Sprint("1.0.", f.patches)
	before, err := f.writes(ctx)
	cpu, cpuErr := f.cpuSince(ctx, cpuTime{})
	if err := errors.Join(err, cpuErr); err != nil {
		return patchCost{}, err
	}
	f.proxy.TakeCounts()

	var start time.Time
	err = f.awaitReleases(ctx, func(before, after *v1alpha1.Release) bool { return before.Status.LockDigest != after.Status.LockDigest }, func() error {
		defer func() { start = time.Now().Add(fleetSettle) }()
		return f.createVersion(ctx, "lib "+version)
	})
	cost := patchCost{seconds: time.Since(start).Seconds()}
	if err != nil {
		return cost, err
	}
	if err := f.awaitIdle(ctx); err != nil {
		return cost, err
	}
	if cost.cpu, err = f.cpuSince(ctx, cpu); err != nil {
		return cost, err
	}
	if cost.writes, err = f.writes(ctx); err != nil {
		return cost, err
	}
	for resource, n := range before {
		cost.writes[resource] -= n
		if cost.writes[resource] == 0 {
			delete(cost.writes, resource)
		}
	}
	// A RenderTask writes one tag, and an index two.
	tasks := cost.writes["rendertasks"]
	tags := f.proxy.TakeCounts()["PUT manifests"]
	if tasks != f.targets || tags != 3*f.targets {
		return cost, fmt.Errorf("%d Targets took %d RenderTasks and %d tags, want 1 and 3 each", f.targets, tasks, tags)
	}
	return cost, f.checkPublished(ctx, version)
}

func (f *fleet) checkPublished(ctx context.Context, version string) error {
	var targets v1alpha1.TargetList
	if err := f.api.Client.List(ctx, &targets, client.InNamespace(fleetNamespace)); err != nil {
		return err
	}
	for _, t := range targets.Items {
		nodes := t.Status.Index.Nodes
		if len(nodes) != releasesPerTarget+1 || !slices.ContainsFunc(nodes, func(n v1alpha1.PublishedNode) bool { return n.Component == "lib" && n.Version == version }) {
			return fmt.Errorf("the index of Target %s lacks a Release or lib %s", t.Name, version)
		}
	}
	return nil
}
