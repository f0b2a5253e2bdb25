package oci_test

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/oci"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

func TestPushTagAndDelete(t *testing.T) {
	proxy := registrytest.Start(t, registrytest.Options{Auth: true}).Proxy(t)
	c, ctx := proxy.Client, t.Context()
	artifact := registrytest.Pack(t, registrytest.Component("example.com/app:1.0.0"))
	digest, blob := artifact.Manifest.Describe().Digest.String(), artifact.Blobs[0].Describe().Digest.String()

	check.Want(t, c.HasBlob(ctx, "app", blob), problem.NotFound, blob)
	check.OK(t, c.PushManifest(ctx, "app", artifact.Manifest, artifact.Blobs))
	check.OK(t, c.HasBlob(ctx, "app", blob))
	check.OK(t, c.Tag(ctx, "app", digest, "current"))
	got, err := c.Manifest(ctx, "app", "current")
	check.OK(t, err)
	check.Equal(t, got, artifact.Manifest)

	proxy.TakeCounts()
	check.OK(t, c.PushManifest(ctx, "app", artifact.Manifest, artifact.Blobs, "v1", "v2"))
	check.Equal(t, proxy.TakeCounts(), map[string]int{"HEAD blobs": 2, "PUT manifests": 2})

	proxy.Intercept("manifests", registrytest.Status(http.StatusMethodNotAllowed))
	check.Equal(t, errors.Is(c.Delete(ctx, "app", digest), oci.ErrDeleteRefused), true)
	proxy.Intercept("", nil)
	for range 2 {
		check.OK(t, c.Delete(ctx, "app", digest, "current"))
	}
	_, err = c.Resolve(ctx, "app", "v1")
	check.Want(t, err, problem.NotFound, "v1")
}

// The blob exceeds the socket buffers, so the upload blocks before the wait for a response begins.
func TestStalledUpload(t *testing.T) {
	proxy := registrytest.Start(t, registrytest.Options{}).Proxy(t)
	proxy.Intercept("uploads", func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut {
			<-t.Context().Done()
		}
		w.Header().Set("Location", r.URL.Path)
		w.WriteHeader(http.StatusAccepted)
	})
	proxy.Config.Timeout = 100 * time.Millisecond
	err := registrytest.NewClient(t, proxy.Config).PushManifest(t.Context(), "app", ocm.Blob{}, []ocm.Blob{{Data: make([]byte, 16<<20)}})
	check.Want(t, err, problem.RegistryUnreachable, "timed out")
}
