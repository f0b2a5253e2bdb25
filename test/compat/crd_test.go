package compat

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// addCRD adds a CRD's names, fields and validations to the public surface, the
// list of entries that is compared with each earlier release.
func (s surface) addCRD(t *testing.T, manifest []byte) {
	t.Helper()
	var crd extv1.CustomResourceDefinition
	must(t, yaml.Unmarshal(manifest, &crd))
	names := crd.Spec.Names
	for _, v := range crd.Spec.Versions {
		if !v.Served {
			continue
		}
		kind := v.Name + "/" + names.Kind
		s.addf("crd %s %s %s status=%t", kind, crd.Name, crd.Spec.Scope, v.Subresources != nil && v.Subresources.Status != nil)
		for _, name := range slices.Concat(names.ShortNames, names.Categories) {
			s.addf("crd %s alias %s", kind, name)
		}
		for _, f := range v.SelectableFields {
			s.addf("crd %s selectable %s", kind, f.JSONPath)
		}
		s.addSchema(t, kind, *v.Schema.OpenAPIV3Schema)
	}
}

// addSchema adds the field at path and those below it. Type and default form one
// "field" entry, which must not change. Each constraint is a "validation" entry,
// which may be removed but not added.
func (s surface) addSchema(t *testing.T, path string, schema extv1.JSONSchemaProps) {
	t.Helper()
	data, err := json.Marshal(schema)
	must(t, err)
	var keywords map[string]json.RawMessage
	must(t, json.Unmarshal(data, &keywords))
	var shape []string
	for key, value := range keywords {
		switch key {
		case "type", "default", "nullable", "x-kubernetes-int-or-string", "x-kubernetes-preserve-unknown-fields":
			shape = append(shape, key+"="+string(value))
		case "properties":
			for name, property := range schema.Properties {
				s.addSchema(t, path+"."+name, property)
			}
		case "items":
			s.addSchema(t, path+"[]", *schema.Items.Schema)
		case "additionalProperties":
			if values := schema.AdditionalProperties; values.Schema != nil {
				s.addSchema(t, path+".*", *values.Schema)
			} else if !values.Allows {
				s.addf("validation %s closed", path)
			}
		case "required":
			for _, name := range schema.Required {
				s.addf("validation %s requires %s", path, name)
			}
		case "enum":
			s.addf("validation %s enum", path)
			for _, v := range schema.Enum {
				s.addf("enum %s %s", path, v.Raw)
			}
		case "x-kubernetes-validations":
			for _, v := range schema.XValidations {
				s.addf("validation %s rule %q", path, v.Rule)
				s.addf("message %s %q", path, v.Message+v.MessageExpression)
			}
		case "description", "example", "title", "$schema", "definitions":
		default:
			s.addf("validation %s %s=%s", path, key, value)
		}
	}
	slices.Sort(shape)
	s.addf("field %s %s", path, strings.Join(shape, " "))
}
