package catalog

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	v1 "github.com/opencontainers/image-spec/specs-go/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
)

var bareClient = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: readers}}

// send returns the body of a successful response.
func send(ctx context.Context, method, url string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept", v1.MediaTypeImageManifest)
	response, err := bareClient.Do(request)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusBadRequest {
		err = fmt.Errorf("%s %s: %s", method, url, response.Status)
	}
	return data, errors.Join(err, response.Body.Close())
}

// readBare lists the registry, requests every manifest with method and returns the
// seconds taken. With GET it also downloads each config and descriptor, without parsing them.
func (r *discoveryRun) readBare(ctx context.Context, method string) (float64, error) {
	start := time.Now()
	repositories, err := r.proxy.Client.Repositories(ctx)
	if err != nil {
		return 0, err
	}
	err = parallel(ctx, readers, len(repositories), func(ctx context.Context, i int) error {
		tags, err := r.proxy.Client.Tags(ctx, repositories[i])
		for _, tag := range tags {
			err = errors.Join(err, readTag(ctx, method, "http://"+r.proxy.Config.Host+"/v2/"+repositories[i], tag))
		}
		return err
	})
	return time.Since(start).Seconds(), err
}

func readTag(ctx context.Context, method, repositoryURL, tag string) error {
	data, err := send(ctx, method, repositoryURL+"/manifests/"+tag)
	if err != nil {
		return err
	}
	if method == http.MethodHead {
		return nil
	}
	var manifest v1.Manifest
	if err := json.Unmarshal(data, &manifest); err != nil {
		return err
	}
	for _, blob := range []v1.Descriptor{manifest.Config, manifest.Layers[0]} {
		if _, err := send(ctx, method, repositoryURL+"/blobs/"+blob.Digest.String()); err != nil {
			return err
		}
	}
	return nil
}

// firstScanBaseline stops the controller, downloads the descriptors, and creates copies
// of the objects as discovery wrote them: without locks and status.
func (r *discoveryRun) firstScanBaseline(ctx context.Context) error {
	var components v1alpha1.ComponentList
	var versions v1alpha1.ComponentVersionList
	scanned := client.InNamespace(scannedNamespace)
	if err := errors.Join(r.stop(), r.api.Client.List(ctx, &components, scanned), r.api.Client.List(ctx, &versions, scanned)); err != nil {
		return err
	}
	copyOf := func(m metav1.ObjectMeta) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: "default", Name: m.Name, Labels: m.Labels, Annotations: m.Annotations, Finalizers: m.Finalizers}
	}
	objects := make([]client.Object, 0, len(components.Items)+len(versions.Items))
	for _, c := range components.Items {
		objects = append(objects, &v1alpha1.Component{ObjectMeta: copyOf(c.ObjectMeta), Spec: c.Spec})
	}
	for _, cv := range versions.Items {
		cv.Spec.Lock = nil
		for i := range cv.Spec.Dependencies {
			cv.Spec.Dependencies[i].ComponentVersionRef = nil
		}
		objects = append(objects, &v1alpha1.ComponentVersion{ObjectMeta: copyOf(cv.ObjectMeta), Spec: cv.Spec})
	}
	start := time.Now()
	if _, err := r.readBare(ctx, http.MethodGet); err != nil {
		return err
	}
	err := parallel(ctx, writers, len(objects), func(ctx context.Context, i int) error { return r.api.Client.Create(ctx, objects[i]) })
	r.first.Baseline = time.Since(start).Seconds()
	return err
}
