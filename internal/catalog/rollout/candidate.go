package rollout

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/lock"
	"github.com/provider-finops/provider-finops/internal/core/catalog/plan"
	"github.com/provider-finops/provider-finops/internal/core/catalog/render"
)

// add makes the Release of a binding a candidate. With several bindings, it is held if
// any of them holds it.
func (c *collector) add(ctx context.Context, binding *v1alpha1.ReleaseBinding) error {
	ref := catalog.Ref{Namespace: binding.Namespace, Name: binding.Spec.ReleaseRef.Name}
	r, err := Find[v1alpha1.Release](ctx, c.reader, ref)
	if r == nil || r.DeletionTimestamp != nil || binding.DeletionTimestamp != nil {
		return err
	}
	granted, err := Granted(ctx, c.reader, "ReleaseBinding", binding.Namespace, catalog.Target, c.target.Namespace)
	if err != nil {
		return err
	}
	// Without its finalizer, a Release could disappear while it is still published.
	protected := c.Live == nil || r.Spec.DryRun || slices.Contains(r.Finalizers, v1alpha1.FinalizerRelease)
	// A withdrawn grant stops changes. It does not uninstall.
	if (!granted || !protected) && !slices.ContainsFunc(c.Input.Published.Releases, func(p plan.Release) bool { return p.Ref == ref }) {
		return nil
	}
	candidate := plan.Candidate{
		Release: ref, Binding: objects.Ref(binding), Priority: r.Spec.Priority, Created: r.CreationTimestamp.Time,
		UniqueName: cmp.Or(r.Spec.UniqueName, r.Status.EffectiveUniqueName), Labels: r.Labels,
		Root: objects.Resolve(r.Spec.ComponentVersionRef, r.Namespace), Namespace: cmp.Or(ptr.Deref(r.Spec.TargetNamespace, ""), r.Namespace),
		AllowDowngrade: r.Annotations[v1alpha1.AnnotationAllowDowngrade], DryRun: r.Spec.DryRun,
	}
	candidate.Hold = c.resolveRoot(ctx, &candidate, binding, r)
	if selector, err := metav1.LabelSelectorAsSelector(r.Spec.AntiAffinity); err != nil {
		candidate.Hold = &plan.Cause{Reason: v1alpha1.ReasonInvalidAntiAffinity, Message: "spec.antiAffinity: " + err.Error()}
	} else if r.Spec.AntiAffinity != nil {
		candidate.Avoids = func(set map[string]string) bool { return selector.Matches(labels.Set(set)) }
	}
	if !granted {
		candidate.Hold = &plan.Cause{Reason: v1alpha1.ReasonNotGranted, Message: NotGranted("ReleaseBinding", binding.Namespace, catalog.Target, c.target.Namespace)}
	}
	if first, ok := c.candidates[ref]; ok {
		candidate.Binding = first.Binding
		candidate.Hold = cmp.Or(first.Hold, candidate.Hold)
	}
	c.candidates[ref] = candidate
	c.Releases[ref] = r
	return nil
}

// NotGranted returns the message for a reference that lacks a ReferenceGrant.
func NotGranted(from catalog.Kind, fromNamespace string, to catalog.Kind, toNamespace string) string {
	return fmt.Sprintf("no ReferenceGrant in namespace %s allows a %s in namespace %s to refer to a %s", toNamespace, from, fromNamespace, to)
}

// resolveRoot completes the candidate from its ComponentVersion, and returns why that
// cannot be deployed now, or nil.
func (c *collector) resolveRoot(ctx context.Context, candidate *plan.Candidate, binding *v1alpha1.ReleaseBinding, r *v1alpha1.Release) *plan.Cause {
	ref := candidate.Root
	granted, err := Granted(ctx, c.reader, catalog.Release, r.Namespace, catalog.ComponentVersion, ref.Namespace)
	if err != nil {
		return c.unreadable(err)
	}
	if !granted {
		return &plan.Cause{Reason: v1alpha1.ReasonNotGranted, Message: NotGranted(catalog.Release, r.Namespace, catalog.ComponentVersion, ref.Namespace)}
	}
	root := c.version(ctx, ref, "")
	if root == nil {
		return &plan.Cause{Reason: plan.NotResolved, Message: fmt.Sprintf("ComponentVersion %s or its Component was not found", ref)}
	}
	candidate.UniqueName = cmp.Or(r.Spec.UniqueName, root.Spec.ComponentRef.Name)
	candidate.Lock = c.Input.Versions[ref].Lock
	if !objects.Committed(root) {
		candidate.Lock = lock.Lock{Digest: root.Status.LockDigest}
		return &plan.Cause{Reason: plan.NotResolved, Message: fmt.Sprintf("the dependencies of ComponentVersion %s are not resolved", ref)}
	}
	if !render.IsNamespace(candidate.Namespace) {
		return &plan.Cause{Reason: plan.NotResolved, Message: "spec.targetNamespace is not a valid namespace name"}
	}
	for _, e := range candidate.Lock.Entries {
		c.version(ctx, e.Ref, e.Component)
	}
	held, why, err := Held(ctx, c.reader, binding, c.target, r, root)
	switch {
	case err != nil:
		return c.unreadable(err)
	case held:
		return &plan.Cause{Reason: v1alpha1.ReasonGated, Message: why}
	default:
		return nil
	}
}

// version adds a ComponentVersion to the input and returns it, or nil if it cannot be
// read. known is the name of its component, if a lock or the published plan has it.
func (c *collector) version(ctx context.Context, ref catalog.Ref, known string) *v1alpha1.ComponentVersion {
	if cv := c.versions[ref]; cv != nil {
		return cv
	}
	cv, err := Find[v1alpha1.ComponentVersion](ctx, c.reader, ref)
	var keys objects.Keys
	if cv != nil {
		keys, err = c.keys(ctx, cv)
	}
	c.Incomplete = cmp.Or(c.Incomplete, err)
	if keys == nil {
		return nil
	}
	// Node names derive from the component's name. Falling back to the object name while
	// the Component is absent would rename the node, and Flux would reinstall it.
	own := catalog.Ref{Namespace: cv.Namespace, Name: cv.Spec.ComponentRef.Name}
	keys[own] = cmp.Or(keys[own], known)
	if keys[own] == "" && objects.Discovered(cv) {
		return nil
	}
	c.versions[ref] = cv
	c.Input.Versions[ref] = new(keys.Version(cv))
	return cv
}

// keys reads only the Components that cv refers to.
func (c *collector) keys(ctx context.Context, cv *v1alpha1.ComponentVersion) (objects.Keys, error) {
	names := []string{cv.Spec.ComponentRef.Name}
	for _, d := range cv.Spec.Dependencies {
		if d.ComponentName == "" {
			names = append(names, d.ComponentRef.Name)
		}
	}
	var components []v1alpha1.Component
	for _, name := range names {
		component, err := Find[v1alpha1.Component](ctx, c.reader, catalog.Ref{Namespace: cv.Namespace, Name: name})
		if err != nil {
			return nil, err
		}
		if component != nil {
			components = append(components, *component)
		}
	}
	return objects.NewKeys(components), nil
}
