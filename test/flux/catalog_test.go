package flux

import (
	"fmt"
	"net"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/constructor"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/refcount"
	registries "github.com/provider-finops/provider-finops/internal/controller/catalog/registry"
	releases "github.com/provider-finops/provider-finops/internal/controller/catalog/release"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/rendertask"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/target"
	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/index"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

// A fixture has a registry, the catalog's controllers and a Target that Flux follows.
// The catalog's objects and Flux's share one namespace.
type fixture struct {
	t       *testing.T
	client  client.Client
	kubectl func(stdin string, args ...string) (string, error)
	clock   catalogapitest.Clock
	server  *registrytest.Registry
	target  *v1alpha1.Target

	namespace, host, bootstrap, imageDigest string
}

// newFixture uses a registry with TLS and a password if secure is set.
func newFixture(t *testing.T, secure bool) *fixture {
	f := &fixture{t: t, client: catalogapitest.Client(t), kubectl: apitest.Kubectl(t)}
	t.Parallel()
	f.namespace = catalogapitest.Namespace(t, f.client)
	f.server = registrytest.Start(t, registrytest.Options{Auth: secure, TLS: secure})
	registry := &v1alpha1.Registry{ObjectMeta: f.meta("main")}
	if secure {
		registry.Spec = f.secureRegistry()
	} else {
		registry.Spec = f.plainRegistry()
	}
	registry.Spec.ScanInterval, f.host = &metav1.Duration{Duration: time.Second}, registry.Spec.Hostname
	f.target = &v1alpha1.Target{ObjectMeta: f.meta("edge"), Spec: v1alpha1.TargetSpec{RenderRegistryRef: v1alpha1.ObjectReference{Name: "main"}, FluxNamespace: f.namespace}}
	catalogapitest.Create(t, f.client, registry, f.target)

	image, err := artifact.Pack(nil, nil)
	check.OK(t, err)
	check.OK(t, f.server.Client.PushManifest(t.Context(), "mirror/acme/app", image.Manifest, image.Blobs, "1"))
	f.imageDigest = image.Digest()

	f.startControllers()
	f.bootstrap = index.BootstrapName(objects.Ref(f.target))
	f.run(string(index.Bootstrap(objects.Ref(f.target), f.host, objects.RenderPrefix(registry), f.namespace, objects.Access(registry))), "apply", "--validate=strict", "-f", "-")
	f.run("", "patch", "ocirepository", f.bootstrap, "-n", f.namespace, "--type=merge", "-p", `{"spec":{"interval":"1s"}}`)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(f.kubectl("", "get", "solar,ocirepositories,kustomizations", "-n", f.namespace))
		}
		// Stop polling the registry, whose port can be reused.
		f.run("", "delete", "ocirepository", f.bootstrap, "-n", f.namespace, "--wait=false")
	})
	return f
}

func (f *fixture) secureRegistry() v1alpha1.RegistrySpec {
	config := f.server.Config
	catalogapitest.Create(f.t, f.client,
		&corev1.Secret{ObjectMeta: f.meta("ca"), Data: map[string][]byte{"ca.crt": config.CABundle}},
		&corev1.Secret{ObjectMeta: f.meta("login"), Type: corev1.SecretTypeDockerConfigJson, StringData: map[string]string{
			corev1.DockerConfigJsonKey: fmt.Sprintf(`{"auths":{%q:{"username":%q,"password":%q}}}`, config.Host, registrytest.Username, registrytest.Password),
		}})
	return v1alpha1.RegistrySpec{
		Hostname: config.Host, CABundle: string(config.CABundle), SolarSecretRef: &v1alpha1.LocalObjectReference{Name: "login"},
		TargetPullSecretName: "login", TargetCertSecretName: "ca", RenderPrefix: "team/rendered",
	}
}

// plainRegistry serves the registry on 127.0.0.2. For 127.0.0.1, Flux would fall back to
// HTTP even if a source lacked "insecure: true".
func (f *fixture) plainRegistry() v1alpha1.RegistrySpec {
	listener, err := net.Listen("tcp", "127.0.0.2:0")
	check.OK(f.t, err)
	proxy := httptest.NewUnstartedServer(httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: f.server.Config.Host}))
	check.OK(f.t, proxy.Listener.Close())
	proxy.Listener = listener
	proxy.Start()
	f.t.Cleanup(proxy.Close)
	return v1alpha1.RegistrySpec{Hostname: listener.Addr().String(), PlainHTTP: true}
}

func (f *fixture) startControllers() {
	o := catalogapitest.Options()
	o.Clock, o.PruneDelay, o.WithdrawTimeout = &f.clock, time.Hour, 24*time.Hour
	catalogapitest.Start(f.t, o, []string{f.namespace}, registries.Setup, lock.Setup, refcount.Setup, releases.Setup, rendertask.Setup, target.Setup)
}

// skipPruneDelay waits until Flux has applied the index that follows the prune delay.
func (f *fixture) skipPruneDelay() {
	f.t.Helper()
	next := f.target.Status.BootstrapVersion + 1
	f.clock.Skip(time.Hour + time.Minute)
	f.run("", "annotate", "target", f.target.Name, "-n", f.namespace, "--overwrite", fmt.Sprint("requeue=", next))
	catalogapitest.Wait(f.t, f.client, f.target, func() error {
		if got := f.target.Status.BootstrapVersion; got != next {
			return fmt.Errorf("got index %d, want %d", got, next)
		}
		return nil
	})
	f.waitIndex()
}

func (f *fixture) meta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: f.namespace, Name: name}
}

func (f *fixture) run(stdin string, args ...string) {
	f.t.Helper()
	_, err := f.kubectl(stdin, args...)
	check.OK(f.t, err)
}

// push uploads the components of a file in testdata. The variables must include VERSION.
func (f *fixture) push(file string, variables map[string]string) {
	components, err := constructor.Load(filepath.Join("testdata", file), constructor.Options{Version: variables["VERSION"], Variables: variables})
	check.OK(f.t, err)
	for _, component := range components {
		check.OK(f.t, f.server.Client.Push(f.t.Context(), "", component))
	}
}

// release creates or upgrades a Release and waits until Flux has applied the new index.
func (f *fixture) release(namespace, component, version string) *v1alpha1.Release {
	f.t.Helper()
	release := &v1alpha1.Release{ObjectMeta: f.meta(namespace + "-" + component)}
	spec := v1alpha1.ReleaseSpec{
		ComponentVersionRef: v1alpha1.ObjectReference{Name: entry.ID{Component: "example.com/" + component, Version: version}.ObjectName()},
		TargetNamespace:     &namespace, UniqueName: release.Name,
	}
	if f.exists(release) {
		catalogapitest.Update(f.t, f.client, release, func() { release.Spec = spec })
	} else {
		release.Spec = spec
		catalogapitest.Create(f.t, f.client, release, &v1alpha1.ReleaseBinding{ObjectMeta: f.meta(release.Name), Spec: v1alpha1.ReleaseBindingSpec{
			ReleaseRef: v1alpha1.LocalObjectReference{Name: release.Name}, TargetRef: v1alpha1.ObjectReference{Name: f.target.Name},
		}})
	}
	catalogapitest.WaitCondition(f.t, f.client, release, "Ready", "True", "")
	f.waitIndex()
	return release
}

// remove deletes a Release and waits until Flux has applied the new index.
func (f *fixture) remove(release *v1alpha1.Release) {
	f.t.Helper()
	check.OK(f.t, f.client.Delete(f.t.Context(), release))
	catalogapitest.WaitGone(f.t, f.client, release)
	f.waitIndex()
}
