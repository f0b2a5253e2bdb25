package billing

import (
	"context"
	"slices"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/offer"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// offerings rejects requirement cycles and the deletion of Offerings that have
// dependents.
type offerings struct {
	cache client.Reader
	live  client.Reader
	guard offer.Guard
}

func (v *offerings) handler() *handler {
	return &handler{
		resource: "offerings",
		checks:   map[admissionv1.Operation]check{admissionv1.Create: v.create, admissionv1.Delete: v.delete},
	}
}

// create rejects an Offering with invalid monthly terms, or that would complete a cycle.
// A stale cache is acceptable, because the controller detects any cycle missed here.
func (v *offerings) create(ctx context.Context, req admission.Request) (denial, error) {
	o := &v1alpha1.Offering{}
	if err := decode(req.Object, req, o); err != nil {
		return denial{}, err
	}
	if failure := objects.OfferingTerms(o).CheckMonthly(); failure.Reason != "" {
		return denial{string(failure.Reason), failure.Message}, nil
	}
	verdict, err := offer.Acyclic(objects.OfferingView(o), v.required(ctx))
	if err != nil {
		return denial{}, err
	}
	return denial{string(verdict.Reason), verdict.Message}, nil
}

// required returns a lookup that fails once ctx is done. It skips legacy
// references without a namespace.
func (v *offerings) required(ctx context.Context) offer.Lookup {
	find := objects.OfferingLookup(ctx, v.cache)
	return func(k ref.Key) (*offer.Offering, error) {
		if k.Namespace == "" {
			return nil, ctx.Err()
		}
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		return find(k)
	}
}

// delete rejects the request while the Offering has dependents. It decodes only
// metadata, so an invalid spec cannot block deletion.
func (v *offerings) delete(ctx context.Context, req admission.Request) (denial, error) {
	o := &metav1.PartialObjectMetadata{}
	if err := decode(req.OldObject, req, o); err != nil {
		return denial{}, err
	}
	if o.DeletionTimestamp != nil || v.deletedWithNamespace(ctx, o) {
		return denial{}, nil
	}
	verdict, err := objects.OfferingDeletable(ctx, v.cache, v.live, ref.Key{Namespace: o.Namespace, Name: o.Name}, v.guard)
	return denial{string(verdict.Reason), verdict.Message}, err
}

// deletedWithNamespace reports whether the Offering's namespace is terminating and its finalizer
// still protects it. Such deletions must be admitted: the namespace controller's
// DeleteCollection request stops at the first rejection, so it might never reach
// the dependent Offering and the namespace would be stuck.
func (v *offerings) deletedWithNamespace(ctx context.Context, o *metav1.PartialObjectMetadata) bool {
	if !slices.Contains(o.Finalizers, v1alpha1.OfferingFinalizer) {
		return false
	}
	ns := &corev1.Namespace{}
	err := v.live.Get(ctx, client.ObjectKey{Name: o.Namespace}, ns)
	return err == nil && ns.DeletionTimestamp != nil
}
