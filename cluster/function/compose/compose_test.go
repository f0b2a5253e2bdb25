package compose

import (
	"maps"
	"slices"
	"strings"
	"testing"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"google.golang.org/protobuf/types/known/structpb"
	"sigs.k8s.io/yaml"
)

// object parses YAML into a protobuf struct.
func object(t *testing.T, text string) *structpb.Struct {
	t.Helper()
	var m map[string]any
	if err := yaml.Unmarshal([]byte(text), &m); err != nil {
		t.Fatalf("cannot read %q: %v", text, err)
	}
	s, err := structpb.NewStruct(m)
	if err != nil {
		t.Fatalf("cannot encode %q: %v", text, err)
	}
	return s
}

// input builds a patch-and-transform input.
func input(t *testing.T, rest string) *structpb.Struct {
	t.Helper()
	return object(t, "apiVersion: pt.fn.crossplane.io/v1beta1\nkind: Resources\n"+rest)
}

// A stepResult summarizes a function response.
type stepResult struct {
	Composite map[string]any            // Desired, without its kind.
	Composed  map[string]map[string]any // Desired.
	Ready     []string                  // Names of the ready resources.
	Warnings  []string
	Fatal     string
}

func run(t *testing.T, req *fnv1.RunFunctionRequest) stepResult {
	t.Helper()
	rsp, err := Function{}.RunFunction(t.Context(), req)
	if err != nil {
		t.Fatalf("RunFunction() error = %v, want nil", err)
	}
	a := stepResult{Composed: map[string]map[string]any{}, Composite: rsp.GetDesired().GetComposite().GetResource().AsMap()}
	delete(a.Composite, "apiVersion")
	delete(a.Composite, "kind")
	for name, r := range rsp.GetDesired().GetResources() {
		a.Composed[name] = r.GetResource().AsMap()
		if r.GetReady() == fnv1.Ready_READY_TRUE {
			a.Ready = append(a.Ready, name)
		}
	}
	for _, r := range rsp.GetResults() {
		if r.GetSeverity() == fnv1.Severity_SEVERITY_FATAL {
			a.Fatal = r.GetMessage()
		} else {
			a.Warnings = append(a.Warnings, r.GetMessage())
		}
	}
	return a
}

var sorted = cmp.Options{cmpopts.EquateEmpty(), cmpopts.SortSlices(func(a, b string) bool { return a < b })}

// tenant is the composite resource that the patches read.
const tenant = `{apiVersion: example.org/v1, kind: Tenant, metadata: {name: acme}, spec: {team: web, size: 3, list: [{a: 1}, {a: 2}]}}`

func TestPatches(t *testing.T) {
	created := func(spec map[string]any) map[string]map[string]any {
		return map[string]map[string]any{"thing": {"kind": "Thing", "spec": spec}}
	}
	existing := func(spec map[string]any) map[string]map[string]any {
		return map[string]map[string]any{"thing": {"kind": "Thing", "spec": spec, "metadata": map[string]any{"name": "acme-1"}}}
	}
	cases := map[string]struct {
		reason   string
		patches  string
		base     string // Defaults to a Thing with an empty spec.
		observed string // Empty if the resource does not exist.
		want     stepResult
	}{
		"Copy": {
			reason:  "toFieldPath defaults to fromFieldPath.",
			patches: "[{fromFieldPath: spec.team}, {type: FromCompositeFieldPath, fromFieldPath: spec.size, toFieldPath: spec.deep.number}]",
			want:    stepResult{Composed: created(map[string]any{"team": "web", "deep": map[string]any{"number": 3.0}})},
		},
		"CopyList": {
			reason:  "A list is copied whole.",
			patches: "[{fromFieldPath: spec.list}]",
			want:    stepResult{Composed: created(map[string]any{"list": []any{map[string]any{"a": 1.0}, map[string]any{"a": 2.0}}})},
		},
		"Index": {
			reason:  "One item of a list.",
			patches: "[{fromFieldPath: 'spec.list[1].a', toFieldPath: 'spec.items[0]'}]",
			want:    stepResult{Composed: created(map[string]any{"items": []any{2.0}})},
		},
		"Wildcard": {
			reason:  "A wildcard writes to every item that has the field already, and to no other.",
			base:    "{kind: Thing, spec: {ports: [{num: 1, name: ''}, {num: 2}]}}",
			patches: "[{fromFieldPath: spec.team, toFieldPath: 'spec.ports[*].name'}]",
			want: stepResult{Composed: created(map[string]any{"ports": []any{
				map[string]any{"num": 1.0, "name": "web"}, map[string]any{"num": 2.0},
			}})},
		},
		"WildcardNoMatch": {
			reason:  "A wildcard without matches is an error.",
			base:    "{kind: Thing, spec: {ports: []}}",
			patches: "[{fromFieldPath: spec.team, toFieldPath: 'spec.ports[*].name'}]",
			want:    stepResult{Fatal: `cannot render composed resource "thing" "FromCompositeFieldPath" patch at index 0: cannot expand ToFieldPath spec.ports[*].name`},
		},
		"OptionalMissing": {
			reason:  "A missing optional field is skipped without a warning.",
			patches: "[{fromFieldPath: spec.none}, {fromFieldPath: spec.team}]",
			want:    stepResult{Composed: created(map[string]any{"team": "web"})},
		},
		"RequiredMissingNew": {
			reason:  "A missing required field prevents creation.",
			patches: "[{fromFieldPath: spec.team}, {fromFieldPath: spec.none, policy: {fromFieldPath: Required}}]",
			want: stepResult{Warnings: []string{
				`not adding new composed resource "thing" to desired state because "FromCompositeFieldPath" patch at index 1 has 'policy.fromFieldPath: Required': spec.none: no such field`,
			}},
		},
		"RequiredMissingExists": {
			reason:   "An existing resource is kept without the field, and later patches apply.",
			patches:  "[{fromFieldPath: spec.none, policy: {fromFieldPath: Required}}, {fromFieldPath: spec.team}]",
			observed: "{kind: Thing, metadata: {name: acme-1}, spec: {none: old}}",
			want: stepResult{Composed: existing(map[string]any{"team": "web"}), Warnings: []string{
				`cannot render composed resource "thing" "FromCompositeFieldPath" patch at index 0: ignoring 'policy.fromFieldPath: Required' because 'to' resource already exists: spec.none: no such field`,
			}},
		},
		"Combine": {
			reason:  "Several values are combined into a string.",
			patches: "[{type: CombineFromComposite, toFieldPath: spec.name, combine: {strategy: string, variables: [{fromFieldPath: metadata.name}, {fromFieldPath: spec.team}], string: {fmt: '%s-%s'}}}]",
			want:    stepResult{Composed: created(map[string]any{"name": "acme-web"})},
		},
		"CombineMissing": {
			reason:  "A combine with a missing variable is skipped.",
			patches: "[{type: CombineFromComposite, toFieldPath: spec.name, combine: {strategy: string, variables: [{fromFieldPath: metadata.name}, {fromFieldPath: spec.none}], string: {fmt: '%s-%s'}}}]",
			want:    stepResult{Composed: created(map[string]any{})},
		},
		"ToCompositeNew": {
			reason:  "Patches from a nonexistent resource are skipped.",
			patches: "[{type: ToCompositeFieldPath, fromFieldPath: status.id, policy: {fromFieldPath: Required}}]",
			want:    stepResult{Composed: created(map[string]any{})},
		},
		"ToComposite": {
			reason:   "Observed values are copied to the composite's status.",
			patches:  "[{type: ToCompositeFieldPath, fromFieldPath: status.conditions, toFieldPath: status.thing.conditions}, {type: CombineToComposite, toFieldPath: status.text, combine: {strategy: string, variables: [{fromFieldPath: metadata.name}], string: {fmt: 'it is %s'}}}]",
			observed: "{kind: Thing, metadata: {name: acme-1}, status: {conditions: [{type: Synced, status: 'True'}]}}",
			want: stepResult{
				Composed: existing(map[string]any{}),
				Composite: map[string]any{"status": map[string]any{
					"text":  "it is acme-1",
					"thing": map[string]any{"conditions": []any{map[string]any{"type": "Synced", "status": "True"}}},
				}},
			},
		},
		"ToCompositeMissing": {
			reason:   "A missing required field is skipped with a warning.",
			patches:  "[{type: ToCompositeFieldPath, fromFieldPath: status.id, policy: {fromFieldPath: Required}}]",
			observed: "{kind: Thing, metadata: {name: acme-1}}",
			want: stepResult{Composed: existing(map[string]any{}), Warnings: []string{
				`cannot render composed resource "thing" "ToCompositeFieldPath" patch at index 0: ignoring 'policy.fromFieldPath: Required' because 'to' resource already exists: status: no such field`,
			}},
		},
		"BadTransform": {
			reason:  "Errors other than a missing field are fatal.",
			patches: "[{fromFieldPath: spec.team, transforms: [{type: map, map: {shop: 1}}]}]",
			want:    stepResult{Fatal: `cannot render composed resource "thing" "FromCompositeFieldPath" patch at index 0: transform at index 0: key web is not found in map`},
		},
		"NotAnArray": {
			reason:  "A path type mismatch is not treated as a missing field.",
			patches: "[{fromFieldPath: 'spec.team[0]'}]",
			want:    stepResult{Fatal: `cannot render composed resource "thing" "FromCompositeFieldPath" patch at index 0: spec.team: not an array`},
		},
		"PatchSet": {
			reason:  "A patch set is expanded in place.",
			patches: "[{type: PatchSet, patchSetName: team}]",
			want:    stepResult{Composed: created(map[string]any{"team": "web"})},
		},
		"NamePatched": {
			reason:   "A name can be patched; Crossplane keeps an existing name.",
			patches:  "[{fromFieldPath: metadata.name, toFieldPath: metadata.name, transforms: [{type: string, string: {type: Format, fmt: '%s-plan'}}]}]",
			observed: "{kind: Thing, metadata: {name: acme-1}}",
			want:     stepResult{Composed: map[string]map[string]any{"thing": {"kind": "Thing", "metadata": map[string]any{"name": "acme-plan"}, "spec": map[string]any{}}}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			base := tc.base
			if base == "" {
				base = "{kind: Thing, spec: {}}"
			}
			req := &fnv1.RunFunctionRequest{
				Input: input(t, "patchSets: [{name: team, patches: [{fromFieldPath: spec.team}]}]\n"+
					"resources: [{name: thing, base: "+base+", patches: "+tc.patches+"}]"),
				Observed: &fnv1.State{Composite: &fnv1.Resource{Resource: object(t, tenant)}},
			}
			if tc.observed != "" {
				req.Observed.Resources = map[string]*fnv1.Resource{"thing": {Resource: object(t, tc.observed)}}
			}
			if diff := cmp.Diff(tc.want, run(t, req), sorted); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestEnvironment(t *testing.T) {
	cases := map[string]struct {
		reason, patches string
		want            stepResult
	}{
		"Copy": {
			reason:  "A value passes from the observed composite to the desired one.",
			patches: "[{fromFieldPath: spec.team, toFieldPath: a}, {type: ToCompositeFieldPath, fromFieldPath: a, toFieldPath: status.team}]",
			want:    stepResult{Composite: map[string]any{"status": map[string]any{"team": "web"}}},
		},
		"OptionalMissing": {
			reason:  "A missing optional field is skipped.",
			patches: "[{fromFieldPath: spec.none, toFieldPath: a}, {type: ToCompositeFieldPath, fromFieldPath: a, toFieldPath: status.team}]",
		},
		"RequiredMissing": {
			reason:  "A missing required field is fatal.",
			patches: "[{fromFieldPath: spec.none, policy: {fromFieldPath: Required}}]",
			want:    stepResult{Fatal: `cannot apply the "FromCompositeFieldPath" environment patch at index 0: spec.none: no such field`},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := run(t, &fnv1.RunFunctionRequest{
				Input:    input(t, "environment: {patches: "+tc.patches+"}\nresources: [{name: a, base: {kind: A}}]"),
				Observed: &fnv1.State{Composite: &fnv1.Resource{Resource: object(t, tenant)}},
			})
			if diff := cmp.Diff(tc.want, got, sorted, cmpopts.IgnoreFields(stepResult{}, "Composed")); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestTransforms(t *testing.T) {
	cases := map[string]struct {
		reason  string
		chain   string
		from    any
		want    any
		wantErr bool
	}{
		"Format":        {reason: "A format takes one value.", chain: "[{type: string, string: {type: Format, fmt: '%s-plan'}}]", from: "acme", want: "acme-plan"},
		"Upper":         {reason: "Converts to upper case.", chain: "[{type: string, string: {type: Convert, convert: ToUpper}}]", from: "acme", want: "ACME"},
		"Lower":         {reason: "Converts to lower case.", chain: "[{type: string, string: {type: Convert, convert: ToLower}}]", from: "Daily", want: "daily"},
		"TrimPrefix":    {reason: "Removes the prefix.", chain: "[{type: string, string: {type: TrimPrefix, trim: 'PO-'}}]", from: "PO-7", want: "7"},
		"TrimSuffix":    {reason: "An absent suffix changes nothing.", chain: "[{type: string, string: {type: TrimSuffix, trim: 'x'}}]", from: "PO-7", want: "PO-7"},
		"Regexp":        {reason: "A group of a match.", chain: "[{type: string, string: {type: Regexp, regexp: {match: '(\\w+)-(\\w+)', group: 2}}}]", from: "acme-web", want: "web"},
		"RegexpNoMatch": {reason: "No match is an error.", chain: "[{type: string, string: {type: Regexp, regexp: {match: '^\\d+$'}}}]", from: "acme", wantErr: true},
		"Map":           {reason: "A map gives any value.", chain: "[{type: map, map: {gold: 3, none: null}}]", from: "gold", want: 3.0},
		"MapUnknown":    {reason: "A key that is missing is an error.", chain: "[{type: map, map: {gold: 3}}]", from: "lead", wantErr: true},
		"MapNumber":     {reason: "Map keys must be strings.", chain: "[{type: map, map: {'3': x}}]", from: 3.0, wantErr: true},
		"MatchLiteral":  {reason: "The first match wins.", chain: "[{type: match, match: {patterns: [{type: literal, literal: a, result: 1}, {type: regexp, regexp: '^a', result: 2}], fallbackValue: 9}}]", from: "ab", want: 2.0},
		"MatchFallback": {reason: "Without a match, the fallback value is used.", chain: "[{type: match, match: {patterns: [{type: literal, literal: a, result: 1}], fallbackValue: 9}}]", from: "b", want: 9.0},
		"MatchInput":    {reason: "The fallback can be the input.", chain: "[{type: match, match: {patterns: [{type: literal, literal: a, result: 1}], fallbackTo: Input}}]", from: "b", want: "b"},
		"MatchNull":     {reason: "The default fallback is null.", chain: "[{type: match, match: {patterns: [{type: literal, literal: a, result: 1}]}}]", from: "b", want: nil},
		"MatchUntyped":  {reason: "A pattern without a type is rejected, as upstream.", chain: "[{type: match, match: {patterns: [{literal: a, result: 1}]}}]", from: "a", wantErr: true},
		"ToInt":         {reason: "Parses an integer.", chain: "[{type: convert, convert: {toType: int64}}]", from: "12", want: int64(12)},
		"NotInt":        {reason: "A fraction is not an integer.", chain: "[{type: convert, convert: {toType: int64}}]", from: "1.5", wantErr: true},
		"ToBool":        {reason: "Parses a boolean.", chain: "[{type: convert, convert: {toType: bool}}]", from: "true", want: true},
		"FromBool":      {reason: "Formats a boolean.", chain: "[{type: convert, convert: {toType: string}}]", from: true, want: "true"},
		"FromNumber":    {reason: "An integral float is formatted as an integer.", chain: "[{type: convert, convert: {toType: string}}]", from: 171750000.0, want: "171750000"},
		"FromList":      {reason: "A list is not converted.", chain: "[{type: convert, convert: {toType: string}}]", from: []any{}, wantErr: true},
		"Chain":         {reason: "Transforms apply in order.", chain: "[{type: convert, convert: {toType: string}}, {type: string, string: {type: Format, fmt: '%s micros'}}]", from: 5.0, want: "5 micros"},
		"Unknown":       {reason: "Unsupported transforms are rejected.", chain: "[{type: string, string: {type: Join}}]", from: "a", wantErr: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var chain []Transform
			if err := yaml.Unmarshal([]byte(tc.chain), &chain); err != nil {
				t.Fatal(err)
			}
			got, err := tc.from, error(nil)
			for _, tr := range chain {
				if got, err = tr.resolve(got); err != nil {
					got = nil
					break
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.wantErr, err != nil); diff != "" {
				t.Errorf("%s\nrefused (%v): -want, +got:\n%s", tc.reason, err, diff)
			}
		})
	}
}

func TestReadiness(t *testing.T) {
	const isReady = "{kind: Thing, metadata: {name: a}, spec: {num: 3, lit: true, word: yes-it-is}, status: {conditions: [{type: Synced, status: 'False'}, {type: Ready, status: 'True'}]}}"
	const notReady = "{kind: Thing, metadata: {name: a}, spec: {num: 3}, status: {conditions: [{type: Synced, status: 'True'}, {type: Ready, status: 'False'}]}}"
	cases := map[string]struct {
		reason   string
		checks   string
		observed string
		want     bool
		warnings int
	}{
		"Default":          {reason: "Ready=True passes.", checks: "[]", observed: isReady, want: true},
		"DefaultFalse":     {reason: "Ready=False fails.", checks: "[]", observed: notReady},
		"DefaultMissing":   {reason: "A missing Ready condition fails.", checks: "[]", observed: "{kind: Thing, metadata: {name: a}}"},
		"None":             {reason: "Existing is enough.", checks: "[{type: None}]", observed: notReady, want: true},
		"Condition":        {reason: "MatchCondition overrides Ready.", checks: "[{type: MatchCondition, matchCondition: {type: Synced, status: 'True'}}]", observed: notReady, want: true},
		"ConditionFalse":   {reason: "MatchCondition overrides Ready.", checks: "[{type: MatchCondition, matchCondition: {type: Synced, status: 'True'}}]", observed: isReady},
		"NonEmpty":         {reason: "An existing field passes.", checks: "[{type: NonEmpty, fieldPath: spec.word}]", observed: isReady, want: true},
		"FieldMissing":     {reason: "A missing field fails.", checks: "[{type: NonEmpty, fieldPath: spec.word}]", observed: notReady},
		"String":           {reason: "The string matches.", checks: "[{type: MatchString, fieldPath: spec.word, matchString: yes-it-is}]", observed: isReady, want: true},
		"Integer":          {reason: "An integer encoded as a float matches.", checks: "[{type: MatchInteger, fieldPath: spec.num, matchInteger: 3}]", observed: isReady, want: true},
		"True":             {reason: "MatchTrue accepts true.", checks: "[{type: MatchTrue, fieldPath: spec.lit}]", observed: isReady, want: true},
		"False":            {reason: "MatchFalse rejects true.", checks: "[{type: MatchFalse, fieldPath: spec.lit}]", observed: isReady},
		"All":              {reason: "All have to pass.", checks: "[{type: MatchTrue, fieldPath: spec.lit}, {type: MatchInteger, fieldPath: spec.num, matchInteger: 4}]", observed: isReady},
		"TypeMismatch":     {reason: "A type mismatch fails with a warning.", checks: "[{type: MatchString, fieldPath: spec.num, matchString: '3'}]", observed: isReady, warnings: 1},
		"OverridesDefault": {reason: "Checks replace the default.", checks: "[{type: MatchInteger, fieldPath: spec.num, matchInteger: 3}]", observed: notReady, want: true},
		"NotObserved":      {reason: "A missing resource is not ready.", checks: "[{type: None}]"},
		"UnknownType":      {reason: "An unknown check type causes a warning.", checks: "[{type: MatchFloat, fieldPath: spec.num}]", observed: isReady, warnings: 1},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			req := &fnv1.RunFunctionRequest{
				Input:    input(t, "resources: [{name: thing, base: {kind: Thing}, readinessChecks: "+tc.checks+"}]"),
				Observed: &fnv1.State{Composite: &fnv1.Resource{Resource: object(t, tenant)}},
			}
			if tc.observed != "" {
				req.Observed.Resources = map[string]*fnv1.Resource{"thing": {Resource: object(t, tc.observed)}}
			}
			got := run(t, req)
			if diff := cmp.Diff(tc.want, len(got.Ready) == 1); diff != "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.warnings, len(got.Warnings)); diff != "" {
				t.Errorf("%s\nwarnings: -want, +got:\n%s\n%q", tc.reason, diff, got.Warnings)
			}
		})
	}
}

// Auto-ready uses the Ready condition unless an earlier step set readiness.
func TestAutoReady(t *testing.T) {
	ready, notReady := "{kind: Thing, status: {conditions: [{type: Ready, status: 'True'}]}}", "{kind: Thing, status: {conditions: [{type: Ready, status: 'Unknown'}]}}"
	thing := func(text string, r fnv1.Ready) *fnv1.Resource {
		return &fnv1.Resource{Resource: object(t, text), Ready: r}
	}
	got := run(t, &fnv1.RunFunctionRequest{
		Observed: &fnv1.State{
			Composite: &fnv1.Resource{Resource: object(t, tenant)},
			Resources: map[string]*fnv1.Resource{"ready": thing(ready, 0), "not": thing(notReady, 0), "preset": thing(ready, 0), "undesired": thing(ready, 0)},
		},
		Desired: &fnv1.State{Resources: map[string]*fnv1.Resource{
			"ready":  thing("{kind: Thing}", fnv1.Ready_READY_UNSPECIFIED),
			"not":    thing("{kind: Thing}", fnv1.Ready_READY_UNSPECIFIED),
			"preset": thing("{kind: Thing}", fnv1.Ready_READY_FALSE),
			"new":    thing("{kind: Thing}", fnv1.Ready_READY_UNSPECIFIED),
		}},
	})
	if diff := cmp.Diff([]string{"ready"}, got.Ready, sorted); diff != "" {
		t.Errorf("ready resources\n-want, +got:\n%s", diff)
	}
	if diff := cmp.Diff(4, len(got.Composed)); diff != "" {
		t.Errorf("desired resources\n-want, +got:\n%s", diff)
	}
}

// The filter step removes resources whose expression is false.
func TestFilter(t *testing.T) {
	const xr = "{apiVersion: example.org/v1, kind: Tenant, metadata: {name: acme}, spec: {plan: small, addOns: {backup: true, audit: false}}}"
	cases := map[string]struct {
		reason  string
		filters string
		want    []string
		fatal   string
	}{
		"True":        {reason: "A true expression keeps the resource.", filters: "[{name: backup, expression: observed.composite.resource.spec.addOns.backup == true}]", want: []string{"plan", "backup", "audit"}},
		"False":       {reason: "A false expression removes only the matching resource.", filters: "[{name: audit, expression: observed.composite.resource.spec.addOns.audit == true}]", want: []string{"plan", "backup"}},
		"Text":        {reason: "Text is compared too.", filters: "[{name: plan, expression: 'observed.composite.resource.spec.plan == \"large\"'}]", want: []string{"backup", "audit"}},
		"PartialName": {reason: "The pattern must match the whole name.", filters: "[{name: back, expression: 'false'}]", want: []string{"plan", "backup", "audit"}},
		"Pattern":     {reason: "A name is a regular expression.", filters: "[{name: '(backup|audit)', expression: 'false'}]", want: []string{"plan"}},
		"AnyFalse":    {reason: "One false filter removes the resource.", filters: "[{name: plan, expression: 'true'}, {name: plan, expression: 'false'}]", want: []string{"backup", "audit"}},
		"UnfilteredState": {
			reason: "Filters see resources that earlier filters removed.", want: []string{"plan", "backup"},
			filters: "[{name: audit, expression: 'false'}, {name: plan, expression: '\"audit\" in desired.resources'}]",
		},
		"Missing":      {reason: "A missing field is fatal.", filters: "[{name: audit, expression: observed.composite.resource.spec.addOns.web == true}]", fatal: "no such key: web"},
		"DynamicType":  {reason: "A dyn expression is fatal.", filters: "[{name: audit, expression: observed.composite.resource.spec.addOns.audit}]", fatal: "expression has type dyn, want bool"},
		"Number":       {reason: "An integer expression is fatal.", filters: "[{name: audit, expression: '1'}]", fatal: "expression has type int, want bool"},
		"SyntaxError":  {reason: "A syntax error is fatal.", filters: "[{name: audit, expression: '=='}]", fatal: "Syntax error"},
		"Name":         {reason: "The name must be a valid regular expression.", filters: "[{name: '(', expression: 'true'}]", fatal: "cannot read the name of filter 0"},
		"UnknownField": {reason: "Unknown fields are rejected.", filters: "[{name: audit, expression: 'true', unless: it}]", fatal: `unknown field "unless"`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			thing := func() *fnv1.Resource { return &fnv1.Resource{Resource: object(t, "{kind: Thing}")} }
			got := run(t, &fnv1.RunFunctionRequest{
				Input:    object(t, "{apiVersion: cel.fn.crossplane.io/v1beta1, kind: Filters, filters: "+tc.filters+"}"),
				Observed: &fnv1.State{Composite: &fnv1.Resource{Resource: object(t, xr)}},
				Desired:  &fnv1.State{Resources: map[string]*fnv1.Resource{"plan": thing(), "backup": thing(), "audit": thing()}},
			})
			if (tc.fatal == "") != (got.Fatal == "") || !strings.Contains(got.Fatal, tc.fatal) {
				t.Fatalf("%s\nfatal: got %q, want %q", tc.reason, got.Fatal, tc.fatal)
			}
			if diff := cmp.Diff(tc.want, slices.Sorted(maps.Keys(got.Composed)), sorted); diff != "" && tc.fatal == "" {
				t.Errorf("%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestInvalidInput(t *testing.T) {
	cases := map[string]struct{ reason, rest, want string }{
		"NoResources":  {reason: "At least one resource is required.", want: "resources is required", rest: "resources: []"},
		"Environment":  {reason: "Upstream rejects patch sets in the environment.", want: "patch sets are not allowed", rest: "environment: {patches: [{type: PatchSet, patchSetName: b}]}\nresources: [{name: a, base: {kind: A}}]"},
		"Condition":    {reason: "Upstream does not support conditions.", want: `unknown field "condition"`, rest: "condition: {expression: 'true'}\nresources: [{name: a, base: {kind: A}}]"},
		"NoBase":       {reason: "Unsupported features are rejected.", want: "name and base are required", rest: "resources: [{name: a}]"},
		"MergePolicy":  {reason: "Unsupported features are rejected.", want: `unknown field "toFieldPath"`, rest: "resources: [{name: a, base: {kind: A}, patches: [{fromFieldPath: a, policy: {toFieldPath: MergeObjects}}]}]"},
		"PatchType":    {reason: "Unsupported features are rejected.", want: `cannot apply patches of type "FromEnvironmentFieldPath"`, rest: "resources: [{name: a, base: {kind: A}, patches: [{type: FromEnvironmentFieldPath, fromFieldPath: a}]}]"},
		"NoSet":        {reason: "The patch set must exist.", want: `cannot find patch set "b"`, rest: "resources: [{name: a, base: {kind: A}, patches: [{type: PatchSet, patchSetName: b}]}]"},
		"NoPath":       {reason: "A patch needs a source.", want: "fromFieldPath is required", rest: "resources: [{name: a, base: {kind: A}, patches: [{toFieldPath: a}]}]"},
		"CombineEmpty": {reason: "A combine patch needs variables.", want: "combine with strategy string", rest: "resources: [{name: a, base: {kind: A}, patches: [{type: CombineFromComposite, toFieldPath: a}]}]"},
		"Policy":       {reason: "Unknown policies are rejected.", want: "want Required or Optional", rest: "resources: [{name: a, base: {kind: A}, patches: [{fromFieldPath: a, policy: {fromFieldPath: Sometimes}}]}]"},
		"NestedSet":    {reason: "Patch sets cannot be nested.", want: "patch sets cannot be nested", rest: "patchSets: [{name: b, patches: [{type: PatchSet, patchSetName: b}]}]\nresources: [{name: a, base: {kind: A}}]"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := run(t, &fnv1.RunFunctionRequest{Input: input(t, tc.rest), Observed: &fnv1.State{Composite: &fnv1.Resource{Resource: object(t, tenant)}}})
			if !strings.Contains(got.Fatal, tc.want) || strings.Contains(got.Fatal, "%!") {
				t.Errorf("%s\ngot %q, want %q", tc.reason, got.Fatal, tc.want)
			}
		})
	}
}
