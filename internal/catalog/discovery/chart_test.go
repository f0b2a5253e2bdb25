package discovery

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
	"github.com/provider-finops/provider-finops/internal/testkit/registrytest"
)

// The metadata of a subchart is ignored, and Chart.yaml may have 64 KiB.
func TestLocalChartMetadata(t *testing.T) {
	f := newFixture(t, registrytest.Options{})
	for size, want := range map[int]entry.Chart{64 << 10: {Name: "app", Version: "1.0.0", AppVersion: "1.10"}, 64<<10 + 1: {}} {
		var archive bytes.Buffer
		zipped := gzip.NewWriter(&archive)
		members := tar.NewWriter(zipped)
		for _, file := range [][2]string{
			{"app/charts/lib/Chart.yaml", "name: lib"},
			{"app/Chart.yaml", fmt.Sprintf("%-*s", size, "name: app\nversion: 1.0.0\nappVersion: 1.10\n")},
		} {
			check.OK(t, members.WriteHeader(&tar.Header{Name: file[0], Size: int64(len(file[1]))}))
			fmt.Fprint(members, file[1])
		}
		check.OK(t, errors.Join(members.Close(), zipped.Close()))
		d, blob := registrytest.Component(domain+"app:v1"), ocm.Blob{MediaType: "application/gzip", Data: archive.Bytes()}
		d.Resources = []ocm.Resource{{Name: "chart", Type: "helmChart", Access: ocm.Access{"type": "localBlob", "localReference": blob.Describe().Digest}}}
		f.registry.Push(t, "", d, blob)
		f.scan("app:v1")
		check.Equal(t, f.last.Changed[0].Resources["chart"].Chart, want)
	}
}
