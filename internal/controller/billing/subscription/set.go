package subscription

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	kmeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
)

// keptBySet reports whether s is deleted although its SubscriptionSet still wants it. It is
// then not deactivated. Its finalizer is removed instead, and the object that the set creates
// under the same name continues the open record, as after a restore. A deactivation and a new
// Subscription would leave a gap in usage and charge the fee period twice.
//
// Either answer is irreversible, so live must not be a cache.
func keptBySet(ctx context.Context, live client.Reader, m *mirror.Mirror, s *v1alpha1.Subscription) (bool, error) {
	if s.DeletionTimestamp == nil || m == nil || !objects.Billed(s) || objects.SetOf(s) == "" {
		return false, nil
	}
	set := &v1alpha1.SubscriptionSet{}
	switch err := live.Get(ctx, client.ObjectKey{Name: objects.SetOf(s)}, set); {
	case kerrors.IsNotFound(err), kerrors.IsForbidden(err), kmeta.IsNoMatchError(err):
		return false, nil // Without the CRD or RBAC, no controller would recreate it.
	case err != nil:
		return false, errors.Wrap(err, "cannot read the SubscriptionSet of the deleted Subscription")
	}
	ns := &metav1.PartialObjectMetadata{}
	ns.SetGroupVersionKind(namespaceKind)
	if err := live.Get(ctx, client.ObjectKey{Name: s.Namespace}, ns); err != nil {
		return false, errors.Wrap(client.IgnoreNotFound(err), "cannot read the namespace of the deleted Subscription")
	}
	return objects.SetRecreates(set, ns, s), nil
}

// releaseToSet allows the removal of the finalizer from a Subscription that [keptBySet] left
// active. Its current version is in the mirror by then.
func releaseToSet(ctx context.Context, live client.Reader, m *mirror.Mirror, s *v1alpha1.Subscription) (bool, error) {
	kept, err := keptBySet(ctx, live, m, s)
	if err == nil && !kept {
		err = errors.New("the SubscriptionSet no longer recreates the Subscription; the next reconcile deactivates it")
	}
	return kept, err
}
