package docs_test

import (
	"bytes"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// TestAPIOfTheCatalog is like TestAPI for the kinds of the component catalog.
func TestAPIOfTheCatalog(t *testing.T) {
	files, err := filepath.Glob("../package-solar/crds/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("cannot find the CRDs: %v", err)
	}
	var out bytes.Buffer
	for _, file := range files {
		crd := readCRD(t, file)
		abbreviate(crd.Spec.Versions[0].Schema.OpenAPIV3Schema)
		renderKind(&out, crd)
	}
	checkGenerated(t, "reference/catalog-api.md", strings.ReplaceAll(out.String(), "(conditions.md)", "(#conditions)"))
}

// abbreviate replaces recurring structures by a type name, and drops repeated messages.
func abbreviate(s *extv1.JSONSchemaProps) {
	names := map[string]string{"name": "local reference", "name namespace": "reference", "matchExpressions matchLabels": "label selector"}
	if name := names[strings.Join(slices.Sorted(maps.Keys(s.Properties)), " ")]; name != "" {
		s.Type, s.Properties = name, nil
	}
	s.XValidations = slices.CompactFunc(s.XValidations, func(a, b extv1.ValidationRule) bool { return a.Message == b.Message })
	for name, field := range s.Properties {
		abbreviate(&field)
		s.Properties[name] = field
	}
	if s.Items != nil {
		abbreviate(s.Items.Schema)
	}
}

// TestCatalogNames checks that the catalog's conditions, events and metrics are documented.
func TestCatalogNames(t *testing.T) {
	var text strings.Builder
	for _, page := range pages(t) {
		if strings.Contains(page, "reference/catalog-") {
			text.WriteString(read(t, page))
		}
	}
	files := parseSources(t, "../apis/solar", "../internal/controller/catalog")
	names := stringLiterals(files, regexp.MustCompile(`^solar_[a-z_]+$`))
	for _, prefix := range []string{"Type", "Reason", "reason", "event"} {
		names = append(names, constants(files, prefix)...)
	}
	if len(names) < 80 {
		t.Fatalf("found only %d names", len(names))
	}
	// A metric may be written with its labels: `name{label}`.
	if absent := undocumented(strings.ReplaceAll(text.String(), "{", "`"), names); len(absent) > 0 {
		t.Errorf("missing from reference/catalog-*.md: %v", absent)
	}
}
