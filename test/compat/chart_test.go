package compat

import (
	"encoding/json"
	"fmt"
	"regexp"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

var schemaReference = regexp.MustCompile(`"\$ref": *"#/definitions/(\w+)"`)

// addChart adds the values of a Helm chart: their schema, which is compared like a
// CRD's, and their defaults.
func (s surface) addChart(t *testing.T, schema, values []byte) {
	t.Helper()
	var document struct {
		Definitions map[string]json.RawMessage `json:"definitions"`
	}
	must(t, json.Unmarshal(schema, &document))
	for range document.Definitions { // One definition can refer to another.
		schema = schemaReference.ReplaceAllFunc(schema, func(reference []byte) []byte {
			definition := document.Definitions[string(schemaReference.FindSubmatch(reference)[1])]
			return definition[1 : len(definition)-1]
		})
	}
	var expanded extv1.JSONSchemaProps
	must(t, json.Unmarshal(schema, &expanded))
	s.addSchema(t, "chart", expanded)

	var defaults any
	must(t, yaml.Unmarshal(values, &defaults))
	walkJSON("chart", defaults, func(path string, value any) {
		if _, ok := value.(map[string]any); !ok {
			s.addf("default %s %q", path, fmt.Sprint(value))
		}
	})
}
