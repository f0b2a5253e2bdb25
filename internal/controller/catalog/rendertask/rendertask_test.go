package rendertask

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func (f *fixture) waitFor(what string, done func() bool) {
	f.t.Helper()
	apitest.Eventually(f.t, what, func(context.Context) error {
		if !done() {
			return errors.New("not yet")
		}
		return nil
	})
}

// waitPolls waits for three observations and returns the requests up to then.
func (f *fixture) waitPolls() map[string]int {
	f.proxy.TakeCounts()
	counts := map[string]int{}
	f.waitFor("three polls", func() bool {
		for request, n := range f.proxy.TakeCounts() {
			counts[request] += n
		}
		return counts["HEAD manifests"] >= 3
	})
	return counts
}

func TestRendersAndRepairs(t *testing.T) {
	f := newFixture(t, "manifests", []byte(manifests))
	f.Values = []byte(`{"a": 1.0, "b": null, "c": "<", "d": 1e30, "e": {}}`) // The hash must survive the API server.
	task := f.rendered()
	check.Equal(t, task.Spec.Repository, "solar/"+task.Namespace+"/edge/example.com/app")
	check.Equal(t, *task.Status.Namespaces, v1alpha1.RenderedNamespaces{Named: true, Declared: []v1alpha1.DeclaredNamespace{{Name: "system"}}})

	f.waitPolls()
	f.manager.Writes.Take()
	if requests, writes := f.waitPolls(), f.manager.Writes.Take(); len(requests) != 1 || len(writes) != 0 {
		t.Errorf("an up-to-date task caused requests %v and writes %v", requests, writes)
	}

	repository, tag, digest := task.Spec.Repository, task.Spec.Tag, task.Status.Artifact.Digest
	for what, damage := range map[string]func(){
		"the overwritten tag":  func() { f.push(repository, tag, []byte("other")) },
		"the deleted artifact": func() { check.OK(t, f.server.Client.Delete(t.Context(), repository, digest)) },
	} {
		f.manager.Stop()
		damage()
		f.start()
		f.waitFor(what, func() bool {
			got, _ := f.server.Client.Resolve(t.Context(), repository, tag) // Can fail during the push.
			return got == digest
		})
	}

	f.delete(f.Target)
	f.delete(task)
	check.Equal(t, f.stored(task), false)
}

func TestSharedContentOutlivesOneTask(t *testing.T) {
	chart, err := artifact.Tar(artifact.Files{"app/Chart.yaml": []byte("{name: app, version: 1.0.0}")})
	check.OK(t, err)
	f := newFixture(t, "helm", chart)
	first := f.rendered()
	f.Instance = "acme/app"
	sameInput := f.rendered()
	f.Values = []byte(`{"a":1}`)
	sameChart := f.rendered()
	hasChart := func() bool {
		return f.resolve("solar/"+first.Namespace+"/edge/charts/example.com/app", first.Status.ChartDigest) != ""
	}

	f.delete(first)
	check.Equal(t, f.proxy.TakeCounts()["DELETE manifests"], 0)
	f.delete(sameInput)
	check.Equal(t, f.proxy.TakeCounts()["DELETE manifests"], 1)
	check.Equal(t, []bool{f.stored(first), hasChart()}, []bool{false, true})
	f.delete(sameChart)
	check.Equal(t, []bool{f.stored(sameChart), hasChart()}, []bool{false, false})
}

func TestPublishedArtifactIsKept(t *testing.T) {
	f := newFixture(t, "manifests", []byte(manifests))
	task := f.rendered()
	catalogapitest.UpdateStatus(t, f.client, f.Target, func() {
		f.Target.Status.Index = &v1alpha1.TargetIndex{Nodes: []v1alpha1.PublishedNode{{PlanNode: f.Target.Status.Plan.Nodes[0], ArtifactDigest: task.Status.Artifact.Digest}}}
	})
	f.delete(task)
	check.Equal(t, f.stored(task), true)

	// A Target can be deleted without its index.
	task = f.rendered()
	f.push("solar/"+task.Namespace+"/edge/index", "current", []byte("index"))
	f.delete(f.Target)
	f.delete(task)
	check.Equal(t, f.stored(task), true)
}

func TestRegistryOutage(t *testing.T) {
	f := newFixture(t, "manifests", []byte(manifests))
	f.proxy.Intercept("/manifests/", registrytest.Status(http.StatusServiceUnavailable))
	task := f.create()
	f.waitFailure(task, "PushFailed", "503")
	f.proxy.Intercept("", nil)
	f.waitReady(task)

	f.proxy.Intercept("/", registrytest.Status(http.StatusServiceUnavailable))
	catalogapitest.WaitCondition(t, f.client, task, "Synced", "False", "")
	check.Equal(t, task.GetCondition("Ready").Status, "True")

	check.OK(t, f.client.Delete(t.Context(), task))
	catalogapitest.WaitCondition(t, f.client, task, "Ready", "False", "Deleting")
	f.clock.Step(time.Hour) // Beyond the withdraw timeout.
	f.touch(task)
	catalogapitest.WaitGone(t, f.client, task)
}

// touch triggers a reconcile.
func (f *fixture) touch(task *v1alpha1.RenderTask) {
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"touched":%q}}}`, task.ResourceVersion)
	check.OK(f.t, client.IgnoreNotFound(f.client.Patch(f.t.Context(), task, client.RawPatch(client.Merge.Type(), patch))))
}

func TestRegistryRefusesDeletion(t *testing.T) {
	f := newFixture(t, "manifests", []byte(manifests))
	task := f.rendered()
	f.proxy.Intercept("/manifests/sha256:", registrytest.Status(http.StatusMethodNotAllowed))
	f.delete(task)
	f.waitFor("the event", func() bool {
		var events corev1.EventList
		check.OK(t, f.client.List(t.Context(), &events, client.InNamespace(task.Namespace)))
		return slices.ContainsFunc(events.Items, func(e corev1.Event) bool { return e.Reason == "ArtifactKept" })
	})
}

func TestBadInputIsRetriedRarely(t *testing.T) {
	f := newFixture(t, "helm", []byte("not an archive"))
	task := f.create()
	f.waitFailure(task, "RenderFailed", `resource "main" of example.com/app 1.0.0: not a valid tar`)
	f.proxy.TakeCounts()

	// The restored condition shows that a reconcile has run.
	catalogapitest.UpdateStatus(t, f.client, task, func() { task.Status.Conditions = nil })
	f.touch(task)
	f.waitFailure(task, "RenderFailed", "not a valid tar")
	check.Equal(t, f.proxy.TakeCounts(), nil)

	f.clock.Step(10 * time.Minute)
	f.touch(task)
	f.waitFor("another attempt", func() bool { return f.proxy.TakeCounts()["GET blobs"] > 0 })
}

func TestRepositoryLength(t *testing.T) {
	f := newFixture(t, "manifests", []byte(manifests))
	f.Component = strings.Repeat("a", 256-len("solar/"+f.Target.Namespace+"/edge/"))
	f.waitFailure(f.create(), "PushFailed", "limit of 255 characters")
	check.Equal(t, f.proxy.TakeCounts(), nil)
	f.Component = f.Component[1:]
	f.rendered()
}

func TestHandWrittenTasksGainNoAccess(t *testing.T) {
	f := newFixture(t, "manifests", []byte(manifests))
	other := f.server.Proxy(t)
	type spec = v1alpha1.RenderTaskSpec
	for i, tc := range []struct {
		reason, text string
		change       func(*spec)
	}{
		{"RenderFailed", "spec.repository must be", func(s *spec) { s.Repository = "source" }},
		{"RenderFailed", "spec.tag must be", func(s *spec) { s.Tag = "current" }},
		{"RenderFailed", "spec.inputHash must be", func(s *spec) { s.Input.Raw = []byte("{}") }},
		{"RenderFailed", "spec.targetRef.namespace must be", func(s *spec) { s.TargetRef.Namespace = "other" }},
		{"PushFailed", "spec.renderPrefix", func(s *spec) { s.RenderPrefix, s.Repository = "other", "other"+s.Repository[len("solar"):] }},
		{"PushFailed", "spec.baseURL must be", func(s *spec) {
			s.BaseURL, s.PlainHTTP, s.PushSecretRef = other.Config.Host, true, &v1alpha1.LocalObjectReference{Name: "main"}
		}},
	} {
		f.Instance = strconv.Itoa(i)
		task := f.create(tc.change)
		f.waitFailure(task, tc.reason, tc.text)
		f.delete(task)
	}
	f.waitFailure(f.create(func(s *spec) { s.ComponentVersionRef.Name = "private" }), "RenderFailed", "is not in the plan")

	repository, digest, host := f.Resources["main"], f.Resources["main"], f.Resources["main"]
	repository.Image.Repository, digest.Image.Digest, host.Image.Host = "private", f.push("source", "v2", []byte("private")), other.Config.Host
	for _, location := range []objects.Location{repository, digest, host} {
		f.Resources["main"] = location
		f.waitFailure(f.create(), "RenderFailed", "must be the entrypoint of")
	}

	f.delete(f.grant)
	f.Instance = "without-grant"
	f.waitFailure(f.create(), "PushFailed", "may use")
	check.Equal(t, f.proxy.TakeCounts(), nil)
	check.Equal(t, other.TakeCounts(), nil)
}
