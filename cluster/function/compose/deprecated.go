package compose

import (
	"fmt"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/crossplane/function-sdk-go/request"
	"github.com/crossplane/function-sdk-go/resource"
	"github.com/crossplane/function-sdk-go/response"
)

// autoReady answers a step without input as function-auto-ready would. The harness runs
// the real one; this remains for programs that import Function, and cannot forward to
// upstream, which is a main package.
func autoReady(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) error {
	observed, err := request.GetObservedComposedResources(req)
	if err != nil {
		return fmt.Errorf("cannot read the observed composed resources: %w", err)
	}
	desired, err := request.GetDesiredComposedResources(req)
	if err != nil {
		return fmt.Errorf("cannot read the desired composed resources: %w", err)
	}
	for name, d := range desired {
		if o, ok := observed[name]; ok && d.Ready == resource.ReadyUnspecified && conditionIs(o.Resource, "Ready", "True") {
			d.Ready = resource.ReadyTrue
		}
	}
	return response.SetDesiredComposedResources(rsp, desired)
}
