package release

import (
	"context"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/registries/preflight"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
)

// store is a client whose reads see a created RenderTask only after it is put.
type store struct {
	client.Client

	cached  map[string]client.Object
	created []*v1alpha1.RenderTask
}

func (s *store) put(obj client.Object) { s.cached[fmt.Sprintf("%T %s", obj, obj.GetName())] = obj }

func (s *store) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	obj, ok := s.cached[fmt.Sprintf("%T %s", into, key.Name)]
	if !ok {
		return kerrors.NewNotFound(schema.GroupResource{}, key.Name)
	}
	reflect.ValueOf(into).Elem().Set(reflect.ValueOf(obj).Elem())
	return nil
}

func (*store) List(context.Context, client.ObjectList, ...client.ListOption) error { return nil }

func (s *store) Create(_ context.Context, obj client.Object, _ ...client.CreateOption) error {
	if slices.ContainsFunc(s.created, func(t *v1alpha1.RenderTask) bool { return t.Name == obj.GetName() }) {
		return kerrors.NewAlreadyExists(schema.GroupResource{}, obj.GetName())
	}
	s.created = append(s.created, obj.(*v1alpha1.RenderTask))
	return nil
}

func (s *store) render(task *v1alpha1.RenderTask) {
	task.Status.Artifact = &v1alpha1.RenderedArtifact{Digest: task.Spec.InputHash}
	task.Report(v1alpha1.True(v1alpha1.TypeReady, v1alpha1.ReasonAvailable, ""))
	s.put(task)
}

// scene is a Target whose plan has the Releases a and b. Both need db, which needs config.
type scene struct {
	*store

	target   *v1alpha1.Target
	subjects map[string]*subject
}

func newScene() *scene {
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: "ns", Name: name} }
	s := &scene{&store{cached: map[string]client.Object{}}, &v1alpha1.Target{ObjectMeta: named("edge")}, map[string]*subject{}}
	s.target.Spec.RenderRegistryRef.Name, s.target.Status.Plan = "render", &v1alpha1.TargetPlan{}
	s.target.Report(v1alpha1.True(v1alpha1.TypePlanned, v1alpha1.ReasonPlanned, ""))
	s.put(s.target)
	s.put(&v1alpha1.Registry{ObjectMeta: named("render")})
	for _, n := range []v1alpha1.PlanNode{
		{ID: "config", Releases: []string{"ns/a", "ns/b"}},
		{ID: "db", Order: 1, DependsOn: []string{"config"}, Releases: []string{"ns/a", "ns/b"}},
		{ID: "a", Order: 2, DependsOn: []string{"db"}, Releases: []string{"ns/a"}, Instance: "ns/a"},
		{ID: "b", Order: 2, DependsOn: []string{"db"}, Releases: []string{"ns/b"}, Instance: "ns/b"},
	} {
		ref := v1alpha1.ObjectReference{Name: n.ID}
		n.Name, n.Component, n.ComponentVersionRef = n.ID, n.ID, ref
		cv := &v1alpha1.ComponentVersion{ObjectMeta: named(n.ID), Spec: v1alpha1.ComponentVersionSpec{
			Entrypoint: &v1alpha1.Entrypoint{ResourceName: "chart", Type: v1alpha1.EntrypointTypeHelm},
			// The gate is not strict, so this unbound host passes without a request.
			Resources: map[string]v1alpha1.ResourceAccess{"chart": {Repository: "charts.invalid/" + n.ID, Tag: "1"}},
		}}
		cv.Report(v1alpha1.True(v1alpha1.TypeDependenciesResolved, v1alpha1.ReasonResolved, ""))
		release := &v1alpha1.Release{ObjectMeta: named(n.ID), Spec: v1alpha1.ReleaseSpec{ComponentVersionRef: ref}}
		s.put(cv)
		s.put(release)
		s.subjects[n.ID] = &subject{release: release, root: cv}
		s.target.Status.Plan.Nodes = append(s.target.Status.Plan.Nodes, n)
		s.target.Status.Releases = append(s.target.Status.Releases, v1alpha1.TargetRelease{Ref: ref, ComponentVersionRef: &ref, State: v1alpha1.ReleaseStateAccepted})
	}
	return s
}

// evaluate uses a new Reconciler each time, so that nothing is shared in memory.
func (s *scene) evaluate(t *testing.T, release string) *outcome {
	t.Helper()
	r := &Reconciler{client: s.store, gate: &rollout.Gate{Reader: s.store, Preflight: preflight.New(clock.RealClock{})}, creating: cache.NewExpiring()}
	r.options.Clock = clock.RealClock{}
	o := newOutcome("ns/edge", time.Time{})
	if err := r.evaluate(t.Context(), s.subjects[release], objects.Ref(s.target), o); err != nil || o.err != nil {
		t.Fatal(err, o.err)
	}
	return o
}

// publish renders and publishes Release a.
func (s *scene) publish(t *testing.T) {
	t.Helper()
	a := v1alpha1.ObjectReference{Name: "a"}
	index := &v1alpha1.TargetIndex{Digest: "index", Releases: []v1alpha1.PublishedRelease{{Ref: a, ComponentVersionRef: a}}}
	for i, n := range s.target.Status.Plan.Nodes[:3] {
		s.evaluate(t, "a")
		s.render(s.created[i])
		index.Nodes = append(index.Nodes, v1alpha1.PublishedNode{PlanNode: n, ArtifactDigest: s.created[i].Status.Artifact.Digest, Renderer: "v2"})
	}
	s.target.Status.Index = index
}

func TestInterleavedReleasesShareTasks(t *testing.T) {
	for seed := range uint64(1000) {
		s, random, rendered := newScene(), rand.New(rand.NewPCG(seed, 0)), 0
		for step := 0; rendered < 4 && step < 200; step++ {
			if choice := random.IntN(4); choice < 2 {
				s.evaluate(t, []string{"a", "b"}[choice])
			} else if rendered < len(s.created) {
				s.render(s.created[rendered])
				rendered++
			}
			if rendered < 2 && len(s.created) > rendered+1 {
				t.Fatalf("seed %d: a task was created before its dependency was rendered", seed)
			}
		}
		var order []string
		for _, task := range s.created {
			order = append(order, task.Spec.ComponentVersionRef.Name)
		}
		if got := strings.Join(order, " "); got != "config db a b" && got != "config db b a" {
			t.Fatalf("seed %d: created %s", seed, got)
		}
	}
}

// Ready starts billing. Each case changes one thing about a published Release.
func TestReadyNeedsTheCurrentStatePublished(t *testing.T) {
	const db, root, ready = 1, 2, "" // Positions in the plan, and the reason of a ready outcome.
	proposed := v1alpha1.False(v1alpha1.TypePlanned, "Proposed", "")
	for name, c := range map[string]struct {
		change func(*scene)
		want   string
	}{
		"unchanged":            {func(*scene) {}, ready},
		"no index":             {func(s *scene) { s.target.Status.Index = nil }, "WaitingForTarget"},
		"older lock in index":  {func(s *scene) { s.target.Status.Index.Releases[0].LockDigest = "old" }, "WaitingForTarget"},
		"older root artifact":  {func(s *scene) { s.target.Status.Index.Nodes[root].ArtifactDigest = "old" }, "WaitingForTarget"},
		"older dependency":     {func(s *scene) { s.target.Status.Index.Nodes[db].ArtifactDigest = "old" }, "WaitingForTarget"},
		"other namespace":      {func(s *scene) { s.target.Status.Plan.Nodes[root].Namespace = "new" }, "WaitingForTarget"},
		"new values":           {func(s *scene) { s.subjects["a"].release.Spec.Values.Raw = []byte(`{"a":1}`) }, "Pending"},
		"unplanned generation": {func(s *scene) { s.subjects["a"].release.Generation++ }, "PlanPending"},
		"unplanned lock":       {func(s *scene) { s.subjects["a"].root.Status.LockDigest = "new" }, "PlanPending"},
		"uncommitted plan":     {func(s *scene) { s.target.Status.Index = nil; s.target.Report(proposed) }, "PlanPending"},
		"filtered":             {func(s *scene) { s.target.Status.Releases[root].State = v1alpha1.ReleaseStateFiltered }, "Filtered"},
		"deleted Target":       {func(s *scene) { s.target.DeletionTimestamp = &metav1.Time{} }, "NotBound"},
		"deleted task":         {func(s *scene) { s.created[db].DeletionTimestamp = &metav1.Time{} }, "WaitingForDependencies"},
		"task name collision":  {func(s *scene) { s.created[root].Spec.InputHash = "other" }, "Failed"},
		"deleted dependency":   {func(s *scene) { s.subjects["db"].root.DeletionTimestamp = &metav1.Time{} }, "MissingDependency"},
		"changed content":      {func(s *scene) { s.subjects["db"].root.Spec.ManifestDigest = "new" }, "NotResolved"},
		"no health report": {func(s *scene) {
			profile := &v1alpha1.Profile{Spec: v1alpha1.ProfileSpec{HealthGate: &v1alpha1.HealthGate{Mode: v1alpha1.HealthGateReported}}}
			s.subjects["a"].targets = map[catalog.Ref][]*v1alpha1.Profile{objects.Ref(s.target): {profile}}
		}, "WaitingForHealth"},

		"another Release is being planned":      {func(s *scene) { s.target.Report(proposed) }, ready},
		"another Release upgrades a dependency": {func(s *scene) { s.target.Status.Plan.Nodes[db].ComponentVersionRef.Name = "broken" }, ready},
		"another Release adopts a dependency":   {func(s *scene) { s.target.Status.Plan.Nodes[db].Instance = "ns/db" }, ready},
	} {
		s := newScene()
		s.publish(t)
		c.change(s)
		if o := s.evaluate(t, "a"); o.status.Reason != c.want || o.isReady() != (c.want == ready) {
			t.Errorf("%s: got %+v, want reason %q", name, o.status, c.want)
		}
	}
}

func TestFailureOfAnotherReleaseIsNotQuoted(t *testing.T) {
	s := newScene()
	config := &s.target.Status.Plan.Nodes[0]
	config.Instance, config.Releases = "ns/config", append(config.Releases, "ns/config")
	s.evaluate(t, "config")
	s.created[0].Report(v1alpha1.False(v1alpha1.TypeRendered, v1alpha1.ReasonRenderFailed, "private value"))
	s.put(s.created[0])
	if o := s.evaluate(t, "config"); !strings.Contains(o.status.Message, "private value") {
		t.Errorf("the owner sees %+v", o.status)
	}
	if o := s.evaluate(t, "a"); o.status.Reason != "DependencyRenderFailed" || strings.Contains(fmt.Sprint(o.status), "private") {
		t.Errorf("the consumer sees %+v", o.status)
	}
}
