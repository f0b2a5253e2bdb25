package chargerun

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/convert"
	"github.com/provider-finops/provider-finops/internal/finops/ref"
	"github.com/provider-finops/provider-finops/internal/jobs/execution"
)

// A snapshot is what the API server says at the start of a run. All of it was read
// from the server, in this run.
type snapshot struct {
	subs      []*subscriptionState           // In the order of uids, which is that of the database.
	offerings map[ref.Key]*v1alpha1.Offering // By name.

	// feeCurrency is that of the active price book, empty if there is none.
	feeCurrency string

	// hasAllocationJob says that a CostJob of type ResourceCostCollection exists, and
	// charging that one does which collects charges.
	hasAllocationJob, hasChargeJob bool

	// costJob is the CostJob of this run, nil for a manual run.
	costJob *corev1.ObjectReference
}

// read reads the objects. One that cannot be read ends the run: what could not
// be looked at is not missing.
func (r *run) read(ctx context.Context, visit func(*v1alpha1.Subscription)) (snapshot, error) {
	if r.one != nil {
		return r.readOne(ctx, visit)
	}
	snap := snapshot{offerings: map[ref.Key]*v1alpha1.Offering{}}

	for o, err := range r.subscriptions(ctx) {
		if err != nil {
			return snapshot{}, fmt.Errorf("cannot list Subscriptions: %w", err)
		}
		visit(o)
		snap.subs = append(snap.subs, newSubscriptionState(o))
	}

	for o, err := range listAll(ctx, r, func(l *v1alpha1.OfferingList) []v1alpha1.Offering { return l.Items }) {
		if err != nil {
			return snapshot{}, fmt.Errorf("cannot list Offerings: %w", err)
		}
		o.ManagedFields = nil
		snap.offerings[ref.Key{Namespace: o.Namespace, Name: o.Name}] = o
	}

	if err := r.readPriceBooks(ctx, &snap); err != nil {
		return snapshot{}, err
	}
	return snap, r.readCostJobs(ctx, &snap)
}

func (r *run) readPriceBooks(ctx context.Context, snap *snapshot) error {
	var active []string
	for b, err := range listAll(ctx, r, func(l *v1alpha1.PriceBookList) []v1alpha1.PriceBook { return l.Items }) {
		if err != nil {
			return fmt.Errorf("cannot list PriceBooks: %w", err)
		}
		if b.Status.Active {
			active = append(active, b.Spec.Currency)
		}
	}
	if len(active) == 1 { // Should two claim the slot for a moment, neither is believed.
		snap.feeCurrency = active[0]
	}
	return nil
}

func (r *run) readCostJobs(ctx context.Context, snap *snapshot) error {
	for j, err := range listAll(ctx, r, func(l *v1alpha1.CostJobList) []v1alpha1.CostJob { return l.Items }) {
		if err != nil {
			return fmt.Errorf("cannot list CostJobs: %w", err)
		}
		snap.hasAllocationJob = snap.hasAllocationJob || j.Spec.Type == v1alpha1.CostJobTypeResourceCostCollection
		snap.hasChargeJob = snap.hasChargeJob || convert.CollectsCharges(j)
		if j.Namespace == r.CostJob.Namespace && j.Name == r.CostJob.Name {
			snap.costJob = new(execution.CostJobReference(j))
		}
	}
	return nil
}
