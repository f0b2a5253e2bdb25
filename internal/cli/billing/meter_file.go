package billing

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	strictjson "sigs.k8s.io/json"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/series"
	"github.com/provider-finops/provider-finops/internal/kube/manifest"
)

// A fileMeter is a CustomMeter that Prometheus measures.
type fileMeter struct {
	meter.Custom

	definition *series.Definition
}

// readMeters reads the file of -f and skips other kinds, such as the meter's PriceBook. Its
// errors are usage errors.
func (o *options) readMeters(path string) ([]fileMeter, error) {
	data, err := o.readManifest(path, "meter.yaml")
	if err != nil {
		return nil, err
	}
	documents, err := manifest.Read[json.RawMessage](data, manifest.Strict)
	if err != nil {
		return nil, bill.Invalidf("cannot read document %d of %q: %w", len(documents)+1, path, err)
	}
	var meters []fileMeter
	for len(documents) > 0 {
		var header struct {
			Kind     string            `json:"kind"`
			Metadata metav1.ObjectMeta `json:"metadata"`
			Items    []json.RawMessage `json:"items"`
		}
		document := documents[0]
		_ = json.Unmarshal(document, &header) // A CustomMeter is decoded again.
		documents = append(header.Items, documents[1:]...)
		if header.Kind != "CustomMeter" {
			continue
		}
		m, err := parseMeter(document)
		switch {
		case err != nil:
			return nil, bill.Invalidf("invalid CustomMeter %.80q in %q: %w", header.Metadata.Name, path, err)
		case m.definition == nil:
			o.warnf("meter %q is declared by Subscriptions, so there is nothing to measure", m.Name)
		default:
			meters = append(meters, m)
		}
	}
	if len(meters) == 0 {
		return nil, bill.Invalidf("%q has no CustomMeter with spec.prometheus", path)
	}
	return meters, nil
}

func parseMeter(document []byte) (m fileMeter, _ error) {
	var object v1alpha1.CustomMeter
	unknown, err := strictjson.UnmarshalStrict(document, &object)
	if err := errors.Join(append(unknown, err)...); err != nil {
		return m, fmt.Errorf("%w; check the spelling, and quote numbers", err)
	}
	spec := object.Spec
	m.Custom = meter.Custom{Name: meter.Name(object.Name), Title: spec.DisplayName, Unit: spec.Unit}
	switch {
	case !m.Name.Custom() || m.Name != m.Name.Meter():
		return m, errors.New("metadata.name must be up to 63 lowercase letters, digits and hyphens, such as api-calls; subscription is reserved")
	case spec.Unit == "":
		return m, errors.New("spec.unit is required, such as GiB-Hours")
	case (spec.Prometheus == nil) == (spec.Declared == nil):
		return m, errors.New("set exactly one of spec.prometheus and spec.declared")
	case spec.Prometheus == nil:
		return m, nil
	}
	if err := validateSource(spec.Prometheus); err != nil {
		return m, err
	}
	m.Kind = meter.Kind(spec.Prometheus.Type)
	m.definition, err = objects.MeterDefinition(spec.Prometheus)
	return m, err
}

var prometheusLabel = regexp.MustCompile(`^[a-zA-Z_][a-zA-Z0-9_.]*$`)

// validateSource repeats rules of the CRD, because no API server checks the file.
func validateSource(p *v1alpha1.PrometheusSource) error {
	gauge := p.Type == v1alpha1.MetricTypeGauge
	switch {
	case strings.TrimSpace(p.Query) == "":
		return errors.New("spec.prometheus.query is required")
	case gauge && (p.StartTimeQuery != "" || len(p.IgnoreLabels) > 0):
		return errors.New("startTimeQuery and ignoreLabels apply only to type Counter; aggregate a Gauge in its query")
	case gauge && p.SubtractQuery != "":
		return errors.New("subtractQuery needs the type Counter; subtract in a Gauge's query instead")
	case gauge && len(p.DistinctLabels) > 0:
		return errors.New("distinctLabels needs the type Counter; a Gauge's series are always added")
	}
	for _, field := range []struct {
		name   string
		labels []string
	}{
		{"namespaceLabel", []string{p.NamespaceLabel}},
		{"classLabel", []string{p.ClassLabel}},
		{"ignoreLabels", p.IgnoreLabels},
		{"distinctLabels", p.DistinctLabels},
	} {
		for _, label := range field.labels {
			if label != "" && !prometheusLabel.MatchString(label) {
				return fmt.Errorf("spec.prometheus.%s: %.80q is not a Prometheus label name; use letters, digits and underscores", field.name, label)
			}
		}
	}
	return nil
}
