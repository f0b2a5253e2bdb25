package catalog

import (
	"context"
	"errors"
	"fmt"
	"path"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

// At full scale, the registry has 200 components with 10 versions each. They form
// groups of 20, in which each component depends on the two before it.
const (
	registryComponents   = 200
	versionsPerComponent = 10
	dependencyGroup      = 20
)

func (f *fixture) componentCount() int { return max(f.env.Scaled(registryComponents), 2) }

// versionCount is the number of component versions that pushComponents adds.
func (f *fixture) versionCount() int { return f.componentCount() * versionsPerComponent }

// pushComponents fills the registry.
func (f *fixture) pushComponents(ctx context.Context) error {
	return parallel(ctx, 4, f.versionCount(), func(_ context.Context, i int) error {
		component := i / versionsPerComponent
		minor := i % versionsPerComponent
		id := func(component int) string { return fmt.Sprintf("example.com/c%d:1.%d.0", component, minor) }
		references := make([]string, 0, 2)
		for back := range min(2, component%dependencyGroup) {
			references = append(references, id(component-back-1))
		}
		return f.seedVersion(id(component), references...)
	})
}

// seedVersion adds name:version with one manifest. Each reference accepts later minor versions.
func (f *fixture) seedVersion(id string, references ...string) error {
	d := registrytest.Component(id, references...)
	for i, r := range d.References {
		d.References[i].Labels = []ocm.Label{{Name: entry.LabelVersionConstraint, Value: "^" + r.Version, Signing: true}}
	}
	blob := ocm.Blob{MediaType: "application/yaml", Data: fmt.Appendf(nil, "{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {id: %q}}", path.Base(d.Name), id)}
	d.Resources = []ocm.Resource{{Name: "manifests", Type: "kubernetesManifest", Access: ocm.Access{"type": "localBlob", "localReference": blob.Describe().Digest, "mediaType": blob.MediaType}}}
	document, err := ocm.Encode(d)
	if err != nil {
		return err
	}
	artifact, err := ocm.Pack(document, blob)
	if err != nil {
		return err
	}
	return f.registry.Seed(artifact)
}

// sourceRegistry returns a Registry object that is scanned at every start of the controller.
func (f *fixture) sourceRegistry(namespace string) *v1alpha1.Registry {
	return &v1alpha1.Registry{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "source"}, Spec: v1alpha1.RegistrySpec{
		Hostname: f.proxy.Config.Host, PlainHTTP: true, ScanInterval: &metav1.Duration{Duration: time.Hour}, Flavor: "generic", WebhookPath: namespace,
	}}
}

// createRegistry creates sourceRegistry, and its namespace if necessary.
func (f *fixture) createRegistry(ctx context.Context, namespace string) error {
	err := f.api.Client.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}})
	return errors.Join(client.IgnoreAlreadyExists(err), f.api.Client.Create(ctx, f.sourceRegistry(namespace)))
}

// awaitScans waits until the namespace's sourceRegistry has had n complete scans.
// It uses a watch, because polling would take CPU time from the scan but not from its baseline.
func (f *fixture) awaitScans(ctx context.Context, namespace string, n int64) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	changes, err := f.watch(ctx, &v1alpha1.RegistryList{}, "0", client.InNamespace(namespace))
	if err != nil {
		return err
	}
	defer changes.Stop()
	for {
		registry, ok := (<-changes.ResultChan()).Object.(*v1alpha1.Registry)
		switch {
		case !ok:
			return errors.Join(fmt.Errorf("the watch ended before scan %d", n), f.controller.Err())
		case len(registry.Status.Problems) > 0:
			return fmt.Errorf("the scan reports %s: %s", registry.Status.Problems[0].Reason, registry.Status.Problems[0].Message)
		case registry.Status.ScanGeneration >= n:
			return nil
		}
	}
}

// awaitResolved waits until the controller is idle, and checks that all versions are ready.
func (f *fixture) awaitResolved(ctx context.Context) error {
	start := time.Now()
	if err := f.awaitIdle(ctx); err != nil {
		return err
	}
	writes, err := f.writes(ctx)
	f.env.Logf("idle %.0f s after the scan; writes so far: %v", time.Since(start).Seconds(), writes)
	var unready v1alpha1.ComponentVersionList
	if err := errors.Join(err, f.api.Client.List(ctx, &unready, client.MatchingFieldsSelector{Selector: fields.OneTermNotEqualSelector("status.ready", "True")})); err != nil {
		return err
	}
	if n := len(unready.Items); n > 0 {
		return fmt.Errorf("%d ComponentVersions are not ready, such as %s: %v", n, unready.Items[0].Name, unready.Items[0].Status.Conditions)
	}
	return nil
}
