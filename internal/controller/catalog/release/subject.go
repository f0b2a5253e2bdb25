package release

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/catalog/rollout"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/gate"
)

// A subject is a Release with what all its Targets share. Its objects belong to the cache.
type subject struct {
	release *v1alpha1.Release
	// root is the requested version. It is nil if that is missing or not granted.
	root      *v1alpha1.ComponentVersion
	component string
	resolved  metav1.Condition
	// blocked is set if the root cannot be deployed to any Target.
	blocked *gate.Verdict

	// targets maps each bound Target to the Profiles that bind it.
	targets  map[catalog.Ref][]*v1alpha1.Profile
	profiles []v1alpha1.Profile
	// binding names a Profile that may not have created all its ReleaseBindings yet.
	binding string
}

func (r *Reconciler) load(ctx context.Context, release *v1alpha1.Release) (*subject, error) {
	s := &subject{release: release}
	return s, errors.Join(s.loadRoot(ctx, r.client), s.loadTargets(ctx, r.client))
}

// fingerprint changes whenever the subject invalidates the outcomes of all Targets.
func (s *subject) fingerprint() string {
	parts := []any{s.release.UID, s.release.Generation, s.release.Annotations[v1alpha1.AnnotationAllowDowngrade], s.release.Annotations[v1alpha1.AnnotationRenderAgain], s.component, s.blocked == nil}
	if s.root != nil {
		parts = append(parts, s.root.Generation, s.root.Status.LockDigest)
	}
	for i := range s.profiles {
		parts = append(parts, s.profiles[i].UID, s.profiles[i].Generation)
	}
	return fmt.Sprintln(parts...)
}

func (s *subject) loadRoot(ctx context.Context, reader client.Reader) error {
	ref := objects.Resolve(s.release.Spec.ComponentVersionRef, s.release.Namespace)
	unusable := func(reason string, blocked gate.Reason, message string) {
		s.resolved = v1alpha1.False(v1alpha1.TypeComponentVersionResolved, reason, message)
		s.blocked = &gate.Verdict{Reason: blocked, Message: message}
	}
	// The grant comes first, so that the status does not reveal whether the object exists.
	granted, err := rollout.Granted(ctx, reader, catalog.Release, s.release.Namespace, catalog.ComponentVersion, ref.Namespace)
	if !granted {
		unusable(v1alpha1.ReasonNotGranted, gate.NotGranted, notGranted("Release", s.release.Namespace, "ComponentVersion", ref.Namespace))
		return err
	}
	if s.root, err = rollout.Find[v1alpha1.ComponentVersion](ctx, reader, ref); s.root == nil {
		unusable(v1alpha1.ReasonNotFound, gate.MissingDependency, fmt.Sprintf("spec.componentVersionRef: ComponentVersion %s does not exist", ref))
		return err
	}
	s.component = s.root.Spec.ComponentRef.Name
	component, err := rollout.Find[v1alpha1.Component](ctx, reader, catalog.Ref{Namespace: ref.Namespace, Name: s.component})
	if component != nil {
		s.component = cmp.Or(component.Spec.ComponentName, s.component)
	}
	if s.root.DeletionTimestamp != nil {
		unusable(v1alpha1.ReasonDeleting, gate.MissingDependency, fmt.Sprintf("spec.componentVersionRef: ComponentVersion %s is being deleted", ref))
		return err
	}
	s.resolved = v1alpha1.True(v1alpha1.TypeComponentVersionResolved, v1alpha1.ReasonResolved, "")
	if cause := unresolved(s.root); cause.Reason != "" {
		s.blocked = new(gate.Unresolved(cause, s.unlocked(cause)))
	}
	return err
}

func notGranted(fromKind, fromNamespace, toKind, toNamespace string) string {
	return fmt.Sprintf("namespace %s needs a ReferenceGrant from %s in namespace %s to %s", toNamespace, fromKind, fromNamespace, toKind)
}

// unresolved returns why the lock of cv cannot be deployed, or zero.
func unresolved(cv *v1alpha1.ComponentVersion) gate.Finding {
	pending := gate.Finding{Reason: v1alpha1.ReasonPending, Message: "the dependencies are being resolved"}
	for _, kind := range []string{v1alpha1.TypeDependenciesResolved, v1alpha1.TypeClosureResolved} {
		switch c := meta.FindStatusCondition(cv.Status.Conditions, kind); {
		case c == nil || c.ObservedGeneration != cv.Generation:
			return pending
		case c.Status != metav1.ConditionTrue:
			return gate.Finding{Reason: gate.Reason(c.Reason), Message: c.Message}
		}
	}
	if !objects.Committed(cv) {
		return pending
	}
	return gate.Finding{}
}

// unlocked lists the direct dependencies without a locked version, or else the root. The
// cause describes the first of them.
func (s *subject) unlocked(cause gate.Finding) []gate.Blocker {
	var blocking []gate.Blocker
	for _, d := range s.root.Spec.Dependencies {
		if d.ComponentVersionRef == nil {
			blocking = append(blocking, gate.Blocker{
				Finding:   gate.Finding{Reason: gate.NotResolved, Message: "no version is locked for " + d.Version},
				Component: cmp.Or(d.ComponentName, d.ComponentRef.Name), RequiredBy: s.component,
			})
		}
	}
	if len(blocking) == 0 {
		return []gate.Blocker{s.blocker(cause)}
	}
	blocking[0].Finding = cause
	return blocking
}

func (s *subject) blocker(f gate.Finding) gate.Blocker {
	return gate.Blocker{Finding: f, Component: s.component, Version: s.root.Spec.Tag}
}

func (s *subject) loadTargets(ctx context.Context, reader client.Reader) error {
	var profiles v1alpha1.ProfileList
	var bindings v1alpha1.ReleaseBindingList
	for _, list := range []client.ObjectList{&profiles, &bindings} {
		if err := rollout.ListBy(ctx, reader, list, objects.IndexRelease, objects.Ref(s.release).String()); err != nil {
			return err
		}
	}
	s.profiles = profiles.Items
	slices.SortFunc(s.profiles, func(a, b v1alpha1.Profile) int { return cmp.Compare(a.Name, b.Name) })
	s.targets = make(map[catalog.Ref][]*v1alpha1.Profile, len(bindings.Items))
	owned := map[string][]catalog.Ref{}
	for i := range bindings.Items {
		if b := &bindings.Items[i]; b.DeletionTimestamp == nil {
			target := objects.Resolve(b.Spec.TargetRef, b.Namespace)
			owner := rollout.ProfileName(b)
			s.targets[target] = nil
			owned[owner] = append(owned[owner], target)
		}
	}
	for i := range s.profiles {
		p := &s.profiles[i]
		for _, target := range owned[p.Name] {
			s.targets[target] = append(s.targets[target], p)
		}
		if p.DeletionTimestamp == nil && (p.Status.ObservedGeneration != p.Generation || len(owned[p.Name]) < int(p.Status.MatchedTargets)) {
			s.binding = p.Name
		}
	}
	return nil
}

// wasPublished reports whether the stored status shows the current spec as published for
// a Target. Targets that are omitted from a full list count as published.
func (s *subject) wasPublished(target string) bool {
	status := &s.release.Status
	if status.ObservedGeneration != s.release.Generation {
		return false
	}
	if previous := s.previous(target); previous != nil {
		return previous.IndexDigest != ""
	}
	return int(status.TargetCount) > len(status.Targets)
}

func (s *subject) previous(target string) *v1alpha1.ReleaseTargetStatus {
	for i := range s.release.Status.Targets {
		if t := &s.release.Status.Targets[i]; t.Target == target {
			return t
		}
	}
	return nil
}
