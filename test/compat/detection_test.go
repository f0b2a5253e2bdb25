package compat

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	sampleCRD = `spec: {scope: Namespaced, names: {kind: Plan}, versions: [{name: v1, served: true, schema: {openAPIV3Schema: {
  type: object, required: [size], properties: {
    size: {type: integer, default: 3, description: Replicas},
    tier: {type: string, enum: [gold, iron]}}}}}]}`
	sampleHelp     = "  -poll duration\n    \tresync interval (default 10m0s)\n  -debug\n    \tverbose logs\n"
	sampleMakefile = "demo: ## Run it (KEEP=1, CORPUS=dir).\n\trun $(KEEP) $${CORPUS:-}\n"
	samplePath     = "/internal/p/p.go"
	sampleCode     = `package p
const reasonDemoted = "Demoted"
var id = getenv("CLUSTER_ID")
var up = prometheus.NewDesc("finops_up", "Liveness.", []string{"meter"}, nil)
var nodes = prometheus.NewGauge(prometheus.GaugeOpts{Name: "solar_nodes"})
const Stale problem.Reason = "LockStale"
var pushed, cycle = event.Normal("IndexPushed", ""), "L004"`
	sampleSchema = `{"type": "object", "additionalProperties": false, "definitions": {"count": {"type": "integer", "minimum": 0}},
  "properties": {"api": {"type": "object", "properties": {"replicas": {"$ref": "#/definitions/count"}, "secret": {"type": "string"}}}}}`
	sampleValues     = "api: {replicas: 2}"
	samplePluginHelp = `Available Commands:
  bill        Add up charges

Flags:
      --fleet strings[=all]   Clusters to read
      --forecast              Add a projection
  -o, --output FORMAT         How to print (default "table")
`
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

		"ShellVariableRenamed":   {"CORPUS", "SAMPLES", true},
		"CatalogMetricRenamed":   {"solar_nodes", "catalog_nodes", true},
		"TypedReasonRenamed":     {"LockStale", "LockOld", true},
		"InlineReasonRenamed":    {"IndexPushed", "Pushed", true},
		"LintCodeChanged":        {"L004", "L005", true},
		"ChartValueRenamed":      {`"secret"`, `"secretName"`, true},
		"ChartValueRestricted":   {`"minimum": 0`, `"minimum": 1`, true},
		"ChartValueRequired":     {`"api": {`, `"api": {"required": ["secret"], `, true},
		"ChartDefaultChanged":    {"replicas: 2", "replicas: 1", true},
		"PluginCommandRenamed":   {"  bill ", "  cost ", true},
		"PluginFlagRenamed":      {"--forecast", "--predict", true},
		"PluginFlagNeedsValue":   {"[=all]", "", true},
		"PluginShorthandRemoved": {"-o, ", "    ", true},
		"PluginDefaultChanged":   {`"table"`, `"json"`, true},

		"FieldAdded":             {"tier:", "zone: {type: string, maxLength: 3}, tier:", false},
		"FieldOptional":          {"[size]", "[]", false},
		"EnumValueAdded":         {"iron", "iron, tin", false},
		"DescriptionReworded":    {"Replicas", "Count", false},
		"HelpReworded":           {"duration\n    \tresync", "interval\n    \tpolling", false},
		"ReasonConstantRenamed":  {"reasonDemoted", "demoted", false},
		"ChartValueAdded":        {`"secret"`, `"port": {"type": "integer"}, "secret"`, false},
		"ChartDefinitionRenamed": {"count", "natural", false},
		"PluginHelpReworded":     {"FORMAT         How to print", "STYLE   Output style", false},
		"PluginShorthandAdded":   {"    --forecast", "-f, --forecast", false},
		"FileMoved":              {samplePath, "/internal/q/r/events.go", false},
		"GoTypeAliased":          {"type Door", "type Door = Endpoint\ntype Endpoint", false},
	}
	released, releasedAPI := loadSamples(t, strings.NewReplacer())
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			samples := sampleCRD + sampleHelp + sampleMakefile + sampleCode + sampleAPI + sampleSchema + sampleValues + samplePluginHelp + samplePath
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
	s.addChart(t, []byte(edit.Replace(sampleSchema)), []byte(edit.Replace(sampleValues)))
	s.addCommand(t, []string{"plugin"}, "", func(args ...string) string {
		if len(args) == 1 {
			return edit.Replace(samplePluginHelp)
		} else if strings.Contains(edit.Replace(samplePluginHelp), "  "+args[0]+" ") {
			return "Usage: plugin " + args[0]
		}
		return ""
	})
	s.addMakefile(edit.Replace(sampleMakefile))
	s.addGoFile(t, "provider", edit.Replace(samplePath), []byte(edit.Replace(sampleCode)), []string{"CLUSTER_ID"})

	files := token.NewFileSet()
	file, err := parser.ParseFile(files, "p.go", edit.Replace(sampleAPI), 0)
	must(t, err)
	pkg, err := new(types.Config).Check("p", files, []*ast.File{file}, nil)
	must(t, err)
	return s, []*types.Package{pkg}
}

// TestOutputDetection tests the comparisons of reports. Each case replaces text in a
// report and states whether that changes its fields or its values.
func TestOutputDetection(t *testing.T) {
	const (
		document = "exit 0\n" + `{"total": "15", "parent": null, "items": [{"name": "web", "depth": 1}]}`
		table    = "HTTP 200\nmeter,amount\r\ncpuHour,0.25\r\n"
	)
	cases := map[string]struct {
		output, from, to string
		fields, values   bool
	}{
		"CommandFails":     {document, "exit 0", "exit 2", true, true},
		"RouteRemoved":     {table, "HTTP 200", "HTTP 404", true, true},
		"FieldRenamed":     {document, "depth", "level", true, true},
		"NullFieldRemoved": {document, `"parent": null, `, "", true, true},
		"TypeChanged":      {document, `"15"`, "15", true, true},
		"ColumnRenamed":    {table, "amount", "cost", true, true},
		"AmountChanged":    {document, "15", "16", false, true},
		"NullFilled":       {document, "null", `"platform"`, false, true},
		"ItemAdded":        {document, "}]", `}, {"name": "db"}]`, false, true},
		"CellChanged":      {table, "0.25", "0.26", false, true},
		"RowAdded":         {table, "25\r\n", "25\r\ngpuHour,1.80\r\n", false, true},
		"FieldAdded":       {document, `"depth"`, `"state": "active", "depth"`, false, false},
		"ColumnAdded":      {table, "\r\n", ",note\r\n", false, false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			edited := strings.ReplaceAll(tc.output, tc.from, tc.to)
			if edited == tc.output {
				t.Fatalf("the report does not contain %q", tc.from)
			}
			if got := fieldsOf(edited).breaks(fieldsOf(tc.output).public()); (len(got) > 0) != tc.fields {
				t.Errorf("want changed fields: %t, got %q", tc.fields, got)
			}
			if got := valuesOf(edited).breaks(valuesOf(tc.output).public()); (len(got) > 0) != tc.values {
				t.Errorf("want changed values: %t, got %q", tc.values, got)
			}
		})
	}
}

// TestLinesFor checks that a difference from an earlier release is not excused in a later one.
func TestLinesFor(t *testing.T) {
	lines := []string{"old", "release: second", "new"}
	for release, want := range map[string][]string{"first": lines, "second": {"new"}} {
		if diff := cmp.Diff(want, linesFor(release, lines)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", release, diff)
		}
	}
}
