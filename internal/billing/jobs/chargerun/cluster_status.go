package chargerun

import (
	"context"
	"encoding/json"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
)

// listIfServed leaves the list empty if its CRD is gone, which the database's records can outlive.
func (p publisher) listIfServed(ctx context.Context, list client.ObjectList) error {
	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()
	if err := p.client.List(ctx, list); !meta.IsNoMatchError(err) {
		return err
	}
	return nil
}

// applyClusterStatus applies the status of a cluster-scoped object. It emits the events only after
// the status records them, so that none is repeated.
func (p publisher) applyClusterStatus(ctx context.Context, kind schema.GroupVersionKind, o metav1.Object, status any, events []execution.Event) error {
	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()
	object := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Name: o.GetName(), ResourceVersion: o.GetResourceVersion()}}
	object.SetGroupVersionKind(kind)
	body, err := json.Marshal(struct {
		*metav1.PartialObjectMetadata

		Status any `json:"status"`
	}{object, status})
	if err != nil {
		return err
	}
	err = p.client.Status().Patch(ctx, object, client.RawPatch(types.ApplyPatchType, body), client.FieldOwner(FieldManager), client.ForceOwnership)
	if err != nil {
		return client.IgnoreNotFound(err)
	}
	about := execution.Reference(kind.Kind, types.NamespacedName{Name: o.GetName()}, o.GetUID())
	for _, e := range events {
		// Use kube-system: an event can contain an amount, and tenants may be able to read the
		// default namespace.
		err = errors.Join(err, p.reporter.events.CreateIn(ctx, metav1.NamespaceSystem, about, e))
	}
	return err
}

// retryConflicts repeats apply, which must read the objects again.
func retryConflicts(apply func() error) (err error) {
	for range maxApplyAttempts {
		if err = apply(); !apierrors.IsConflict(err) {
			break
		}
	}
	return err
}

func decimalSums(sums bill.Sums) map[string]string {
	decimals := make(map[string]string, len(sums))
	for currency, amount := range sums {
		decimals[currency] = amount.Decimal()
	}
	return decimals
}
