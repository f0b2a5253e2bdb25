package collection

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestAggregation checks the validation and canonical form of the list of
// dimensions by which OpenCost groups usage.
func TestAggregation(t *testing.T) {
	type want struct{ list, err string }

	cases := map[string]struct {
		reason string
		list   string
		want   want
	}{
		"Default":     {reason: "The default is canonical.", list: DefaultAggregation, want: want{list: DefaultAggregation}},
		"OtherOrder":  {reason: "Order does not affect the result.", list: "pod, namespace,Container", want: want{list: DefaultAggregation}},
		"Spelling":    {reason: "Dimensions are case-insensitive.", list: "NAMESPACE,controllerkind,controller", want: want{list: "namespace,controllerKind,controller"}},
		"Cluster":     {reason: "The cluster sorts first.", list: "namespace,pod,container,cluster", want: want{list: "cluster,namespace,pod,container"}},
		"Label":       {reason: "Labels come last, in the order of their names.", list: "label:team,Label:app,namespace", want: want{list: "namespace,label:app,label:team"}},
		"Unknown":     {reason: "OpenCost would silently drop an unknown dimension.", list: "namespace,bogus", want: want{err: `cannot aggregate by "bogus": unknown OpenCost dimension`}},
		"BareLabel":   {reason: "A label needs a name.", list: "namespace,label", want: want{err: `cannot aggregate by "label": unknown OpenCost dimension`}},
		"Empty":       {reason: "An empty list would merge all allocations.", list: "", want: want{err: `cannot aggregate by "": unknown OpenCost dimension`}},
		"Duplicate":   {reason: "A duplicate would appear twice in every key.", list: "namespace,pod,POD", want: want{err: `cannot aggregate by "pod" twice`}},
		"NoNamespace": {reason: "Usage is selected by namespace.", list: "pod,container", want: want{err: `cannot aggregate by "pod,container": the list must include namespace`}},
	}

	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			list, err := Aggregation(tc.list)
			got := want{list: list}
			if err != nil {
				got.err = err.Error()
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(want{})); diff != "" {
				t.Errorf("%s\nAggregation(%q): -want, +got:\n%s", tc.reason, tc.list, diff)
			}
		})
	}
}
