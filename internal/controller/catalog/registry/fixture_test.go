package registry

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	v1 "github.com/opencontainers/image-spec/specs-go/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/catalog/options"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/testkit/apitest"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func TestMain(m *testing.M) { os.Exit(catalogapitest.Main(m)) }

// domain is omitted from the component names in arguments and summaries.
const domain = "example.com/"

// A fixture runs the controller in its own namespace, against a real registry behind a
// proxy that counts requests and injects faults. The clock stands still unless a test
// steps it, so that no retry or periodic scan runs by itself.
type fixture struct {
	t       *testing.T
	client  client.Client
	config  *rest.Config
	clock   *clocktesting.FakeClock
	options options.Options
	manager *catalogapitest.Manager
	remote  *registrytest.Registry
	proxy   *registrytest.Proxy
	object  *v1alpha1.Registry // Created by the first scan.
	hooks   atomic.Value       // The current manager's http.Handler.
	hookURL string
}

// newFixture makes the registry send notifications if remote has a WebhookToken.
func newFixture(t *testing.T, remote registrytest.Options) *fixture {
	t.Parallel()
	f := &fixture{t: t, client: catalogapitest.Client(t), config: catalogapitest.Config(t), clock: clocktesting.NewFakeClock(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)), options: catalogapitest.Options()}
	f.options.Clock = f.clock
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { f.hooks.Load().(http.Handler).ServeHTTP(w, r) }))
	t.Cleanup(server.Close)
	if f.hookURL = server.URL + "/webhook/main"; remote.WebhookToken != "" {
		remote.Webhook = f.hookURL
	}
	f.remote = registrytest.Start(t, remote)
	f.proxy = f.remote.Proxy(t)
	f.object = &v1alpha1.Registry{
		ObjectMeta: metav1.ObjectMeta{Namespace: catalogapitest.Namespace(t, f.client), Name: "main"},
		Spec:       v1alpha1.RegistrySpec{Hostname: f.proxy.Config.Host, PlainHTTP: true},
	}
	f.restart()
	return f
}

func (f *fixture) restart() {
	if f.manager != nil {
		f.manager.Stop()
	}
	f.manager = catalogapitest.StartOn(f.t, f.config, f.options, []string{f.object.Namespace}, func(mgr ctrl.Manager, o options.Options) error {
		hooks, err := setupController(mgr, o)
		f.hooks.Store(hooks)
		return err
	})
}

func (f *fixture) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: f.object.Namespace, Name: name}
}

// push uploads the component id, given as name:version, and returns its digest.
func (f *fixture) push(id string, references ...string) string {
	for i := range references {
		references[i] = domain + references[i]
	}
	return f.remote.Push(f.t, "", registrytest.Component(domain+id, references...))
}

// scan runs exactly one scan and compares its problems, as "Reason name:version", with want.
func (f *fixture) scan(want ...string) {
	f.t.Helper()
	f.runScan()
	var got []string
	for _, p := range f.object.Status.Problems {
		got = append(got, strings.Trim(p.Reason+" "+strings.TrimPrefix(idOf(p).String(), domain), " :"))
	}
	check.Equal(f.t, got, want)
}

func (f *fixture) runScan() {
	f.t.Helper()
	f.awaitCache(&v1alpha1.ComponentList{}, &v1alpha1.ComponentVersionList{})
	if f.object.UID == "" {
		f.object.Annotations = map[string]string{v1alpha1.AnnotationScanNow: "1"}
		catalogapitest.Create(f.t, f.client, f.object)
	} else {
		// The spec changes too, so that observedGeneration marks the end of a failed scan.
		catalogapitest.Update(f.t, f.client, f.object, func() {
			f.object.Annotations[v1alpha1.AnnotationScanNow] += "1"
			f.object.Spec.TargetPullSecretName += "x"
		})
	}
	catalogapitest.Wait(f.t, f.client, f.object, func() error { return expect(f.object.Status.ObservedGeneration, f.object.Generation) })
}

// awaitCache waits until the controller sees the test's own writes.
func (f *fixture) awaitCache(lists ...client.ObjectList) {
	for _, list := range lists {
		versions := func(reader client.Reader) string {
			into := list.DeepCopyObject().(client.ObjectList)
			check.OK(f.t, reader.List(f.t.Context(), into, client.InNamespace(f.object.Namespace)))
			items, err := meta.ExtractList(into)
			check.OK(f.t, err)
			set := map[string]bool{}
			for _, item := range items {
				set[item.(client.Object).GetResourceVersion()] = true
			}
			return fmt.Sprint(set)
		}
		apitest.Eventually(f.t, "the cache", func(context.Context) error { return expect(versions(f.manager.GetClient()), versions(f.client)) })
	}
}

func expect[T comparable](got, want T) error {
	if got != want {
		return fmt.Errorf("got %v, want %v", got, want)
	}
	return nil
}

func objectName(id string) string {
	component, version, _ := strings.Cut(id, ":")
	return entry.ID{Component: domain + component, Version: version}.ObjectName()
}

// version waits for the ComponentVersion of name:version.
func (f *fixture) version(id string) *v1alpha1.ComponentVersion {
	f.t.Helper()
	cv := &v1alpha1.ComponentVersion{ObjectMeta: f.named(objectName(id))}
	catalogapitest.Wait(f.t, f.client, cv, func() error { return nil })
	return cv
}

func (f *fixture) versions() []v1alpha1.ComponentVersion {
	var list v1alpha1.ComponentVersionList
	check.OK(f.t, f.client.List(f.t.Context(), &list, client.InNamespace(f.object.Namespace)))
	return list.Items
}

// wantCondition waits for a condition of the Registry and returns its message.
func (f *fixture) wantCondition(conditionType string, status metav1.ConditionStatus, reason string) string {
	f.t.Helper()
	return catalogapitest.WaitCondition(f.t, f.client, f.object, conditionType, status, reason).Message
}

func (f *fixture) wantEvent(reason string) {
	f.t.Helper()
	apitest.Eventually(f.t, "event "+reason, func(ctx context.Context) error {
		var list corev1.EventList
		err := f.client.List(ctx, &list, client.InNamespace(f.object.Namespace), client.MatchingFields{"reason": reason})
		return errors.Join(err, expect(len(list.Items) > 0, true))
	})
}

// catalogWrites returns the controller's writes since the last call, except to Registries.
func (f *fixture) catalogWrites() []string {
	return slices.DeleteFunc(f.manager.Writes.Take(), func(line string) bool { return strings.Contains(line, "/registries/") })
}

func wantContains(t *testing.T, text, part string) {
	t.Helper()
	if !strings.Contains(text, part) {
		t.Errorf("%q does not contain %q", text, part)
	}
}

func signed(name string, value any) ocm.Label {
	return ocm.Label{Name: name, Value: value, Signing: true}
}

func localResource(name, kind string, blob ocm.Blob, labels ...ocm.Label) ocm.Resource {
	return ocm.Resource{Name: name, Type: kind, Labels: labels, Access: ocm.Access{"type": "localBlob", "localReference": blob.Describe().Digest, "mediaType": blob.MediaType}}
}

func jsonBlob(t *testing.T, mediaType string, value any) ocm.Blob {
	data, err := json.Marshal(value)
	check.OK(t, err)
	return ocm.Blob{MediaType: mediaType, Data: data}
}

// pushImage uploads an artifact with one layer, without validating its content, and
// returns its manifest.
func (f *fixture) pushImage(repository, tag string, config, layer ocm.Blob) ocm.Blob {
	manifest := jsonBlob(f.t, v1.MediaTypeImageManifest, map[string]any{"schemaVersion": 2, "config": config.Describe(), "layers": []any{layer.Describe()}})
	check.OK(f.t, f.remote.Client.PushManifest(f.t.Context(), repository, manifest, []ocm.Blob{config, layer}, tag))
	return manifest
}
