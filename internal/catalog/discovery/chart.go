package discovery

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"regexp"

	v1 "github.com/opencontainers/image-spec/specs-go/v1"
	"go.yaml.in/yaml/v3"

	"github.com/provider-finops/provider-finops/internal/core/catalog/entry"
	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
)

const (
	chartConfigType       = "application/vnd.cncf.helm.config.v1+json"
	maxChartMetadataBytes = 64 << 10
	maxChartBytes         = 4 << 20
	maxUnpackedChartBytes = 32 << 20
)

// A packaged chart has its metadata in Chart.yaml, and an archived OCI artifact in a blob.
var chartMetadataPattern = regexp.MustCompile(`^(\./)?([^/]+/Chart\.yaml|blobs/.+)$`)

// describeChart adds the metadata of the Helm chart that the component deploys. The
// metadata is informational, so a missing or malformed chart is left for a Release to report.
func (s *scan) describeChart(ctx context.Context, e *entry.Entry) (err error) {
	chart := e.Resources[e.Entrypoint.Resource]
	if e.Entrypoint.Type != entry.Helm || cmp.Or(chart.Digest, chart.Tag) == "" || !s.options.Serves(chart.Host) {
		return nil
	}
	if chart.Access == entry.LocalBlob {
		var archive []byte
		archive, err = s.registry.Blob(ctx, chart.Repository, chart.Digest, maxChartBytes)
		chart.Chart = chartInArchive(archive)
	} else {
		err = s.readChartConfig(ctx, &chart)
	}
	if problem.ReasonOf(err) == problem.RegistryUnreachable {
		return err
	}
	e.Resources[e.Entrypoint.Resource] = chart
	return nil
}

// readChartConfig also sets the digest, which saves the request to resolve the tag.
func (s *scan) readChartConfig(ctx context.Context, chart *entry.Resource) error {
	blob, err := s.registry.Manifest(ctx, chart.Repository, cmp.Or(chart.Digest, chart.Tag))
	if err != nil {
		return err
	}
	chart.Digest = cmp.Or(chart.Digest, blob.Describe().Digest.String())
	var manifest struct {
		Config v1.Descriptor `json:"config"`
	}
	if json.Unmarshal(blob.Data, &manifest) == nil && manifest.Config.MediaType == chartConfigType {
		var config []byte
		config, err = s.registry.Blob(ctx, chart.Repository, manifest.Config.Digest.String(), maxChartMetadataBytes)
		chart.Chart = parseChart(config)
	}
	return err
}

// chartInArchive searches a tar or tar.gz file. It returns the zero Chart on failure.
func chartInArchive(archive []byte) entry.Chart {
	var source io.Reader = bytes.NewReader(archive)
	if unzipped, err := gzip.NewReader(bytes.NewReader(archive)); err == nil {
		source = unzipped
	}
	members := tar.NewReader(io.LimitReader(source, maxUnpackedChartBytes))
	// An archived chart has at most four blobs: manifest, config, content and provenance.
	for candidates := 4; candidates > 0; {
		header, err := members.Next()
		if err != nil {
			break
		}
		if header.Size == 0 || header.Size > maxChartMetadataBytes || !chartMetadataPattern.MatchString(header.Name) {
			continue
		}
		candidates--
		data, err := io.ReadAll(members)
		if chart := parseChart(data); err == nil && chart.Name != "" {
			return chart
		}
	}
	return entry.Chart{}
}

// parseChart reads Chart.yaml or its JSON form, and shortens long values.
func parseChart(data []byte) entry.Chart {
	var fields struct {
		Name        string `yaml:"name"`
		Description string `yaml:"description"`
		Version     string `yaml:"version"`
		AppVersion  string `yaml:"appVersion"`
	}
	if yaml.Unmarshal(data, &fields) != nil {
		return entry.Chart{}
	}
	cut := func(text string) string { return fmt.Sprintf("%.1024s", text) }
	return entry.Chart{Name: cut(fields.Name), Description: cut(fields.Description), Version: cut(fields.Version), AppVersion: cut(fields.AppVersion)}
}
