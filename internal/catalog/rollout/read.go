package rollout

import (
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/solar/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/catalog/objects"
	"github.com/provider-finops/provider-finops/internal/core/catalog"
	"github.com/provider-finops/provider-finops/internal/core/catalog/grant"
)

type objectPointer[T any] interface {
	*T
	client.Object
}

// Find returns an object, or nil if it does not exist. The result may share memory with
// the reader's cache and must not be modified.
func Find[T any, P objectPointer[T]](ctx context.Context, reader client.Reader, ref catalog.Ref) (P, error) {
	obj := P(new(T))
	if err := reader.Get(ctx, objects.Key(ref), obj, client.UnsafeDisableDeepCopy); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return obj, nil
}

// ListBy lists objects by a field index. They must not be modified.
func ListBy(ctx context.Context, reader client.Reader, list client.ObjectList, index, value string) error {
	return reader.List(ctx, list, client.MatchingFields{index: value}, client.UnsafeDisableDeepCopy)
}

// Granted is short for [objects.Granted].
func Granted(ctx context.Context, reader client.Reader, from catalog.Kind, fromNamespace string, to catalog.Kind, toNamespace string) (bool, error) {
	return objects.Granted(ctx, reader, grant.Reference{FromKind: from, FromNamespace: fromNamespace, ToKind: to, ToNamespace: toNamespace})
}

// ParseRef parses namespace/name.
func ParseRef(text string) catalog.Ref {
	namespace, name, _ := strings.Cut(text, "/")
	return catalog.Ref{Namespace: namespace, Name: name}
}

// SelectTargets returns the matching Targets to which objects of a kind in a namespace may
// refer, except those that are being deleted. They must not be modified.
func SelectTargets(ctx context.Context, reader client.Reader, kind catalog.Kind, namespace string, selector labels.Selector) ([]*v1alpha1.Target, error) {
	var list v1alpha1.TargetList
	if err := reader.List(ctx, &list, client.MatchingLabelsSelector{Selector: selector}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list Targets: %w", err)
	}
	var targets []*v1alpha1.Target
	granted := map[string]bool{}
	for i := range list.Items {
		target := &list.Items[i]
		if _, known := granted[target.Namespace]; !known {
			var err error
			if granted[target.Namespace], err = Granted(ctx, reader, kind, namespace, catalog.Target, target.Namespace); err != nil {
				return nil, err
			}
		}
		if granted[target.Namespace] && target.DeletionTimestamp == nil {
			targets = append(targets, target)
		}
	}
	return targets, nil
}

// Matches reports whether a selector is valid and matches target.
func Matches(selector *metav1.LabelSelector, target *v1alpha1.Target) bool {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	return err == nil && parsed.Matches(labels.Set(target.Labels))
}

// Planned returns the outcome of planning a Release for target, or nil.
func Planned(target *v1alpha1.Target, release catalog.Ref) *v1alpha1.TargetRelease {
	for i := range target.Status.Releases {
		if r := &target.Status.Releases[i]; objects.Resolve(r.Ref, target.Namespace) == release {
			return r
		}
	}
	return nil
}

// Published returns the entry of a Release in the index of target, or nil. current is
// true if the entry has the version root with its present lock.
func Published(target *v1alpha1.Target, release catalog.Ref, root *v1alpha1.ComponentVersion) (entry *v1alpha1.PublishedRelease, current bool) {
	if target.Status.Index == nil {
		return nil, false
	}
	for i := range target.Status.Index.Releases {
		if r := &target.Status.Index.Releases[i]; objects.Resolve(r.Ref, target.Namespace) == release {
			return r, objects.Resolve(r.ComponentVersionRef, target.Namespace) == objects.Ref(root) && r.LockDigest == root.Status.LockDigest
		}
	}
	return nil, false
}
