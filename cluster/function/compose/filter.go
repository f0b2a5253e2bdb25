package compose

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/google/cel-go/cel"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/types/known/structpb"
)

// filterAPIVersion is the apiVersion of the filter input.
const filterAPIVersion = "cel.fn.crossplane.io/v1beta1"

// Filters is the input of the filter step.
type Filters struct {
	APIVersion string   `json:"apiVersion"`
	Kind       string   `json:"kind"`
	Filters    []Filter `json:"filters"`
}

// A Filter keeps matching resources only if its expression is true.
type Filter struct {
	Name       string `json:"name"` // Regular expression that must match the whole name.
	Expression string `json:"expression"`
}

// filter removes the resources whose filter is false. An evaluation failure is an
// error, so that a missing field cannot delete a resource.
func filter(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) error {
	in, err := decodeFilters(req.GetInput())
	if err != nil {
		return err
	}
	env, err := cel.NewEnv(
		cel.Types(&fnv1.State{}, &structpb.Struct{}),
		cel.Variable("observed", cel.ObjectType("apiextensions.fn.proto.v1.State")),
		cel.Variable("desired", cel.ObjectType("apiextensions.fn.proto.v1.State")),
		cel.Variable("context", cel.ObjectType("google.protobuf.Struct")),
	)
	if err != nil {
		return fmt.Errorf("cannot create the CEL environment: %w", err)
	}
	var excluded []*regexp.Regexp
	for i, f := range in.Filters { // Every filter sees the unfiltered request.
		pattern, err := regexp.Compile("^" + f.Name + "$")
		if err != nil {
			return fmt.Errorf("cannot read the name of filter %d: %w", i, err)
		}
		keep, err := evaluate(env, f.Expression, req)
		if err != nil {
			return fmt.Errorf("cannot evaluate expression %q of filter %d: %w", f.Expression, i, err)
		}
		if !keep {
			excluded = append(excluded, pattern)
		}
	}
	maps.DeleteFunc(rsp.GetDesired().GetResources(), func(name string, _ *fnv1.Resource) bool {
		return slices.ContainsFunc(excluded, func(pattern *regexp.Regexp) bool { return pattern.MatchString(name) })
	})
	return nil
}

// evaluate runs a CEL expression, which must type-check as bool. A bare field has
// type dyn and is rejected.
func evaluate(env *cel.Env, expression string, req *fnv1.RunFunctionRequest) (bool, error) {
	checked, issues := env.Compile(expression)
	if issues.Err() != nil {
		return false, issues.Err()
	}
	if !checked.OutputType().IsExactType(cel.BoolType) {
		return false, fmt.Errorf("expression has type %s, want bool", checked.OutputType())
	}
	program, err := env.Program(checked)
	if err != nil {
		return false, err
	}
	result, _, err := program.Eval(map[string]any{"observed": req.GetObserved(), "desired": req.GetDesired(), "context": req.GetContext()})
	if err != nil {
		return false, err
	}
	keep, ok := result.Value().(bool)
	if !ok {
		return false, fmt.Errorf("expression returned %T, want bool", result.Value())
	}
	return keep, nil
}

// decodeFilters decodes the step input and rejects unknown fields.
func decodeFilters(input *structpb.Struct) (*Filters, error) {
	text, err := protojson.Marshal(input)
	if err != nil {
		return nil, fmt.Errorf("cannot read the input: %w", err)
	}
	in := &Filters{}
	strict := json.NewDecoder(bytes.NewReader(text))
	strict.DisallowUnknownFields()
	if err := strict.Decode(in); err != nil {
		return nil, fmt.Errorf("cannot decode invalid or unsupported filters: %w", err)
	}
	return in, nil
}
