package registry

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/testkit/catalogapitest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

// The hashes in the object names were computed independently.
func TestObjects(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	host := f.object.Spec.Hostname
	chart := f.pushImage("charts/app", "2.3.0",
		ocm.Blob{MediaType: "application/vnd.cncf.helm.config.v1+json", Data: []byte(`{"name":"app","version":"2.3.0","appVersion":"7","description":"An app"}`)},
		ocm.Blob{MediaType: "application/gzip", Data: []byte("chart")}).Describe().Digest.String()
	template := ocm.Blob{MediaType: "text/plain", Data: []byte("image: {{.OCIResources.image.Repository}}")}
	d := registrytest.Component("opendefense.cloud/my-platform-service:2.3.0", "opendefense.cloud/cert-manager:1.15.1")
	d.Labels = []ocm.Label{signed(entry.LabelLayer, "infrastructure")}
	d.References[0].Labels = []ocm.Label{signed(entry.LabelVersionConstraint, "^1.15.0"), signed(entry.LabelClusterWide, true)}
	d.Resources = []ocm.Resource{
		{Name: "chart", Type: "helmChart/v1", Access: ocm.Access{"type": "relativeOciReference", "reference": "charts/app:2.3.0"}},
		{Name: "image", Type: "ociImage", Access: ocm.Access{"type": "relativeOciReference", "reference": "images/app@" + chart}},
		{Name: "manual", Type: "blob", Access: ocm.Access{"type": "wget"}},
		localResource("values", "blob", template, signed(entry.LabelValuesFor, "chart")),
	}
	digest := f.remote.Push(t, "sub", d, template)
	f.remote.Push(t, "sub", registrytest.Component("opendefense.cloud/cert-manager:1.15.1"))
	f.scan("ResourceNotDeployed opendefense.cloud/my-platform-service:2.3.0")
	f.wantCondition("Ready", "True", "Available")
	check.Equal(t, f.object.Status.Found, 2)
	check.Equal(t, len(f.catalogWrites()), 4) // One create per Component and ComponentVersion.

	const component = "opendefense-cloud-my-platform-service-ce0570eb"
	cv := f.versions()[1]
	check.Equal(t, cv.Name, "opendefense-cloud-my-platform-service-2-3-0-20a70416")
	check.Equal(t, cv.Annotations[v1alpha1.AnnotationUndeployed], "manual")
	check.Equal(t, cv.Finalizers, []string{v1alpha1.FinalizerComponentVersion})
	check.Equal(t, cv.Labels, map[string]string{v1alpha1.LabelComponent: component, v1alpha1.LabelDigest: digest[7:70], v1alpha1.LabelLayer: "infrastructure", v1alpha1.LabelRegistry: "main"})
	check.Equal(t, cv.Spec, v1alpha1.ComponentVersionSpec{
		ComponentRef: v1alpha1.LocalObjectReference{Name: component}, Tag: "2.3.0", ManifestDigest: digest, Layer: "infrastructure", UpdatePolicy: "Advance",
		RegistryRef: &v1alpha1.ObjectReference{Name: "main"}, Entrypoint: &v1alpha1.Entrypoint{ResourceName: "chart", Type: "helm"},
		Dependencies: []v1alpha1.ComponentDependency{{
			Name: "cert-manager", ComponentRef: v1alpha1.LocalObjectReference{Name: "opendefense-cloud-cert-manager-6363cddd"},
			ComponentName: "opendefense.cloud/cert-manager", Version: "^1.15.0", ReferencedVersion: "1.15.1", ClusterWide: true,
		}},
		Resources: map[string]v1alpha1.ResourceAccess{
			"chart": {
				Repository: host + "/charts/app", Insecure: true, Tag: "2.3.0", Digest: chart, Type: "helmChart", Access: "oci",
				Helm: &v1alpha1.HelmResourceMetadata{Name: "app", Version: "2.3.0", AppVersion: "7", Description: "An app", ValuesTemplate: new("image: images/app")},
			},
			"image":  {Repository: host + "/images/app", Insecure: true, Tag: "@" + chart, Digest: chart, Type: "ociImage", Access: "oci"},
			"manual": {Type: "blob", Access: "external"},
			"values": {Repository: host + "/sub/component-descriptors/" + d.Name, Insecure: true, Digest: template.Describe().Digest.String(), Type: "blob", MediaType: "text/plain", Access: "localBlob"},
		},
	})
	parent := &v1alpha1.Component{ObjectMeta: f.named(component)}
	check.OK(t, f.client.Get(t.Context(), client.ObjectKeyFromObject(parent), parent))
	check.Equal(t, parent.Spec, v1alpha1.ComponentSpec{ComponentName: d.Name, Scheme: "http", Registry: host, Repository: "sub/" + d.Name, RegistryRef: cv.Spec.RegistryRef})
}

// The registry has no repository listing, so the scan follows references from one root.
func TestRecursionWritesDependenciesFirst(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.proxy.Intercept("_catalog", registrytest.Status(http.StatusNotFound))
	f.object.Spec.Components = []string{domain + "aa"}
	f.push("aa:v1", "bb:v1")
	f.push("bb:v1", "cc:v1")
	f.push("cc:v1", "cc:v1")
	f.push("unrelated:v1")
	f.scan("CyclicDependency cc:v1")
	f.wantEvent("CyclicDependency")
	wantContains(t, f.wantCondition("ScanComplete", "True", "Complete"), "does not list")
	var written []int
	for _, cv := range slices.Backward(f.versions()) {
		n, err := strconv.Atoi(cv.ResourceVersion)
		check.OK(t, err)
		written = append(written, n)
	}
	check.Equal(t, len(written), 3)
	check.Equal(t, slices.IsSorted(written), true)
}

func TestUnchangedRegistryCostsNoWriteOrDownload(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	d := registrytest.Component(domain + "app:v1")
	d.Labels = []ocm.Label{{Name: entry.LabelLayer, Value: "infrastructure"}}
	f.remote.Push(t, "sub", d)
	f.scan("UnsignedControlLabel app:v1")
	problems := f.object.Status.Problems
	f.catalogWrites()
	for range 2 {
		f.proxy.TakeCounts()
		f.clock.Step(time.Minute)
		f.runScan()
		counts := f.proxy.TakeCounts()
		delete(counts, "GET") // The connection check after a restart.
		check.Equal(t, counts, map[string]int{"GET _catalog": 1, "GET tags": 1, "HEAD manifests": 1})
		check.Equal(t, f.catalogWrites(), nil)
		check.Equal(t, f.object.Status.Problems, problems)
		f.restart()
	}

	// A changed setting applies to unchanged descriptors too.
	check.Equal(t, f.version("app:v1").Spec.Layer, "infrastructure")
	f.options.RequireSignedLabels = true
	f.restart()
	f.runScan()
	check.Equal(t, f.version("app:v1").Spec.Layer, "application")
}

// A new release reads every descriptor again, but must not follow a tag that has moved.
func TestUpgradeKeepsDigests(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	pushImage := func(repository, content string) {
		f.pushImage(repository, "1", ocm.Blob{MediaType: "application/json", Data: []byte("{}")}, ocm.Blob{MediaType: "text/plain", Data: []byte(content)})
	}
	pushImage("moved", "old")
	d := registrytest.Component(domain + "app:v1")
	d.Resources = []ocm.Resource{
		{Name: "moved", Type: "ociImage", Access: ocm.Access{"type": "relativeOciReference", "reference": "moved:1"}},
		{Name: "late", Type: "ociImage", Access: ocm.Access{"type": "relativeOciReference", "reference": "late:1"}},
		{Name: "extra", Type: "blob", Access: ocm.Access{"type": "wget"}},
	}
	f.remote.Push(t, "", d)
	f.scan("ResourceNotDeployed app:v1")
	cv := f.version("app:v1")
	catalogapitest.Update(t, f.client, cv, func() { // As the first release wrote it.
		spec, err := json.Marshal(descriptorFields(cv.Spec))
		check.OK(t, err)
		sum := sha256.Sum256(fmt.Appendf(nil, `[1,{"Host":%q,"PlainHTTP":true,"Aliases":null,"RequireSignedLabels":false},%s,""]`, f.object.Spec.Hostname, spec))
		cv.Annotations[v1alpha1.AnnotationScanRecord] = fmt.Sprintf(`{"component":%q,"checksum":"%.12x"}`, d.Name, sum)
		delete(cv.Annotations, v1alpha1.AnnotationUndeployed)
	})
	pushImage("moved", "new")
	pushImage("late", "new")
	f.scan("ResourceNotDeployed app:v1")
	check.Equal(t, f.version("app:v1").Spec, cv.Spec)
	check.Equal(t, f.version("app:v1").Annotations[v1alpha1.AnnotationUndeployed], "extra")
}

func TestUpdateKeepsFieldsOfOtherWriters(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.push("app:v1", "dropped:v1", "kept:v1", "moved:v1")
	f.scan()
	cv, locked := f.version("app:v1"), &v1alpha1.ObjectReference{Name: "locked"}
	catalogapitest.Update(t, f.client, cv, func() {
		cv.Labels["team"], cv.Spec.UpdatePolicy, cv.Spec.Lock = "a", "Hold", &v1alpha1.ComponentLock{Revision: 3, Digest: "sha256:0"}
		for i := range cv.Spec.Dependencies {
			cv.Spec.Dependencies[i].ComponentVersionRef = locked
		}
	})
	f.proxy.TakeCounts()
	f.scan()
	check.Equal(t, f.proxy.TakeCounts()["GET blobs"], 0)

	digest := f.push("app:v1", "kept:v2", "other/moved:v1")
	f.scan()
	f.wantEvent("ContentChanged")
	wantContains(t, catalogapitest.WaitCondition(t, f.client, cv, "SourceAvailable", "True", "Present").Message, digest)
	check.Equal(t, []any{cv.Labels["team"], cv.Spec.UpdatePolicy, cv.Spec.Lock.Revision, len(cv.Spec.Dependencies)}, []any{"a", v1alpha1.UpdatePolicyHold, int64(3), 2})
	check.Equal(t, cv.Spec.Dependencies[0].ComponentVersionRef, locked)
	check.Equal(t, cv.Spec.Dependencies[1].ComponentVersionRef, nil)
}

func TestScanRestoresEditedAndDeletedObjects(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	f.push("app:v1")
	f.push("app:v2")
	f.scan()
	edited, deleted := f.version("app:v1"), f.version("app:v2")
	catalogapitest.Update(t, f.client, edited, func() { edited.Spec.Layer = "infrastructure" })
	catalogapitest.Update(t, f.client, deleted, func() { deleted.Finalizers = nil })
	check.OK(t, f.client.Delete(t.Context(), deleted))
	f.scan()
	check.Equal(t, f.version("app:v1").Spec.Layer, "application")
	check.Equal(t, len(f.versions()), 2)
}

func TestUsersObjectsAreNotOverwritten(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	own := &v1alpha1.ComponentVersion{ObjectMeta: f.named(objectName("app:v1"))}
	own.Spec.ComponentRef.Name, own.Spec.Tag = entry.ComponentObjectName(domain+"app"), "v1"
	clash := &v1alpha1.Component{ObjectMeta: f.named(entry.ComponentObjectName(domain + "lib")), Spec: v1alpha1.ComponentSpec{ComponentName: domain + "other"}}
	catalogapitest.Create(t, f.client, own, clash)
	digest := f.push("app:v1")
	f.push("app:v2")
	f.push("lib:v1")
	f.scan("HandOwned app:v1", "NameCollision lib:v1")
	check.Equal(t, f.version("app:v1").ResourceVersion, own.ResourceVersion)
	check.Equal(t, len(f.versions()), 2)

	catalogapitest.Update(t, f.client, own, func() { own.Annotations = map[string]string{v1alpha1.AnnotationOrigin: "discovery"} })
	check.OK(t, f.client.Delete(t.Context(), clash))
	f.scan()
	check.Equal(t, f.version("app:v1").Spec.ManifestDigest, digest)
}

type roundTripper func(*http.Request) (*http.Response, error)

func (r roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return r(request) }

// A version must not count as known until it is stored, and a scan that could not store
// a new version must not remove the old one.
func TestFailedWriteIsRepeated(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	var status atomic.Int64
	f.config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if code := status.Load(); code != 0 && r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/componentversions") {
				return &http.Response{StatusCode: int(code), Body: http.NoBody}, nil
			}
			return next.RoundTrip(r)
		})
	})
	f.restart()
	f.push("app:v1")
	f.scan()
	f.remote.Delete(t, "", domain+"app:v1")
	f.push("app:v2")
	status.Store(http.StatusUnprocessableEntity)
	f.scan("RejectedByAPI app:v2")
	status.Store(http.StatusServiceUnavailable)
	f.scan("WriteFailed app:v2")
	f.wantCondition("Ready", "False", "WriteFailed")
	check.Equal(t, removed(f.version("app:v1")), false)
	status.Store(0)
	f.clock.Step(time.Minute)
	f.wantCondition("Ready", "True", "Available")
	f.version("app:v2")
}
