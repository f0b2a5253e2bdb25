package render

import (
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	v1 "github.com/opencontainers/image-spec/specs-go/v1"

	"github.com/provider-finops/provider-finops/internal/core/catalog/artifact"
	"github.com/provider-finops/provider-finops/internal/core/catalog/ocm"
)

const (
	// ChartType is the media type of the output of helm package.
	ChartType       = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"
	chartConfigType = "application/vnd.cncf.helm.config.v1+json"

	// maxChartLayers leaves room for a provenance file and a few attachments.
	maxChartLayers = 8
)

// packChart returns the OCI form of a chart. The blob is the output of helm package,
// or an archive of a whole OCI artifact, as the ocm CLI stores a transferred chart.
func packChart(blob []byte) (*artifact.Artifact, error) {
	files, err := artifact.Extract(blob)
	if err != nil {
		return nil, err
	}
	if _, ok := files[v1.ImageIndexFile]; ok {
		return unpackLayout(files)
	}
	config, err := chartConfig(blob, files)
	if err != nil {
		return nil, err
	}
	return artifact.New(ocm.Blob{MediaType: chartConfigType, Data: config}, ocm.Blob{MediaType: ChartType, Data: blob}, nil)
}

// chartConfig returns Chart.yaml as JSON, given a chart and its extracted files.
func chartConfig(chart []byte, files artifact.Files) ([]byte, error) {
	names := slices.DeleteFunc(files.Names(), func(name string) bool { return path.Base(name) != "Chart.yaml" || strings.Count(name, "/") != 1 })
	if len(names) != 1 || !artifact.IsGzip(chart) {
		return nil, errors.New("a chart must be a tar.gz archive of one directory with a Chart.yaml; create it with helm package")
	}
	metadata, err := decodeObject(files[names[0]])
	if err != nil {
		return nil, fmt.Errorf("invalid Chart.yaml: %w", err)
	}
	quoteNumbers(metadata)
	if text(metadata, "name") == "" || text(metadata, "version") == "" {
		return nil, errors.New("invalid Chart.yaml: name and version are required")
	}
	return artifact.JSON(metadata)
}

// quoteNumbers converts numbers to strings. Helm accepts "appVersion: 2" in YAML,
// but not in JSON.
func quoteNumbers(metadata object) {
	walk(metadata, func(o object) {
		for key, value := range o {
			if number, ok := value.(json.Number); ok {
				o[key] = number.String()
			}
		}
	})
}

// unpackLayout returns the chart in an OCI image layout, with its original digest.
func unpackLayout(files artifact.Files) (*artifact.Artifact, error) {
	main, err := mainManifest(files)
	if err != nil {
		return nil, err
	}
	var manifest v1.Manifest
	if err := artifact.ParseManifest(main.Data, &manifest); err != nil {
		return nil, err
	}
	layer := slices.IndexFunc(manifest.Layers, func(d v1.Descriptor) bool { return d.MediaType == ChartType })
	if layer < 0 || len(manifest.Layers) > maxChartLayers {
		return nil, fmt.Errorf("the archived artifact is not a chart: it must have at most %d layers, one of type %s", maxChartLayers, ChartType)
	}
	chart := &artifact.Artifact{Manifest: main}
	for _, descriptor := range append([]v1.Descriptor{manifest.Config}, manifest.Layers...) {
		blob, err := layoutBlob(files, descriptor)
		if err != nil {
			return nil, err
		}
		chart.Blobs = append(chart.Blobs, blob)
	}
	content := chart.Blobs[1+layer].Data
	if files, err = artifact.Extract(content); err != nil {
		return nil, err
	}
	_, err = chartConfig(content, files)
	return chart, err
}

func mainManifest(files artifact.Files) (ocm.Blob, error) {
	var index v1.Index
	if err := artifact.ParseManifest(files[v1.ImageIndexFile], &index); err != nil {
		return ocm.Blob{}, err
	}
	// A manifest is listed once per tag.
	manifests := slices.CompactFunc(index.Manifests, func(a, b v1.Descriptor) bool { return a.Digest == b.Digest })
	for _, manifest := range manifests {
		if len(manifests) == 1 || manifest.Digest.String() == index.Annotations["software.ocm/main"] {
			return layoutBlob(files, manifest)
		}
	}
	return ocm.Blob{}, errors.New("index.json must list one manifest, or select one with the annotation software.ocm/main")
}

func layoutBlob(files artifact.Files, descriptor v1.Descriptor) (ocm.Blob, error) {
	for _, separator := range []string{"/", "."} { // The OCI standard, and the ocm CLI.
		blob := ocm.Blob{MediaType: descriptor.MediaType, Data: files["blobs/"+strings.Replace(descriptor.Digest.String(), ":", separator, 1)]}
		if blob.Describe().Digest == descriptor.Digest {
			return blob, nil
		}
	}
	return ocm.Blob{}, fmt.Errorf("blob %.80q is missing from the archive or does not match its digest", descriptor.Digest)
}
