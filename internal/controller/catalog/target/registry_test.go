package target

import (
	"context"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/index"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

var unavailable = registrytest.Status(http.StatusServiceUnavailable)

func (f *fixture) awaitEvent(reason string) {
	f.t.Helper()
	f.eventually("the event "+reason, func(ctx context.Context) error {
		var events corev1.EventList
		check.OK(f.t, f.client.List(ctx, &events, client.InNamespace(f.namespace), client.MatchingFields{"reason": reason, "involvedObject.kind": "Target"}))
		return want(len(events.Items) > 0, "an event")
	})
}

// overwrite points the tag "current" at an index without nodes.
func (f *fixture) overwrite(record any) {
	built, err := index.Build(index.Index{Plan: record})
	check.OK(f.t, err)
	f.locked(func() {
		check.OK(f.t, f.server.Client.PushManifest(f.t.Context(), f.indexRepository(), built.Manifest, built.Blobs, "current"))
		f.record()
	})
}

func (f *fixture) deleteManifest(repository, digest string) {
	f.locked(func() {
		check.OK(f.t, f.server.Client.Delete(f.t.Context(), repository, digest))
		f.record()
	})
}

func TestRegistryOutage(t *testing.T) {
	f, r := newDeployment(t, "")
	f.proxy.Intercept("", unavailable)
	catalogapitest.Delete(t, f.client, r)
	f.awaitCondition(f.target, "Ready=False/PushFailed")

	t.Log("Planning continues, but the Release stays for as long as it is published.")
	f.await(f.target, func() error { return want(len(f.target.Status.Releases) == 0, "no verdicts") })
	f.awaitCondition(r, "Ready=False/Deleting")
	check.Equal(t, len(f.target.Status.Index.Releases), 1)

	f.proxy.Intercept("", f.serveRegistry)
	f.touch()
	f.remove(r)
	f.expect("a/db@1.0.0")
}

func TestChangedTagIsRestored(t *testing.T) {
	f, r := newDeployment(t, "")
	// A blocked Release is published again only if the status still has it.
	f.upgrade(r, "app-9.0.0")
	f.awaitVerdict("a", "KeptPrevious/NotResolved")

	for name, record := range map[string]any{
		"another artifact":            "text",
		"an older index":              plan.Record{Format: 1, Target: f.namespace + "/edge", TargetUID: string(f.target.UID), Sequence: 1},
		"the index of another Target": plan.Record{Format: 1, Target: f.namespace + "/other", Sequence: 99},
	} {
		t.Log(name)
		f.overwrite(record)
		f.resync()
		f.expect("", deployed)
	}

	f.deleteManifest(f.indexRepository(), f.target.Status.Index.Digest)
	f.resync()
	f.expect(noIndex, deployed)
}

func TestIndexWaitsForLostArtifacts(t *testing.T) {
	f, _ := newDeployment(t, "")
	f.manager.Stop()
	f.deleteManifest(f.indexRepository(), f.target.Status.Index.Digest)
	for _, task := range f.tasks() {
		f.pause(&task, true)
		f.deleteManifest(task.Spec.Repository, task.Status.Artifact.Digest)
	}
	f.start()
	f.resync()
	f.expect(noIndex)
	f.awaitCondition(f.target, "Ready=False/PushFailed")

	for _, task := range f.tasks() {
		f.pause(&task, false)
	}
	f.awaitIndex(deployed)
	f.expect(deployed)
}

func TestLostStatusIsReadFromTheIndex(t *testing.T) {
	f, r := newDeployment(t, "")
	f.upgrade(r, "app-9.0.0")
	f.awaitVerdict("a", "KeptPrevious/NotResolved")
	before := f.target.Status.Index.DeepCopy()

	catalogapitest.UpdateStatus(t, f.client, f.target, func() { f.target.Status = v1alpha1.TargetStatus{} })
	f.awaitVerdict("a", "KeptPrevious/NotResolved")
	f.awaitEvent("IndexRestored")
	check.Equal(t, f.target.Status.Index, before)
	f.expect()

	t.Log("Without a readable index, what the cluster runs is unknown.")
	f.manager.Stop()
	f.overwrite("text")
	catalogapitest.UpdateStatus(t, f.client, f.target, func() { f.target.Status = v1alpha1.TargetStatus{} })
	f.start()
	f.awaitCondition(f.target, "Ready=False/PushFailed: cannot restore the status")
	if message := f.target.GetCondition(v1alpha1.TypeReady).Message; !strings.Contains(message, "reinstalls each Helm release") {
		t.Errorf("got no warning of a reinstallation: %s", message)
	}
}

func TestRecreatedTargetWaitsForItsReleases(t *testing.T) {
	f, a := newDeployment(t, "web 1.0.0")
	b := f.bind("b", "web-1.0.0")
	f.awaitReady(b)
	f.expect(deployed + " b/web@1.0.0")

	f.observeOnly()
	f.remove(f.target, f.binding("a"), f.binding("b"))
	for _, task := range f.tasks() { // As the garbage collector would.
		f.remove(&task)
	}
	f.createTarget()
	f.awaitVerdict("b", "KeptPrevious/AwaitingRestore")
	catalogapitest.Create(t, f.client, f.binding("a"))
	f.awaitVerdict("a", "Accepted/")
	f.awaitReady(a)
	f.advance(delay / 2)
	f.expect()

	f.advance(delay)
	f.awaitIndex(deployed)
	f.expect(deployed)
}

// Two lost status updates must not look like a restored backup, which delays unbinding.
func TestUnbindingAfterRepeatedCrashes(t *testing.T) {
	f, r := newDeployment(t, "app 1.1.0: db ~1.0; web 1.0.0")
	f.awaitReady(f.bind("b", "web-1.0.0"), f.bind("c", "web-1.0.0"))
	crashAfter := func(change func()) {
		f.locked(func() { f.faults = faults{crashAt: regexp.MustCompile(`PUT .*/manifests/current`)} })
		change()
		f.awaitFault()
		f.manager.Stop()
	}
	crashAfter(func() { f.upgrade(r, "app-1.1.0") })
	crashAfter(func() {
		f.remove(f.binding("b"))
		f.start()
	})
	f.locked(func() { f.faults = faults{} })
	f.remove(f.binding("c"))
	f.start()
	f.awaitIndex("a/app@1.1.0(db) a/db@1.0.0")
}

// After a crash, the status does not list the artifacts of the last index.
func TestArtifactOfAnUnreportedIndexIsKept(t *testing.T) {
	f, r := newDeployment(t, "app 1.1.0: db ~1.0")
	f.locked(func() { f.faults = faults{crashAt: regexp.MustCompile(`PUT .*/manifests/current`)} })
	f.upgrade(r, "app-1.1.0")
	f.awaitFault()
	f.manager.Stop()
	f.locked(func() { f.faults = faults{} })

	tasks := f.tasks()
	task := &tasks[slices.IndexFunc(tasks, func(task v1alpha1.RenderTask) bool { return task.Spec.ComponentVersionRef.Name == "app-1.1.0" })]
	catalogapitest.Delete(t, f.client, task)
	f.pause(f.target, true)
	f.start()
	f.awaitCondition(task, "Synced=False/ReconcileError: delete failed")
	f.pause(f.target, false)
	f.awaitReady(r, f.target)
	f.expect("a/app@1.1.0(db) a/db@1.0.0")
}

func TestOldIndexesAreDeleted(t *testing.T) {
	f, _ := newDeployment(t, "")
	f.manager.Stop()
	catalogapitest.UpdateStatus(t, f.client, f.target, func() { f.target.Status.BootstrapVersion = keptIndexes })
	catalogapitest.Update(t, f.client, f.registry, func() { f.registry.Spec.TargetPullSecretName = "login" })
	f.start()
	f.resync()
	tags, err := f.server.Client.Tags(t.Context(), f.indexRepository())
	check.OK(t, err)
	slices.Sort(tags)
	check.Equal(t, tags, []string{"current", "v11"})
	f.expect()
}
