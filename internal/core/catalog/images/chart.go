package images

// A Chart is a Helm chart with what its templates need.
type Chart struct {
	// Archive is the output of helm package.
	Archive []byte `json:"archive"`
	// Digest is that of the OCI artifact from which Flux reads the chart.
	Digest      string `json:"digest"`
	ReleaseName string `json:"releaseName"`
	// Values are YAML documents. Later ones take precedence.
	Values   []string `json:"values"`
	Declared Set      `json:"declared"`
}

// An Inspector runs the templates of a chart and reports the images in their output. A
// fault of the chart is the Error of the Report, not an error.
type Inspector func(Chart) (Report, error)
