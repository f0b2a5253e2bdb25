package billing

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects/meters"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
)

// customMeters rejects a meter beyond the limit, and the deletion of one that is in use.
type customMeters struct {
	cache client.Reader
	live  client.Reader
}

func (v *customMeters) handler() *handler {
	return &handler{resource: "custommeters", checks: map[admissionv1.Operation]check{admissionv1.Create: v.create, admissionv1.Delete: v.delete}}
}

// create counts uncached, because a batch of meters is applied faster than the cache follows.
func (v *customMeters) create(ctx context.Context, req admission.Request) (denial, error) {
	catalog, _, err := meters.Catalog(ctx, v.live)
	if _, exists := catalog[meter.Name(req.Name)]; exists || len(catalog) < meter.MaxCustom {
		return denial{}, err
	}
	return denial{v1alpha1.ReasonTooManyMeters, fmt.Sprintf(
		"cannot create CustomMeter %s: a cluster can have %d; delete one, or combine meters with classLabel", req.Name, meter.MaxCustom)}, nil
}

func (v *customMeters) delete(ctx context.Context, req admission.Request) (denial, error) {
	m := &metav1.PartialObjectMetadata{}
	if err := json.Unmarshal(req.OldObject.Raw, m); err != nil || m.DeletionTimestamp != nil {
		return denial{}, errors.Wrap(err, "cannot read the object of the request")
	}
	inUse, err := meters.InUse(ctx, v.cache, v.live, m.Name)
	if inUse == "" {
		return denial{}, err
	}
	return denial{v1alpha1.ReasonDependentOfferingsExist, inUse}, nil
}
