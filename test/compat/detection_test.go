package compat

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"
)

const (
	sampleCRD = `spec: {scope: Namespaced, names: {kind: Plan}, versions: [{name: v1, served: true, schema: {openAPIV3Schema: {
  type: object, required: [size], properties: {
    size: {type: integer, default: 3, description: Replicas},
    tier: {type: string, enum: [gold, iron]}}}}}]}`
	sampleHelp     = "  -poll duration\n    \tresync interval (default 10m0s)\n  -debug\n    \tverbose logs\n"
	sampleMakefile = "demo: ## Run it (KEEP=1).\n\trun $(KEEP)\n"
	sampleCode     = `package p
const reasonDemoted = "Demoted"
var id = getenv("CLUSTER_ID")
var up = prometheus.NewDesc("finops_up", "Liveness.", []string{"meter"}, nil)`
	sampleAPI = `package p
const Finalizer = "a"
type Door struct{ Port int }
func Open(string) *Door { return nil }`
)

// TestDetection tests the compatibility checks themselves. Each case replaces text
// in the samples above and states whether that breaks existing users.
func TestDetection(t *testing.T) {
	cases := map[string]struct {
		from, to string
		breaks   bool
	}{
		"FieldRenamed":        {"tier:", "class:", true},
		"FieldTypeChanged":    {"integer", "number", true},
		"FieldRequired":       {"[size]", "[size, tier]", true},
		"FieldDefaultChanged": {"default: 3", "default: 4", true},
		"FieldRestricted":     {"default: 3", "default: 3, maximum: 9", true},
		"RuleAdded":           {"default: 3", "default: 3, x-kubernetes-validations: [{rule: self > 0}]", true},
		"EnumValueRemoved":    {", iron", "", true},
		"ScopeChanged":        {"Namespaced", "Cluster", true},
		"VersionNotServed":    {"served: true", "served: false", true},
		"FlagRenamed":         {"-poll", "-every", true},
		"FlagDefaultChanged":  {"10m0s", "5m0s", true},
		"FlagNeedsValue":      {"-debug", "-debug level", true},
		"TargetRenamed":       {"demo:", "show:", true},
		"MakeVariableRenamed": {"KEEP", "STAY", true},
		"ReasonRenamed":       {`"Demoted"`, `"Replaced"`, true},
		"VariableRenamed":     {"CLUSTER_ID", "CLUSTER", true},
		"MetricRenamed":       {"finops_up", "finops_alive", true},
		"MetricLabelRenamed":  {"meter", "resource", true},
		"GoNameRemoved":       {"Open", "open", true},
		"GoSignatureChanged":  {"(string)", "(int)", true},
		"GoConstantChanged":   {`"a"`, `"b"`, true},

		"FieldAdded":            {"tier:", "zone: {type: string, maxLength: 3}, tier:", false},
		"FieldOptional":         {"[size]", "[]", false},
		"EnumValueAdded":        {"iron", "iron, tin", false},
		"DescriptionReworded":   {"Replicas", "Count", false},
		"HelpReworded":          {"duration\n    \tresync", "interval\n    \tpolling", false},
		"ReasonConstantRenamed": {"reasonDemoted", "demoted", false},
		"GoTypeAliased":         {"type Door", "type Door = Endpoint\ntype Endpoint", false},
	}
	released, releasedAPI := loadSamples(t, strings.NewReplacer())
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			samples := sampleCRD + sampleHelp + sampleMakefile + sampleCode + sampleAPI
			if !strings.Contains(samples, tc.from) {
				t.Fatalf("no sample contains %q", tc.from)
			}
			current, currentAPI := loadSamples(t, strings.NewReplacer(tc.from, tc.to))
			got := append(current.breaks(released.public()), goBreaks(releasedAPI, currentAPI)...)
			if (len(got) > 0) != tc.breaks {
				t.Errorf("want incompatible: %t, got %q", tc.breaks, got)
			}
		})
	}
}

func loadSamples(t *testing.T, edit *strings.Replacer) (surface, []*types.Package) {
	t.Helper()
	s := surface{}
	s.addCRD(t, []byte(edit.Replace(sampleCRD)))
	s.addFlags("provider", edit.Replace(sampleHelp))
	s.addMakefile(edit.Replace(sampleMakefile))
	s.addGoFile(t, "provider", "p.go", []byte(edit.Replace(sampleCode)), []string{"CLUSTER_ID"})

	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "p.go", edit.Replace(sampleAPI), 0)
	must(t, err)
	pkg, err := new(types.Config).Check("p", files, []*ast.File{file}, nil)
	must(t, err)
	return s, []*types.Package{pkg}
}
