package compose

import (
	"context"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/fieldpath"
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/crossplane/function-sdk-go/request"
	"github.com/crossplane/function-sdk-go/resource"
	"github.com/crossplane/function-sdk-go/resource/composed"
	"github.com/crossplane/function-sdk-go/response"
	k8sjson "k8s.io/apimachinery/pkg/util/json"
)

// Function implements the patch and filter pipeline steps.
type Function struct {
	fnv1.UnimplementedFunctionRunnerServiceServer
}

// RunFunction runs one pipeline step. Failures are reported as fatal results; the
// error is reserved for transport problems.
func (Function) RunFunction(_ context.Context, req *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	rsp := response.To(req, response.DefaultTTL)
	step := patchAndTransform
	switch input := req.GetInput().GetFields(); {
	case len(input) == 0:
		step = autoReady
	case input["apiVersion"].GetStringValue() == filterAPIVersion && input["kind"].GetStringValue() == "Filters":
		step = filter
	}
	if err := step(req, rsp); err != nil {
		response.Fatal(rsp, err)
	}
	return rsp, nil
}

// A step holds the state of one patch-and-transform call.
type step struct {
	rsp      *fnv1.RunFunctionResponse
	xr       content // Observed composite resource.
	desired  content // Desired composite resource.
	observed map[resource.Name]resource.ObservedComposed
}

func patchAndTransform(req *fnv1.RunFunctionRequest, rsp *fnv1.RunFunctionResponse) error {
	in, err := decode(req.GetInput())
	if err != nil {
		return err
	}
	oxr, err := request.GetObservedCompositeResource(req)
	if err != nil {
		return fmt.Errorf("cannot read the observed composite resource: %w", err)
	}
	dxr, err := request.GetDesiredCompositeResource(req)
	if err != nil {
		return fmt.Errorf("cannot read the desired composite resource: %w", err)
	}
	dxr.Resource.SetAPIVersion(oxr.Resource.GetAPIVersion())
	dxr.Resource.SetKind(oxr.Resource.GetKind())
	s := step{rsp: rsp, xr: oxr.Resource.Object, desired: dxr.Resource.Object}
	if s.observed, err = request.GetObservedComposedResources(req); err != nil {
		return fmt.Errorf("cannot read the observed composed resources: %w", err)
	}
	desired, err := request.GetDesiredComposedResources(req)
	if err != nil {
		return fmt.Errorf("cannot read the desired composed resources: %w", err)
	}
	if err := s.patchEnvironment(in.Environment.Patches); err != nil {
		return err
	}
	for _, t := range in.Resources {
		rendered, err := s.render(t)
		if err != nil {
			return err
		}
		if rendered != nil {
			desired[resource.Name(t.Name)] = rendered
		}
	}
	if err := response.SetDesiredCompositeResource(rsp, dxr); err != nil {
		return fmt.Errorf("cannot set the desired composite resource: %w", err)
	}
	return response.SetDesiredComposedResources(rsp, desired)
}

// patchEnvironment applies the patches in order, starting with an empty environment.
func (s step) patchEnvironment(patches []Patch) error {
	environment := content{}
	for i, p := range patches {
		var err error
		if p.readsComposite() {
			err = apply(p, s.xr, environment)
		} else {
			err = apply(p, environment, s.desired)
		}
		if fieldpath.IsNotFound(err) && !p.required() {
			continue
		}
		if err != nil {
			return fmt.Errorf("cannot apply the %q environment patch at index %d: %w", p.kind(), i, err)
		}
	}
	return nil
}

// render returns a composed resource, or nil if a required field is missing.
func (s step) render(t Template) (*resource.DesiredComposed, error) {
	rendered := &resource.DesiredComposed{Resource: composed.New()}
	if err := k8sjson.Unmarshal(t.Base, &rendered.Resource.Object); err != nil {
		return nil, fmt.Errorf("cannot parse base template of composed resource %q: %w", t.Name, err)
	}
	observed, exists := s.observed[resource.Name(t.Name)]
	if exists {
		rendered.Resource.SetNamespace(observed.Resource.GetNamespace())
		rendered.Resource.SetName(observed.Resource.GetName())
		isReady, err := ready(observed.Resource, t.ReadinessChecks)
		if err != nil {
			response.Warning(s.rsp, fmt.Errorf("cannot check readiness of composed resource %q: %w", t.Name, err))
		}
		if isReady {
			rendered.Ready = resource.ReadyTrue
		}
	}
	for i, p := range t.Patches {
		err := s.patch(p, observed, rendered)
		switch {
		case err == nil:
		case !fieldpath.IsNotFound(err):
			return nil, fmt.Errorf("cannot render composed resource %q %q patch at index %d: %w", t.Name, p.kind(), i, err)
		case p.required() && p.readsComposite() && !exists:
			response.Warning(s.rsp, fmt.Errorf("not adding new composed resource %q to desired state because %q patch at index %d has 'policy.fromFieldPath: Required': %w", t.Name, p.kind(), i, err))
			return nil, nil //nolint:nilnil // Skipping the resource is not an error.
		case p.required():
			response.Warning(s.rsp, fmt.Errorf("cannot render composed resource %q %q patch at index %d: ignoring 'policy.fromFieldPath: Required' because 'to' resource already exists: %w", t.Name, p.kind(), i, err))
		}
	}
	return rendered, nil
}

// patch applies one patch. Patches to the composite are skipped until the composed
// resource exists.
func (s step) patch(p Patch, observed resource.ObservedComposed, rendered *resource.DesiredComposed) error {
	switch {
	case p.readsComposite():
		return apply(p, s.xr, rendered.Resource.Object)
	case observed.Resource != nil:
		return apply(p, observed.Resource.Object, s.desired)
	}
	return nil
}
