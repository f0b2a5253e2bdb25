package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// namedTypes names the structures that are not expanded, by their sorted fields.
var namedTypes = map[string]string{
	"name":                         "local reference",
	"name namespace":               "reference",
	"matchExpressions matchLabels": "label selector",
	"claims limits requests":       "ResourceRequirements",
	"apiVersion fieldPath kind name namespace resourceVersion uid": "ObjectReference",
}

// addKinds adds a section with the CRDs in dir. Their conditions link to conditionsPage.
func (s sections) addKinds(name, dir, conditionsPage string) error {
	files, err := filepath.Glob(filepath.Join(dir, "*.yaml"))
	if err != nil {
		return err
	}
	for _, file := range files {
		text, err := os.ReadFile(filepath.Clean(file))
		if err != nil {
			return err
		}
		var crd extv1.CustomResourceDefinition
		if err := yaml.UnmarshalStrict(text, &crd); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		s[name] += kind(crd, conditionsPage)
	}
	return nil
}

func kind(crd extv1.CustomResourceDefinition, conditionsPage string) string {
	var out strings.Builder
	name := crd.Spec.Names.Kind
	version := crd.Spec.Versions[0]
	schema := version.Schema.OpenAPIV3Schema
	validations := func(s extv1.JSONSchemaProps) {
		for _, message := range messages(s.XValidations) {
			fmt.Fprintf(&out, "\nValidation: “%s”\n", message)
		}
	}
	fmt.Fprintf(&out, "\n## %s\n\n`%s`, %s.\n\n%s\n", name, crd.Name, strings.ToLower(string(crd.Spec.Scope)), oneLine(schema.Description))
	validations(*schema)
	for _, part := range []string{"spec", "status"} {
		if object, ok := schema.Properties[part]; ok {
			fmt.Fprintf(&out, "\n### %s %s\n", name, part)
			validations(object)
			out.WriteString(table([]string{"Field", "Type", "Meaning"}, fieldRows("", object, conditionsPage)))
		}
	}
	var selectors []string
	for _, f := range version.SelectableFields {
		selectors = append(selectors, strings.TrimPrefix(f.JSONPath, "."))
	}
	if len(selectors) > 0 {
		fmt.Fprintf(&out, "\nField selectors: %s\n", code(selectors...))
	}
	return out.String()
}

// fieldRows returns a row for each field below an object, depth first.
func fieldRows(path string, object extv1.JSONSchemaProps, conditionsPage string) [][]string {
	if namedType(object) != "" {
		return nil
	}
	var rows [][]string
	for _, name := range slices.Sorted(maps.Keys(object.Properties)) {
		field := object.Properties[name]
		full := path + name
		if name == "conditions" {
			rows = append(rows, []string{code(full), "list", "See [Conditions](" + conditionsPage + ")."})
			continue
		}
		meaning := field.Description
		if notes := constraints(field, slices.Contains(object.Required, name)); notes != "" {
			meaning += " *" + notes + "*"
		}
		rows = append(rows, []string{code(full), typeOf(field), meaning})
		switch {
		case field.Items != nil:
			field = *field.Items.Schema
			full += "[]"
		case field.AdditionalProperties != nil && field.AdditionalProperties.Schema != nil:
			field = *field.AdditionalProperties.Schema
			full += ".*"
		}
		rows = append(rows, fieldRows(full+".", field, conditionsPage)...)
	}
	return rows
}

// constraints describes the default and the validation of a field and of its list items.
func constraints(field extv1.JSONSchemaProps, required bool) string {
	var all []string
	add := func(format string, args ...any) { all = append(all, fmt.Sprintf(format, args...)) }
	element := field
	rules := field.XValidations
	if field.Items != nil {
		element = *field.Items.Schema
		rules = slices.Concat(rules, element.XValidations)
	}
	if required {
		add("required")
	}
	if field.Default != nil {
		add("default `%s`", strings.Trim(string(field.Default.Raw), `"`))
	}
	var values []string
	for _, v := range element.Enum {
		values = append(values, strings.Trim(string(v.Raw), `"`))
	}
	if len(values) > 0 {
		add("one of %s", code(values...))
	}
	if element.Pattern != "" {
		add("matches `%s`", element.Pattern)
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
	for _, message := range messages(rules) {
		add("validation: “%s”", message)
	}
	return strings.Join(all, "; ")
}

// messages returns the rules' messages without consecutive duplicates.
func messages(rules extv1.ValidationRules) []string {
	var all []string
	for _, rule := range rules {
		all = append(all, oneLine(rule.Message))
	}
	return slices.Compact(all)
}

func namedType(s extv1.JSONSchemaProps) string {
	if slices.Contains(s.Required, "namespace") {
		return "" // Unlike a reference, it has no default namespace.
	}
	return namedTypes[strings.Join(slices.Sorted(maps.Keys(s.Properties)), " ")]
}

func typeOf(s extv1.JSONSchemaProps) string {
	switch {
	case namedType(s) != "":
		return namedType(s)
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
