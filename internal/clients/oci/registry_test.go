package oci_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/fstest"

	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

var app = ocm.Repository{SubPath: "sub", Component: "example.com/app"}

// TestPrivateRegistry pushes to and reads from a real registry with TLS and a password.
// OCI tags cannot contain "+", so it becomes ".build-".
func TestPrivateRegistry(t *testing.T) {
	r := registrytest.Start(t, registrytest.Options{Auth: true, TLS: true})
	artifact, err := ocm.Pack([]byte("meta: {schemaVersion: v2}\ncomponent: {name: example.com/app, version: 1.0.0+fips.1, provider: example.com}"))
	check.OK(t, err)
	check.OK(t, r.Client.Push(t.Context(), "sub", artifact))
	stored, err := r.Client.Read(t.Context(), app, "1.0.0.build-fips.1")
	check.OK(t, err)
	check.Equal(t, stored.Descriptor, registrytest.Component("example.com/app:1.0.0+fips.1"))
	_, err = r.Client.Read(t.Context(), app, "2.0.0")
	check.Want(t, err, problem.NotFound, "2.0.0")

	config := r.Config
	config.Credential.Password = "wrong"
	check.Want(t, registrytest.NewClient(t, config).Ping(t.Context()), problem.AuthenticationFailed, "401")
	check.Want(t, registrytest.NewClient(t, config).Push(t.Context(), "", artifact), problem.AuthenticationFailed, "401")
	config.Credential = auth.EmptyCredential
	check.Want(t, registrytest.NewClient(t, config).Ping(t.Context()), problem.AuthenticationFailed, "requires a username")
	config.CABundle = nil
	check.Want(t, registrytest.NewClient(t, config).Ping(t.Context()), problem.TLSError, "CA bundle")
}

// An invalid repository path, or one over 255 characters, fails before any request.
func TestPushLimits(t *testing.T) {
	proxy := registrytest.Start(t, registrytest.Options{}).Proxy(t)
	artifact := registrytest.Pack(t, registrytest.Component("example.com/app:1.0.0"))
	subPath := strings.Repeat("a", 255-len("/component-descriptors/example.com/app"))
	check.Want(t, proxy.Client.Push(t.Context(), subPath+"a", artifact), problem.PushFailed, "255")
	_, err := proxy.Client.Tags(t.Context(), "../a")
	check.Want(t, err, problem.NotFound, "not a valid repository")
	check.Equal(t, proxy.TakeCounts(), nil)
	check.OK(t, proxy.Client.Push(t.Context(), subPath, artifact))
	proxy.Intercept("uploads", registrytest.Status(http.StatusMethodNotAllowed))
	check.Want(t, proxy.Client.Push(t.Context(), "", artifact), problem.PushFailed, "405")
}

// An archive can be pushed once it has all its blobs. The push is idempotent and
// preserves the digest.
func TestPushArchive(t *testing.T) {
	r := registrytest.Start(t, registrytest.Options{Auth: true})
	artifact := registrytest.Pack(t, registrytest.Component("example.com/app:1.0.0"))
	image := artifact.Manifest.Describe()
	index := ocm.Blob{Data: fmt.Appendf(nil, `{"schemaVersion":2,"manifests":[{"mediaType":%q,"digest":%q,"size":%d}]}`, image.MediaType, image.Digest, image.Size)}
	files := fstest.MapFS{}
	add := func(blobs ...ocm.Blob) {
		for _, blob := range blobs {
			files["blobs/sha256."+blob.Describe().Digest.Encoded()] = &fstest.MapFile{Data: blob.Data}
		}
	}
	push := func(digest string) error {
		files["artifact-index.json"] = &fstest.MapFile{Data: fmt.Appendf(nil, `{"schemaVersion":1,"artifacts":[{"repository":"component-descriptors/example.com/app","tag":"1.0.0","digest":%q}]}`, digest)}
		_, err := r.Client.PushArchive(t.Context(), "sub", files)
		return err
	}
	digest := index.Describe().Digest.String()
	check.Want(t, push("sha256:../x"), problem.PushFailed, "digest")
	add(index, artifact.Manifest)
	check.Want(t, push(digest), problem.PushFailed, "does not exist")
	add(artifact.Blobs...)
	check.OK(t, push(digest))
	check.OK(t, push(digest))
	stored, err := r.Client.Read(t.Context(), app, "1.0.0")
	check.OK(t, err)
	check.Equal(t, stored.Digest, digest)
}
