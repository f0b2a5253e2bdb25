package ocm

import (
	_ "embed"
	"fmt"
	"strings"
	"testing"

	"github.com/provider-finops/provider-finops/internal/core/catalog/problem"
	"github.com/provider-finops/provider-finops/internal/testkit/fuzztest"
	check "github.com/provider-finops/provider-finops/internal/testkit/problemtest"
)

//go:embed testdata/service.yaml
var service []byte

const (
	minimalYAML = "meta: {schemaVersion: v2}\ncomponent:\n  name: example.com/app\n  version: 1.0.0\n  provider: acme\n"
	minimalJSON = `{"meta":{"schemaVersion":"v2"},"component":{"name":"example.com/app","version":"1.0.0","provider":"acme"},"x":0}`
	minimalV3   = "apiVersion: ocm.software/v3alpha1\nkind: ComponentVersion\nmetadata: {name: example.com/app, version: 1.0.0, provider: {name: acme}}\n"
)

func yamlWith(old, replacement string) string {
	return strings.Replace(minimalYAML, old, replacement, 1)
}
func jsonWith(x string) string         { return strings.Replace(minimalJSON, `"x":0`, `"x":`+x, 1) }
func pad(text string, size int) string { return text + strings.Repeat(" ", size-len(text)) }

func numbered(format string, n int) string {
	var out strings.Builder
	for i := range n {
		fmt.Fprintf(&out, format, i)
	}
	return out.String()
}

// equivalentDocuments are different encodings of the same component descriptor.
var equivalentDocuments = map[string]string{
	"YAML": minimalYAML, "JSON": minimalJSON, "v3alpha1": minimalV3,
	"provider object":  yamlWith("acme", "{name: acme}"),
	"provider as JSON": yamlWith("acme", `'{"name":"acme"}'`),
	"null lists":       minimalYAML + "  resources: null\n  labels:\n",
	"BOM and CRLF":     "\ufeff" + strings.ReplaceAll(minimalYAML, "\n", "\r\n"),
	"JSON with BOM":    "\ufeff" + minimalJSON,
	"document markers": "# comment\n---\n" + minimalYAML + "---\n",
	"merge key":        "x: &x {provider: acme, version: 2.0.0}\n" + yamlWith("provider: acme", "<<: *x"),
}

func TestDecodeForms(t *testing.T) {
	for name, text := range equivalentDocuments {
		t.Run(name, func(t *testing.T) {
			got, err := Decode([]byte(text))
			check.OK(t, err)
			check.Equal(t, got, &Descriptor{Name: "example.com/app", Version: "1.0.0", Provider: "acme"})
		})
	}
}

func TestDecodeRejects(t *testing.T) {
	const invalid, unreadable = problem.InvalidDescriptor, problem.UnreadableDescriptor
	for name, tc := range map[string]struct {
		text    string
		reason  problem.Reason
		message string
	}{
		"empty":               {"", unreadable, "empty"},
		"truncated":           {minimalJSON[:50], unreadable, "descriptor"},
		"UTF-16":              {"\xff\xfea\x00", unreadable, "UTF-8"},
		"two documents":       {minimalYAML + "---\n" + minimalYAML, unreadable, "after the first"},
		"duplicate YAML key":  {minimalYAML + "  name: x", unreadable, `duplicate key "name"`},
		"duplicate JSON key":  {jsonWith(`1,"x":2`), unreadable, `duplicate key "x"`},
		"recursive alias":     {"a: &a [*a]", unreadable, "100 levels"},
		"large alias":         {"a: &a " + strings.Repeat("x", 1<<20) + "\nb: [" + strings.Repeat("*a,", 900) + "]", unreadable, "4194304 bytes"},
		"tag directive":       {"%TAG ! tag:x\n---\n" + minimalYAML, unreadable, "TAG"},
		"many YAML values":    {"[" + strings.Repeat("a,", 2_000_000) + "]", unreadable, "100000 values"},
		"many JSON values":    {"[" + strings.Repeat("0,", 2_000_000) + "0]", unreadable, "100000 values"},
		"many keys":           {"{" + numbered("k%d,", 99_000) + "}", invalid, "unknown schema"},
		"name":                {yamlWith("example.com/app", "App"), invalid, "component.name"},
		"version":             {yamlWith("1.0.0", "1.0.0+a+b"), invalid, "component.version"},
		"numeric version":     {yamlWith("1.0.0", "1.10"), invalid, "component.version: got number, want string"},
		"provider":            {yamlWith("acme", ""), invalid, "component.provider"},
		"resource name":       {minimalYAML + "  resources: [{name: a}]", invalid, "component.resources[0].name"},
		"same identity":       {minimalYAML + "  resources: [{name: aa}, {name: aa}]", invalid, "same identity"},
		"reference component": {minimalV3 + "spec: {references: [{name: aa, componentName: ../x}]}", invalid, "spec.references[0].componentName"},
		"reference version":   {minimalV3 + "spec: {references: [{name: aa, componentName: example.com/a}]}", invalid, "spec.references[0].version"},
	} {
		t.Run(name, func(t *testing.T) {
			check.LimitMemory(t)
			_, err := Decode([]byte(tc.text))
			check.Want(t, err, tc.reason, tc.message)
		})
	}
}

// Each limit accepts a document of exactly that size and rejects the next larger one.
func TestDecodeLimits(t *testing.T) {
	// The document itself is the first level.
	nested := func(n int) string { return strings.Repeat("[", n-1) + "0" + strings.Repeat("]", n-1) }
	for name, tc := range map[string]struct {
		limit  int
		reason problem.Reason
		build  func(n int) string
	}{
		"bytes":        {4 << 20, problem.UnreadableDescriptor, func(n int) string { return pad(minimalJSON, n) }},
		"JSON nesting": {100, problem.UnreadableDescriptor, func(n int) string { return jsonWith(nested(n)) }},
		"YAML nesting": {100, problem.UnreadableDescriptor, func(n int) string { return minimalYAML + "x: " + nested(n) }},
		"aliases":      {1000, problem.UnreadableDescriptor, func(n int) string { return minimalYAML + "x: [&a a" + strings.Repeat(", *a", n) + "]" }},
		// With [0], the document has nine values.
		"values":    {100_000, problem.UnreadableDescriptor, func(n int) string { return jsonWith("[0" + strings.Repeat(",0", n-9) + "]") }},
		"name":      {255, problem.InvalidDescriptor, func(n int) string { return yamlWith("app", strings.Repeat("a", n-len("example.com/"))) }},
		"resources": {500, problem.TooLarge, func(n int) string { return minimalYAML + "  resources:\n" + numbered("  - name: r%d\n", n) }},
		"references": {256, problem.TooLarge, func(n int) string {
			return minimalYAML + "  componentReferences:\n" + numbered("  - {name: r%d, componentName: example.com/a, version: v1}\n", n)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Decode([]byte(tc.build(tc.limit)))
			check.OK(t, err)
			check.LimitMemory(t)
			_, err = Decode([]byte(tc.build(tc.limit + 1)))
			check.Want(t, err, tc.reason, fmt.Sprint(tc.limit))
		})
	}
}

// Whatever Decode accepts must survive encoding and decoding unchanged.
func FuzzDecodeDescriptor(f *testing.F) {
	fuzztest.Add(f, service)
	for _, text := range equivalentDocuments {
		fuzztest.Add(f, []byte(text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		first, err := Decode(data)
		if err != nil {
			check.Equal(t, problem.ReasonOf(err).RequestFailed(), false)
			return
		}
		encoded, err := Encode(first)
		check.OK(t, err)
		second, err := Decode(encoded)
		check.OK(t, err)
		check.Equal(t, second, first)
	})
}
