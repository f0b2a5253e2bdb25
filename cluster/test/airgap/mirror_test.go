//go:build linux

package airgap

import (
	"bytes"
	"io"
	"net/http"
	"path/filepath"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/provider-finops/provider-finops/cluster/image"
)

// mirrorImage pushes an image of the workload that prints reference, given as
// repository:tag. The library's client is not used because it needs the Docker CLI's modules.
func (c *cluster) mirrorImage(reference string) {
	c.t.Helper()
	img, err := image.Build(filepath.Join(c.programs, "workload"))
	check(c.t, err)
	img, err = mutate.Config(img, v1.Config{Entrypoint: []string{"/workload"}, Env: []string{"BUILT_AS=" + reference}})
	check(c.t, err)
	repository, tag, _ := strings.Cut(reference, ":")

	config, err := img.RawConfigFile()
	check(c.t, err)
	c.uploadBlob(repository, config)
	layers, err := img.Layers()
	check(c.t, err)
	for _, layer := range layers {
		reader, err := layer.Compressed()
		check(c.t, err)
		data, err := io.ReadAll(reader)
		check(c.t, err)
		check(c.t, reader.Close())
		c.uploadBlob(repository, data)
	}
	manifest, err := img.RawManifest()
	check(c.t, err)
	c.send(http.MethodPut, "/v2/"+repository+"/manifests/"+tag, string(types.OCIManifestSchema1), manifest)
}

func (c *cluster) uploadBlob(repository string, data []byte) {
	c.t.Helper()
	digest, _, err := v1.SHA256(bytes.NewReader(data))
	check(c.t, err)
	upload := c.send(http.MethodPost, "/v2/"+repository+"/blobs/uploads/", "", nil)
	c.send(http.MethodPut, upload+"&digest="+digest.String(), "application/octet-stream", data)
}

// send makes a request to the mirror and returns the Location header.
func (c *cluster) send(method, path, mediaType string, body []byte) string {
	c.t.Helper()
	request, err := http.NewRequestWithContext(c.t.Context(), method, "http://"+c.mirror.Address+path, bytes.NewReader(body))
	check(c.t, err)
	request.Header.Set("Content-Type", mediaType)
	response, err := http.DefaultClient.Do(request)
	check(c.t, err)
	check(c.t, response.Body.Close())
	if response.StatusCode != http.StatusCreated && response.StatusCode != http.StatusAccepted {
		c.t.Fatalf("%s %s: %s", method, path, response.Status)
	}
	return response.Header.Get("Location")
}
