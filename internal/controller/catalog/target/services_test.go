package target

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

// model puts the rules of a service in front of the registry, and gives the Registry its
// credentials. The sources of the catalog stay readable.
func (f *fixture) model(service registrytest.Service, project string) (*registrytest.Hosted, *corev1.Secret) {
	hosted := f.proxy.Model(registrytest.Model{Service: service, Project: project, Next: f.serveRegistry})
	sources, err := f.server.Client.Repositories(f.t.Context())
	check.OK(f.t, err)
	for _, path := range sources {
		hosted.CreateRepository(path)
	}
	secret := &corev1.Secret{ObjectMeta: f.named("login"), StringData: map[string]string{"username": registrytest.Username, "password": registrytest.Password}}
	catalogapitest.Create(f.t, f.client, secret)
	catalogapitest.Update(f.t, f.client, f.registry, func() { f.registry.Spec.SolarSecretRef = &v1alpha1.LocalObjectReference{Name: "login"} })
	f.start() // No cached Registry lacks the Secret.
	return hosted, secret
}

func (f *fixture) setPrefix(prefix string) {
	catalogapitest.Update(f.t, f.client, f.registry, func() { f.registry.Spec.RenderPrefix = prefix })
}

// follow is what bootstrapping a cluster does.
func (f *fixture) follow(prefix string) {
	f.locked(func() {
		f.followed = prefix
		f.record()
	})
}

func (f *fixture) indexTags() []string {
	tags, err := f.server.Client.Tags(f.t.Context(), f.indexRepository())
	check.OK(f.t, ignoreNotFound(err))
	slices.Sort(tags)
	return tags
}

func (f *fixture) awaitFailure(text string) {
	f.t.Helper()
	f.await(f.target, func() error {
		c := f.target.GetCondition(v1alpha1.TypeReady)
		return want(c.Reason == v1alpha1.ReasonPushFailed && strings.Contains(c.Message, text), text+", got "+c.Message)
	})
}

func TestQuayOrganization(t *testing.T) {
	f := newFixture(t, "app 1.0.0: db ~1.0; db 1.0.0")
	f.model(registrytest.Quay, "source")
	r := f.bind("a", "app-1.0.0")
	f.createTarget()
	f.awaitFailure("set spec.renderPrefix of Registry " + f.namespace + "/main")

	f.follow("source/rendered")
	f.setPrefix("source/rendered")
	f.awaitReady(r, f.target)
	f.expect(deployed)
	check.Equal(t, f.target.Status.FormerIndexes, nil)
	f.awaitTasks("app-1.0.0", "db-1.0.0") // Those that failed at the default prefix are gone.

	tasks := f.tasks()
	f.remove(f.target)
	f.expect(noIndex)
	check.Equal(t, f.stored(tasks), nil)
}

func TestECR(t *testing.T) {
	f := newFixture(t, "app 1.0.0 1.1.0")
	hosted, secret := f.model(registrytest.ECR, "")
	catalogapitest.Update(t, f.client, f.registry, func() { f.registry.Spec.TargetProvider = "aws" })
	f.createTarget()
	f.awaitFailure(f.indexRepository() + ": the repository does not exist; create it")
	hosted.CreateRepository(f.indexRepository())
	hosted.CreateRepository("solar/" + f.namespace + "/edge/app")
	r := f.bind("a", "app-1.0.0")
	f.awaitReady(r, f.target)
	objects, err := pull(t.Context(), f.server.Client, f.indexRepository(), "current")
	check.OK(t, err)
	check.Equal(t, len(objects["OCIRepository"]), 1)
	for _, source := range objects["OCIRepository"] {
		check.Equal(t, source.Spec.Provider, "aws")
	}

	t.Log("A rotated Secret is used without a restart.")
	hosted.Expire("renewed")
	f.resync()
	f.awaitFailure("expired")
	catalogapitest.Update(t, f.client, secret, func() { secret.Data["password"] = []byte("renewed") })
	f.advance(time.Minute)
	f.upgrade(r, "app-1.1.0")
	f.awaitIndex("a/app@1.1.0")
}

func TestImmutableTags(t *testing.T) {
	f := newFixture(t, "app 1.0.0 1.1.0 1.2.0")
	hosted, _ := f.model(registrytest.Harbor, "source")
	hosted.SetImmutable(".")
	f.follow("source")
	f.setPrefix("source")
	r := f.bind("a", "app-1.0.0")
	f.createTarget()
	f.awaitReady(r, f.target)

	f.upgrade(r, "app-1.1.0")
	f.awaitFailure("/index:current: HTTP 412: the tag is immutable; exempt it")
	check.Equal(t, f.indexTags(), []string{"current", "v1"})

	t.Log("The retry has other timestamps than the refused index.")
	hosted.SetImmutable("^[^c]")
	f.advance(time.Minute)
	f.awaitIndex("a/app@1.1.0")
	tagged, err := f.server.Client.Resolve(t.Context(), f.indexRepository(), "v2")
	check.OK(t, err)
	check.Equal(t, tagged, f.target.Status.Index.Digest)

	t.Log("A version tag that is taken does not hold back the index.")
	check.OK(t, f.server.Client.Tag(t.Context(), f.indexRepository(), "v1", "v3"))
	f.upgrade(r, "app-1.2.0")
	f.awaitIndex("a/app@1.2.0")
	f.awaitEvent("IndexNotTagged")
	f.expect("a/app@1.0.0", "a/app@1.1.0", "a/app@1.2.0")

	f.remove(f.target)
	f.awaitEvent("ArtifactKept")
}

func TestChangedPrefix(t *testing.T) {
	f, r := newDeployment(t, "")
	old, before := f.tasks(), f.target.Status.Index.DeepCopy()
	f.setPrefix("solar")
	f.resync()
	check.Equal(t, f.target.Status.Index, before)

	f.setPrefix("team/rendered")
	f.awaitCondition(f.target, "IndexMoved=True/BootstrapRequired: a cluster that follows "+before.Reference)
	f.awaitEvent("IndexMoved")
	f.awaitReady(r, f.target)
	check.Equal(t, f.target.Status.Index.Reference, f.proxy.Config.Host+"/team/rendered/"+f.namespace+"/edge/index:current")
	for i, n := range f.target.Status.Index.Nodes {
		check.Equal(t, n.PlanNode, before.Nodes[i].PlanNode)
		check.Equal(t, n.ArtifactRepository, strings.Replace(before.Nodes[i].ArtifactRepository, "/solar/", "/team/rendered/", 1))
	}

	t.Log("The cluster can pull the former index for as long as it may follow it.")
	f.advance(2 * taskRetention)
	f.advance(2 * taskRetention)
	f.awaitTasks("app-1.0.0", "app-1.0.0", "db-1.0.0", "db-1.0.0")
	f.follow("team/rendered")
	f.expect()

	catalogapitest.Update(t, f.client, f.target, func() {
		f.target.Annotations = map[string]string{v1alpha1.AnnotationBootstrapped: f.target.Status.Index.Reference}
	})
	f.awaitTasks("app-1.0.0", "db-1.0.0")
	f.expect()
	check.Equal(t, meta.FindStatusCondition(f.target.Status.Conditions, v1alpha1.TypeIndexMoved), nil)
	check.Equal(t, f.stored(old), nil)
	f.follow("solar")
	check.Equal(t, f.indexTags(), nil)

	t.Log("Deleting the Target removes an index that is about to move, too.")
	f.follow("team/rendered")
	tasks := f.tasks()
	f.manager.Stop()
	f.setPrefix("third")
	catalogapitest.Delete(t, f.client, f.target)
	f.start()
	f.remove(f.target)
	check.Equal(t, f.indexTags(), nil)
	check.Equal(t, f.stored(tasks), nil)
}

// A second host name of the same registry must not make the live index look like a former one.
func TestChangedHostOfTheSameRegistry(t *testing.T) {
	f, r := newDeployment(t, "")
	alias := f.server.Proxy(t)
	alias.Intercept("", f.serveRegistry)
	catalogapitest.Create(t, f.client, &v1alpha1.Registry{ObjectMeta: f.named("alias"), Spec: v1alpha1.RegistrySpec{
		Hostname: alias.Config.Host, PlainHTTP: true, Aliases: []string{f.proxy.Config.Host},
	}})
	catalogapitest.Update(t, f.client, f.target, func() {
		f.target.Spec.RenderRegistryRef.Name = "alias"
		f.target.Annotations = map[string]string{v1alpha1.AnnotationBootstrapped: alias.Config.Host + "/" + f.indexRepository() + ":current"}
	})
	f.awaitEvent("IndexMoved")
	f.awaitReady(r, f.target)
	f.awaitTasks("app-1.0.0", "db-1.0.0")
	check.Equal(t, f.target.Status.FormerIndexes, nil)
	f.follow("solar")
	f.expect()
}
