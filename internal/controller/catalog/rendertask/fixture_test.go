package rendertask

import (
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func TestMain(m *testing.M) { os.Exit(catalogapitest.Main(m)) }

const manifests = `apiVersion: v1
kind: ConfigMap
metadata: {name: app, namespace: system}
---
{apiVersion: v1, kind: Namespace, metadata: {name: system}}
`

// A fixture has a running controller and a Target whose plan has one ComponentVersion.
// The Registry is in another namespace, and the controller reaches it through a proxy.
type fixture struct {
	objects.TaskRequest

	t       *testing.T
	client  client.Client
	clock   *clocktesting.FakeClock
	manager *catalogapitest.Manager
	server  *registrytest.Registry
	proxy   *registrytest.Proxy
	grant   *v1alpha1.ReferenceGrant
}

func newFixture(t *testing.T, kind v1alpha1.EntrypointType, content []byte) *fixture {
	t.Parallel()
	f := &fixture{t: t, client: catalogapitest.Client(t), server: registrytest.Start(t, registrytest.Options{Auth: true})}
	f.proxy = f.server.Proxy(t)
	catalog := metav1.ObjectMeta{Namespace: catalogapitest.Namespace(t, f.client), Name: "main"}
	inCatalog := v1alpha1.ObjectReference{Namespace: catalog.Namespace, Name: catalog.Name}
	source := ocm.Image{Host: f.proxy.Config.Host, Repository: "source", Digest: f.push("source", "v1", content)}
	f.TaskRequest = objects.TaskRequest{
		Component: "example.com/app",
		Resources: map[string]objects.Location{"main": {Image: source}},
		Target: &v1alpha1.Target{
			ObjectMeta: metav1.ObjectMeta{Namespace: catalogapitest.Namespace(t, f.client), Name: "edge"},
			Spec:       v1alpha1.TargetSpec{RenderRegistryRef: inCatalog},
		},
		Registry: &v1alpha1.Registry{ObjectMeta: catalog, Spec: v1alpha1.RegistrySpec{
			Hostname: source.Host, PlainHTTP: true, SolarSecretRef: &v1alpha1.LocalObjectReference{Name: "main"},
		}},
		Version: &v1alpha1.ComponentVersion{ObjectMeta: catalog, Spec: v1alpha1.ComponentVersionSpec{
			ComponentRef: v1alpha1.LocalObjectReference{Name: "app"}, Tag: "1.0.0",
			Entrypoint: &v1alpha1.Entrypoint{ResourceName: "main", Type: kind},
			Resources:  map[string]v1alpha1.ResourceAccess{"main": {Repository: source.Host + "/source", Digest: source.Digest, Access: v1alpha1.AccessLocalBlob}},
		}},
	}
	f.grant = &v1alpha1.ReferenceGrant{ObjectMeta: catalog, Spec: v1alpha1.ReferenceGrantSpec{
		From: []v1alpha1.ReferenceGrantFrom{{Group: v1alpha1.Group, Kind: "Target", Namespace: f.Target.Namespace}},
		To:   []v1alpha1.ReferenceGrantTo{{Group: v1alpha1.Group, Kind: "Registry"}},
	}}
	secret := &corev1.Secret{ObjectMeta: catalog, StringData: map[string]string{"username": registrytest.Username, "password": registrytest.Password}}
	catalogapitest.Create(t, f.client, secret, f.grant, f.Registry, f.Version, f.Target)
	catalogapitest.UpdateStatus(t, f.client, f.Target, func() {
		f.Target.Status.Plan = &v1alpha1.TargetPlan{Nodes: []v1alpha1.PlanNode{{ID: "a/app", Component: f.Component, Version: "1.0.0", ComponentVersionRef: inCatalog}}}
	})
	f.start()
	return f
}

func (f *fixture) start() {
	o := catalogapitest.Options()
	f.clock = clocktesting.NewFakeClock(o.Clock.Now())
	o.Clock, o.Poll = f.clock, 200*time.Millisecond
	f.manager = catalogapitest.Start(f.t, o, []string{f.Registry.Namespace, f.Target.Namespace}, Setup)
}

// push stores content as a layer and returns the layer's digest.
func (f *fixture) push(repository, tag string, content []byte) string {
	layer := ocm.Blob{MediaType: artifact.LayerType, Data: content}
	packed, err := artifact.New(ocm.Blob{MediaType: artifact.ConfigType, Data: []byte("{}")}, layer, nil)
	check.OK(f.t, err)
	check.OK(f.t, f.server.Client.PushManifest(f.t.Context(), repository, packed.Manifest, packed.Blobs, tag))
	return layer.Describe().Digest.String()
}

// create creates the task for the current Request.
func (f *fixture) create(changes ...func(*v1alpha1.RenderTaskSpec)) *v1alpha1.RenderTask {
	task, err := objects.NewTask(f.TaskRequest)
	check.OK(f.t, err)
	for _, change := range changes {
		change(&task.Spec)
	}
	catalogapitest.Create(f.t, f.client, task)
	return task
}

func (f *fixture) rendered() *v1alpha1.RenderTask {
	task := f.create()
	f.waitReady(task)
	return task
}

// waitReady reads the controller's cache, so that its next decision sees the result.
func (f *fixture) waitReady(task *v1alpha1.RenderTask) {
	f.t.Helper()
	catalogapitest.WaitCondition(f.t, f.manager.GetClient(), task, "Ready", "True", "Available")
}

func (f *fixture) waitFailure(task *v1alpha1.RenderTask, reason, text string) {
	f.t.Helper()
	if got := catalogapitest.WaitCondition(f.t, f.client, task, "Rendered", "False", reason); !strings.Contains(got.Message, text) {
		f.t.Errorf("got %q, want %q", got.Message, text)
	}
}

func (f *fixture) delete(obj client.Object) {
	f.t.Helper()
	check.OK(f.t, f.client.Delete(f.t.Context(), obj))
	catalogapitest.WaitGone(f.t, f.client, obj)
	catalogapitest.WaitGone(f.t, f.manager.GetClient(), obj)
}

// resolve returns the digest of a manifest, or "" if it does not exist.
func (f *fixture) resolve(repository, reference string) string {
	digest, err := f.server.Client.Resolve(f.t.Context(), repository, reference)
	check.OK(f.t, ignoreNotFound(err))
	return digest
}

func (f *fixture) stored(task *v1alpha1.RenderTask) bool {
	return f.resolve(task.Spec.Repository, task.Spec.Tag) == task.Status.Artifact.Digest
}
