package docs_test

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

var update = flag.Bool("update", false, "regenerate the API reference")

const (
	generated  = "<!-- Generated from the CRDs: go test ./test/docs -run TestAPI -update -->\n"
	conditions = "conditions"
)

// TestAPI checks the API reference against the CRDs. With -update it rewrites the page.
func TestAPI(t *testing.T) { checkGenerated(t, "reference/api.md", renderCRDs(t)) }

// checkGenerated compares the part of a page after the marker with text, or rewrites it.
func checkGenerated(t *testing.T, apiPage, text string) {
	t.Helper()
	page := read(t, apiPage)
	intro, _, found := strings.Cut(page, generated)
	if !found {
		t.Fatalf("%s lacks the marker %q", apiPage, generated)
	}
	want := intro + generated + text
	if *update {
		if err := os.WriteFile(apiPage, []byte(want), 0o600); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(want, page); diff != "" {
		t.Errorf("%s is out of date, run: go test ./test/docs -run TestAPI -update\n-want, +got:\n%s", apiPage, diff)
	}
}

// renderCRDs renders all kinds, in the order in which a user creates them.
func renderCRDs(t *testing.T) string {
	t.Helper()
	var out bytes.Buffer
	for _, plural := range []string{"finopsproviders", "pricebooks", "costjobs", "offerings", "subscriptions"} {
		renderKind(&out, readCRD(t, filepath.Join("../package/crds", "finops.stakater.com_"+plural+".yaml")))
	}
	return out.String()
}

func readCRD(t *testing.T, path string) extv1.CustomResourceDefinition {
	t.Helper()
	var crd extv1.CustomResourceDefinition
	if err := yaml.UnmarshalStrict([]byte(read(t, path)), &crd); err != nil {
		t.Fatal(err)
	}
	return crd
}

func renderKind(out *bytes.Buffer, crd extv1.CustomResourceDefinition) {
	name, version := crd.Spec.Names.Kind, crd.Spec.Versions[0]
	schema := version.Schema.OpenAPIV3Schema
	fmt.Fprintf(out, "\n## %s\n\n`%s`, %s.\n\n%s\n", name, crd.Name, strings.ToLower(string(crd.Spec.Scope)), tableCell(schema.Description))
	renderValidations(out, *schema)
	for _, part := range []string{"spec", "status"} {
		if _, ok := schema.Properties[part]; !ok {
			continue
		}
		fmt.Fprintf(out, "\n### %s %s\n", name, part)
		renderValidations(out, schema.Properties[part])
		fmt.Fprint(out, "\n| Field | Type | Meaning |\n| --- | --- | --- |\n")
		renderFields(out, "", schema.Properties[part])
	}
	if len(version.SelectableFields) > 0 {
		fmt.Fprint(out, "\nField selectors:")
		for _, f := range version.SelectableFields {
			fmt.Fprintf(out, " `%s`", strings.TrimPrefix(f.JSONPath, "."))
		}
		fmt.Fprintln(out)
	}
}

func renderValidations(out *bytes.Buffer, s extv1.JSONSchemaProps) {
	for _, rule := range s.XValidations {
		fmt.Fprintf(out, "\nValidation: “%s”\n", tableCell(rule.Message))
	}
}

func renderFields(out *bytes.Buffer, path string, s extv1.JSONSchemaProps) {
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		field := s.Properties[name]
		full := path + name
		if name == conditions {
			fmt.Fprintf(out, "| `%s` | list | see [Conditions](conditions.md) |\n", full)
			continue
		}
		meaning := tableCell(field.Description)
		element := field
		if field.Items != nil {
			element = *field.Items.Schema
		}
		if notes := constraints(field, element, slices.Contains(s.Required, name)); notes != "" {
			meaning += " *" + notes + "*"
		}
		fmt.Fprintf(out, "| `%s` | %s | %s |\n", full, typeOf(field), meaning)
		if values := field.AdditionalProperties; values != nil && values.Schema != nil {
			renderFields(out, full+".*.", *values.Schema)
		}
		if name == "resources" {
			continue // Kubernetes documents ResourceRequirements.
		}
		if field.Items != nil {
			full += "[]"
		}
		renderFields(out, full+".", element)
	}
}

// constraints describes a field's default and validation rules. For a list,
// element is the item schema; otherwise it equals field.
func constraints(field, element extv1.JSONSchemaProps, required bool) string {
	var all []string
	add := func(format string, args ...any) { all = append(all, fmt.Sprintf(format, args...)) }
	if required {
		add("required")
	}
	if field.Default != nil {
		add("default `%s`", strings.Trim(string(field.Default.Raw), `"`))
	}
	if len(element.Enum) > 0 {
		values := make([]string, 0, len(element.Enum))
		for _, v := range element.Enum {
			values = append(values, "`"+strings.Trim(string(v.Raw), `"`)+"`")
		}
		add("one of %s", strings.Join(values, ", "))
	}
	if element.Pattern != "" {
		add("matches `%s`", strings.ReplaceAll(element.Pattern, "|", `\|`))
	}
	if element.Minimum != nil {
		add("at least %.0f", *element.Minimum)
	}
	if element.Maximum != nil {
		add("at most %.0f", *element.Maximum)
	}
	if element.MinLength != nil {
		add("not empty")
	}
	if element.MaxLength != nil {
		add("at most %d characters", *element.MaxLength)
	}
	if field.MaxItems != nil {
		add("at most %d entries", *field.MaxItems)
	}
	for _, rule := range slices.Concat(field.XValidations, elementRules(field, element)) {
		add("validation: “%s”", tableCell(rule.Message))
	}
	return strings.Join(all, "; ")
}

func elementRules(field, element extv1.JSONSchemaProps) extv1.ValidationRules {
	if field.Items == nil {
		return nil
	}
	return element.XValidations
}

func typeOf(s extv1.JSONSchemaProps) string {
	switch {
	case s.Items != nil:
		return "list of " + typeOf(*s.Items.Schema)
	case s.AdditionalProperties != nil && s.AdditionalProperties.Schema != nil:
		return "map of " + typeOf(*s.AdditionalProperties.Schema)
	case s.Format == "date-time":
		return "time"
	case s.Format != "":
		return s.Format
	}
	return s.Type
}

// tableCell collapses whitespace and escapes pipes for a Markdown table.
func tableCell(text string) string {
	return strings.ReplaceAll(strings.Join(strings.Fields(text), " "), "|", `\|`)
}
