// Package index defines the field indexes of the controllers' cache. They avoid
// list requests and work on API servers without CRD selectable fields.
package index

import (
	"context"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

const (
	// SubscriptionsByRoot indexes Subscriptions by family: a tree of Subscriptions
	// linked by spec.parent, identified by the UID of its root.
	SubscriptionsByRoot = "status.compatibilityRoot"

	// SubscriptionsByBinding indexes Subscriptions by family and Offering; see
	// [Binding].
	SubscriptionsByBinding = "binding"

	// ActiveSubscriptionsByBinding uses the same key for active Subscriptions only.
	ActiveSubscriptionsByBinding = "provision"

	// SubscriptionsByOffering indexes Subscriptions by their Offering's
	// namespace/name.
	SubscriptionsByOffering = "spec.offeringRef"

	// SubscriptionsByOfferingName is a field selector of the API server. The cache has no
	// such index.
	SubscriptionsByOfferingName = "spec.offeringRef.name"

	// SubscriptionsByParent indexes Subscriptions by their parent's namespace/name.
	SubscriptionsByParent = "spec.parent"

	// SubscriptionsBySourceNamespace indexes the Subscriptions that have not ended by the
	// namespaces that their usage sources name.
	SubscriptionsBySourceNamespace = "spec.usageSources.namespace"

	// DatedSubscriptionsByRoot indexes the Subscriptions with a start or end date by family,
	// and all of them by [AnyRoot].
	DatedSubscriptionsByRoot = "dated"

	// AnyRoot is a key of DatedSubscriptionsByRoot.
	AnyRoot = "*"

	// UnrootedSubscriptionsByOffering indexes the Subscriptions that have not ended and have
	// no root yet by their Offering's namespace/name.
	UnrootedSubscriptionsByOffering = "unrooted"

	// OfferingsByRequired indexes Offerings by the namespace/name of each Offering
	// they require.
	OfferingsByRequired = "spec.compatibility.requiredOfferings"
)

// Binding returns the index key for a root UID and an Offering's namespace/name.
func Binding(root, offering string) string { return root + "/" + offering }

func binding(s *v1alpha1.Subscription) []string {
	if s.Status.CompatibilityRoot == "" {
		return nil
	}
	return []string{Binding(s.Status.CompatibilityRoot, s.Spec.OfferingRef.String())}
}

func datedRoots(s *v1alpha1.Subscription) []string {
	if s.Spec.StartsAt == nil && s.Spec.EndsAt == nil {
		return nil
	}
	return []string{s.Status.CompatibilityRoot, AnyRoot}
}

func unrooted(s *v1alpha1.Subscription) []string {
	if s.Status.CompatibilityRoot != "" || s.Status.DeactivatedAt != nil {
		return nil
	}
	return []string{s.Spec.OfferingRef.String()}
}

func sourceNamespaces(s *v1alpha1.Subscription) []string {
	if s.Status.DeactivatedAt != nil || s.DeletionTimestamp != nil {
		return nil
	}
	namespaces := make([]string, len(s.Spec.UsageSources))
	for i, u := range s.Spec.UsageSources {
		namespaces[i] = u.Namespace
	}
	slices.Sort(namespaces)
	return slices.Compact(namespaces)
}

// AddSubscriptions indexes Subscriptions.
func AddSubscriptions(ctx context.Context, indexer client.FieldIndexer) error {
	for field, extract := range map[string]func(*v1alpha1.Subscription) []string{
		SubscriptionsByRoot: func(s *v1alpha1.Subscription) []string {
			if s.Status.CompatibilityRoot == "" {
				return nil
			}
			return []string{s.Status.CompatibilityRoot}
		},
		SubscriptionsByBinding:          binding,
		DatedSubscriptionsByRoot:        datedRoots,
		UnrootedSubscriptionsByOffering: unrooted,
		SubscriptionsBySourceNamespace:  sourceNamespaces,
		ActiveSubscriptionsByBinding: func(s *v1alpha1.Subscription) []string {
			if s.Status.ActivatedAt == nil || s.Status.DeactivatedAt != nil {
				return nil
			}
			return binding(s)
		},
		SubscriptionsByOffering: func(s *v1alpha1.Subscription) []string { return []string{s.Spec.OfferingRef.String()} },
		SubscriptionsByParent: func(s *v1alpha1.Subscription) []string {
			if s.Spec.Parent == nil {
				return nil
			}
			return []string{s.Spec.Parent.SubscriptionRef.String()}
		},
	} {
		values := func(o client.Object) []string {
			s, ok := o.(*v1alpha1.Subscription)
			if !ok {
				return nil
			}
			return extract(s)
		}
		if err := indexer.IndexField(ctx, &v1alpha1.Subscription{}, field, values); err != nil {
			return errors.Wrapf(err, "cannot index Subscriptions by %q", field)
		}
	}
	return nil
}

// AddOfferings indexes Offerings.
func AddOfferings(ctx context.Context, indexer client.FieldIndexer) error {
	values := func(o client.Object) []string {
		offering, ok := o.(*v1alpha1.Offering)
		if !ok || offering.Spec.Compatibility == nil {
			return nil
		}
		var required []string
		for _, r := range offering.Spec.Compatibility.RequiredOfferings {
			required = append(required, r.String())
		}
		return required
	}
	return errors.Wrapf(indexer.IndexField(ctx, &v1alpha1.Offering{}, OfferingsByRequired, values),
		"cannot index Offerings by %q", OfferingsByRequired)
}
