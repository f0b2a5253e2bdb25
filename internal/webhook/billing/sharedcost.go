package billing

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// SharedCosts reads what the database knows about a SharedCost, and the billing clock.
type SharedCosts interface {
	SharedCostStanding(ctx context.Context, name string) (contract.SharedCostStanding, time.Time, error)
}

// sharedCosts rejects invalid SharedCosts, and warns of requests that bill a month otherwise than
// expected. live is uncached, because the CRDs that it reads may not be installed.
type sharedCosts struct {
	live        client.Reader
	records     SharedCosts
	clockOffset time.Duration
}

// Handle implements admission.Handler. A rejection depends only on the request.
func (v *sharedCosts) Handle(ctx context.Context, req admission.Request) admission.Response {
	if req.Operation == admissionv1.Delete {
		// The request for a collection has no name.
		old := &v1alpha1.SharedCost{}
		if json.Unmarshal(req.OldObject.Raw, old) != nil {
			return admission.Allowed("")
		}
		return allowWith(v.monthWarnings(ctx, old, deletionWarnings))
	}
	c := &v1alpha1.SharedCost{}
	if err := cmp.Or(json.Unmarshal(req.Object.Raw, c), objects.ValidateSharedCost(c)); err != nil {
		return deny(http.StatusForbidden, denial{v1alpha1.ReasonInvalidSpec, err.Error()})
	}
	found := v.specWarnings(ctx, c)
	return allowWith(append(found, v.monthWarnings(ctx, c, func(s contract.SharedCostStanding, now time.Time) ([]warning.Warning, error) {
		return v.editWarnings(c, s, now)
	})...))
}

func (v *sharedCosts) specWarnings(ctx context.Context, c *v1alpha1.SharedCost) []warning.Warning {
	ctx, cancel := context.WithTimeout(ctx, meterLookupTimeout)
	defer cancel()
	var books v1alpha1.PriceBookList
	if err := v.live.List(ctx, &books); err != nil {
		ctrl.LoggerFrom(ctx).Info("cannot check the currency of a SharedCost", "error", err.Error())
	}
	found := objects.SharedCostWarnings(c, books.Items)
	if name := objects.DividingMeter(c); name != "" && !meterExists(ctx, v.live)(name) {
		found = append(found, warning.TermMeterNotFound("spec.meter", name))
	}
	return found
}

// monthWarnings calls check with the object's standing.
func (v *sharedCosts) monthWarnings(ctx context.Context, c *v1alpha1.SharedCost, check func(contract.SharedCostStanding, time.Time) ([]warning.Warning, error)) []warning.Warning {
	if v.records == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, standingTimeout)
	defer cancel()
	unchecked := []warning.Warning{warning.PoolEditUnchecked(v1alpha1.AnnotationAppliesFrom)}
	standing, now, err := v.records.SharedCostStanding(ctx, c.Name)
	if err != nil {
		return unchecked
	}
	found, err := check(standing, now)
	if err != nil {
		return unchecked
	}
	return found
}

func (v *sharedCosts) editWarnings(c *v1alpha1.SharedCost, standing contract.SharedCostStanding, now time.Time) ([]warning.Warning, error) {
	stored, err := objects.StoredSharedCost(c, nil, v.clockOffset)
	if err != nil {
		return nil, err
	}
	next, err := store.SharedCostVersion(postgres.ObjectVersion{ClusterObject: stored, ValidFrom: now})
	if err != nil {
		return nil, err
	}
	if c.CreationTimestamp.IsZero() {
		next.CreatedAt = now
	}
	month := standing.Misses(next)
	if month.IsZero() {
		return nil, nil
	}
	value := append(slices.Clip(standing.History), next).NewDecision(month)
	return []warning.Warning{warning.MonthKeepsPool(month.String(), v1alpha1.AnnotationAppliesFrom, value)}, nil
}

func deletionWarnings(standing contract.SharedCostStanding, now time.Time) (found []warning.Warning, _ error) {
	kept, dropped := standing.Deletion(now)
	if !kept.IsZero() {
		found = append(found, warning.MonthKeepsDeletedPool(kept.String(), v1alpha1.AnnotationAppliesFrom, standing.History.NewDecision(kept)))
	}
	if !dropped.IsZero() {
		found = append(found, warning.PoolDropped(dropped.String()))
	}
	return found, nil
}
