// Package compose is a composition function for tests and for rendering
// offline. It does what function-patch-and-transform and function-cel-filter do
// with a documented subset of their input, so that a Composition that runs here
// runs with those two unchanged.
//
// The input selects the step: Resources (pt.fn.crossplane.io/v1beta1) patches and
// transforms, and Filters (cel.fn.crossplane.io/v1beta1) removes composed resources.
// A step without input detects readiness, which is deprecated: use function-auto-ready.
// Unsupported features (patches between a resource and the environment, conditions,
// connection details, resources without a base, merge policies) are rejected, because
// ignoring them would differ from upstream. The environment starts empty in each step.
//
// Tests cover these upstream behaviors:
//
//   - A patch from a field that is missing is left out. With policy Required it
//     keeps its resource from being created, with a warning; once the resource
//     exists it is left out too, with another warning. A missing field never
//     removes a resource.
//   - Any other error of a patch or transform is fatal: nothing is composed.
//   - A filter removes matching resources if its expression is false. An
//     expression that cannot be evaluated is fatal: nothing is composed, and
//     nothing is deleted. Resources that match no filter are kept.
//   - Patches to the composite read observed state and write desired state.
//     Status fields that are no longer patched are removed.
//   - A resource is ready if all its checks pass, by default if its observed
//     Ready condition is True. Otherwise its readiness is unspecified.
package compose
