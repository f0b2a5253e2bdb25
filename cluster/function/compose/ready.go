package compose

import (
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/fieldpath"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/crossplane/function-sdk-go/resource/composed"
)

// A ReadinessCheck is a condition for a composed resource to be ready.
type ReadinessCheck struct {
	Type           string  `json:"type"`
	FieldPath      string  `json:"fieldPath"`
	MatchString    *string `json:"matchString"`
	MatchInteger   *int64  `json:"matchInteger"`
	MatchCondition *struct {
		Type   string `json:"type"`
		Status string `json:"status"`
	} `json:"matchCondition"`
}

// ready reports whether all checks pass. Without checks it uses the Ready
// condition.
func ready(observed *composed.Unstructured, checks []ReadinessCheck) (bool, error) {
	if len(checks) == 0 {
		return conditionIs(observed, string(xpv2.TypeReady), "True"), nil
	}
	for i, c := range checks {
		passes, err := c.evaluate(observed)
		if err != nil {
			return false, fmt.Errorf("readiness check at index %d: %w", i, err)
		}
		if !passes {
			return false, nil
		}
	}
	return true, nil
}

func conditionIs(o *composed.Unstructured, t, status string) bool {
	return string(o.GetCondition(xpv2.ConditionType(t)).Status) == status
}

// evaluate reports whether the check passes. A missing field fails it.
func (c ReadinessCheck) evaluate(o *composed.Unstructured) (bool, error) {
	if c.Type == "None" {
		return true, nil
	}
	if c.Type == "MatchCondition" && c.MatchCondition != nil {
		return conditionIs(o, c.MatchCondition.Type, c.MatchCondition.Status), nil
	}
	if c.FieldPath == "" {
		return false, fmt.Errorf("cannot apply a check of type %q: unsupported configuration", c.Type)
	}
	value, err := fieldpath.Pave(o.Object).GetValue(c.FieldPath)
	if fieldpath.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if value, err = normalize(value); err != nil {
		return false, err
	}
	switch {
	case c.Type == "NonEmpty":
		return true, nil
	case c.Type == "MatchString" && c.MatchString != nil:
		return equalTyped(value, c.FieldPath, *c.MatchString)
	case c.Type == "MatchInteger" && c.MatchInteger != nil:
		return equalTyped(value, c.FieldPath, *c.MatchInteger)
	case c.Type == "MatchTrue":
		return equalTyped(value, c.FieldPath, true)
	case c.Type == "MatchFalse":
		return equalTyped(value, c.FieldPath, false)
	}
	return false, fmt.Errorf("cannot apply a check of type %q: unsupported configuration", c.Type)
}

// equalTyped compares value with want and returns an error if their types differ.
func equalTyped[T comparable](value any, path string, want T) (bool, error) {
	got, ok := value.(T)
	if !ok {
		return false, fmt.Errorf("%s is not a %T", path, want)
	}
	return got == want, nil
}
