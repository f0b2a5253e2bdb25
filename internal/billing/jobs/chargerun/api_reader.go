package chargerun

import (
	"context"
	"fmt"
	"iter"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/jobs/execution"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
)

// A snapshot holds the objects read from the API server at the start of a run.
type snapshot struct {
	subs      []*subscriptionState
	listed    []*subscriptionState // The objects, including those that are not charged.
	offerings map[ref.Key]*v1alpha1.Offering

	// feeCurrency is the currency of the active PriceBook, or empty if there is none.
	feeCurrency string
	priceBooks  []v1alpha1.PriceBook

	hasAllocationJob bool // A ResourceCostCollection CostJob exists.
	hasMeterJob      bool // A CustomMeterCollection CostJob exists.
	hasIdleJob       bool // A CostJob collects idle cost.
	hasChargeJob     bool // A CostJob that collects charges exists.

	// costJob is the CostJob of this run, nil for a manual run.
	costJob *corev1.ObjectReference
}

// An apiReader reads the objects in the scope of a run.
type apiReader struct {
	client  client.Reader
	timeout time.Duration // Per request.
	scope   scope
	costJob types.NamespacedName // Empty for a manual run.
}

// read takes a snapshot and calls visit for each Subscription in it. Any read
// error fails the run, so that an unreadable object is never treated as missing.
func (r apiReader) read(ctx context.Context, visit func(*v1alpha1.Subscription)) (snapshot, error) {
	if r.scope.kind == scopeOne {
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
	err := r.readCostJobs(ctx, &snap)
	return snap, err
}

// readOne reads the target Subscription, its Offering, the CostJobs and the PriceBooks.
// It omits the Subscription unless it is deleted and still has our finalizer.
func (r apiReader) readOne(ctx context.Context, visit func(*v1alpha1.Subscription)) (snapshot, error) {
	snap := snapshot{offerings: map[ref.Key]*v1alpha1.Offering{}}
	if err := r.readCostJobs(ctx, &snap); err != nil {
		return snapshot{}, err
	}
	if snap.hasChargeJob {
		return snapshot{}, errCollectorExists
	}
	for o, err := range r.subscriptions(ctx) {
		if err != nil {
			return snapshot{}, err
		}
		if s := newSubscriptionState(o); s.awaitingRelease {
			visit(o)
			snap.subs = append(snap.subs, s)
		}
	}
	if len(snap.subs) == 0 {
		return snap, nil
	}

	o := &v1alpha1.Offering{}
	key := snap.subs[0].offering
	switch found, err := r.get(ctx, types.NamespacedName{Namespace: key.Namespace, Name: key.Name}, o); {
	case err != nil:
		return snapshot{}, fmt.Errorf("cannot read Offering %q: %w", key, err)
	case found:
		snap.offerings[key] = o
	}
	err := r.readPriceBooks(ctx, &snap)
	return snap, err
}

// subscriptions yields the target Subscription, or all of them if there is no target.
func (r apiReader) subscriptions(ctx context.Context) iter.Seq2[*v1alpha1.Subscription, error] {
	if r.scope.kind != scopeOne {
		return listAll(ctx, r, func(l *v1alpha1.SubscriptionList) []v1alpha1.Subscription { return l.Items })
	}
	return func(yield func(*v1alpha1.Subscription, error) bool) {
		s := &v1alpha1.Subscription{}
		found, err := r.get(ctx, r.scope.target.Key, s)
		switch {
		case err != nil:
			yield(nil, fmt.Errorf("cannot read Subscription %q: %w", r.scope.target.Key, err))
		case found && s.UID == r.scope.target.UID:
			yield(s, nil)
		}
	}
}

// get reads an object and reports whether it exists.
func (r apiReader) get(ctx context.Context, key types.NamespacedName, into client.Object) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	err := r.client.Get(ctx, key, into)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, nil
}

func (r apiReader) readPriceBooks(ctx context.Context, snap *snapshot) error {
	var active []string
	for b, err := range listAll(ctx, r, func(l *v1alpha1.PriceBookList) []v1alpha1.PriceBook { return l.Items }) {
		if err != nil {
			return fmt.Errorf("cannot list PriceBooks: %w", err)
		}
		snap.priceBooks = append(snap.priceBooks, *b)
		if b.Status.Active {
			active = append(active, b.Spec.Currency)
		}
	}
	if len(active) == 1 { // If two are briefly marked active, use neither.
		snap.feeCurrency = active[0]
	}
	return nil
}

func (r apiReader) readCostJobs(ctx context.Context, snap *snapshot) error {
	for j, err := range listAll(ctx, r, func(l *v1alpha1.CostJobList) []v1alpha1.CostJob { return l.Items }) {
		if err != nil {
			return fmt.Errorf("cannot list CostJobs: %w", err)
		}
		snap.hasAllocationJob = snap.hasAllocationJob || j.Spec.Type == v1alpha1.CostJobTypeResourceCostCollection
		snap.hasMeterJob = snap.hasMeterJob || j.Spec.Type == v1alpha1.CostJobTypeCustomMeterCollection
		snap.hasIdleJob = snap.hasIdleJob || objects.CollectsIdle(j)
		snap.hasChargeJob = snap.hasChargeJob || objects.CollectsCharges(j)
		if j.Namespace == r.costJob.Namespace && j.Name == r.costJob.Name {
			snap.costJob = new(execution.CostJobReference(j))
		}
	}
	return nil
}
