package chargerun

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
)

// A releaser is the last step of a run. It removes the finalizer from Subscriptions
// whose last charges are stored (closed out), and marks them as deleted in the
// mirror, the database's copy of the objects.
type releaser struct {
	db       database
	client   client.Client
	timeout  time.Duration // Per Subscription.
	scope    scope
	reporter eventReporter
	log      logr.Logger
}

// release returns the number of finalizers removed. The error concerns the missing
// Subscriptions, whose object is already gone; other failures are recorded per
// Subscription. It modifies closedOut.
func (r releaser) release(ctx context.Context, closedOut []*subscriptionState) (int64, error) {
	err := r.releaseMissing(ctx, closedOut)
	return r.releaseObjects(ctx, closedOut), err
}

// releaseMissing marks the missing Subscriptions in closedOut as deleted in the mirror.
// If a copy restored from a backup took over the billing, it records that successor.
func (r releaser) releaseMissing(ctx context.Context, closedOut []*subscriptionState) error {
	var uids []string
	var notices []missingNotice
	successors := map[string]string{}
	for _, s := range closedOut {
		if s.missing == nil {
			continue
		}
		uids = append(uids, s.uid)
		notices = append(notices, settledNotice(s))
		if s.superseded() {
			successors[s.uid] = s.missing.SuccessorUID
		}
	}
	if err := postgres.MarkSuperseded(ctx, r.db.pool, r.db.clusterID, successors); err != nil {
		return err
	}
	if _, err := postgres.MarkSubscriptionsDeleted(ctx, r.db.pool, r.db.clusterID, r.db.now, uids...); err != nil {
		return err
	}
	r.reporter.reportMissing(ctx, notices)
	return nil
}

// releaseObjects updates the mirror before it removes the finalizers. In the
// opposite order, an interrupted run would leave an open record without an
// object, whereas a leftover finalizer is simply removed by the next run.
func (r releaser) releaseObjects(ctx context.Context, releasable []*subscriptionState) int64 {
	releasable = slices.DeleteFunc(releasable, func(s *subscriptionState) bool { return s.incomplete() || s.changedAfterCharge || s.missing != nil })
	uids := make([]string, len(releasable))
	for i, s := range releasable {
		uids[i] = s.uid
	}
	if _, err := postgres.MarkSubscriptionsDeleted(ctx, r.db.pool, r.db.clusterID, r.db.now, uids...); err != nil {
		for _, s := range releasable {
			s.fail(err)
		}
		return 0
	}

	var released atomic.Int64
	var group errgroup.Group
	group.SetLimit(maxConcurrentWrites)
	for _, s := range releasable {
		group.Go(func() error {
			ctx, cancel := context.WithTimeout(ctx, r.timeout)
			defer cancel()
			removed, err := r.removeFinalizer(ctx, s)
			if err != nil {
				s.fail(fmt.Errorf("cannot remove the finalizer of Subscription %q: %w", s.key, err))
			}
			if removed {
				released.Add(1)
				r.log.Info("Removed finalizer for deleted subscription", "subscription", s.key)
				r.reporter.emit(ctx, s, subscriptionReleased(r.scope))
			}
			return nil
		})
	}
	_ = group.Wait() // Errors are recorded per Subscription.
	return released.Load()
}

// removeFinalizer reports whether it removed the finalizer. It rereads the object
// and patches with an optimistic lock, so a Subscription that changed after it was
// charged is left for the next run.
func (r releaser) removeFinalizer(ctx context.Context, s *subscriptionState) (bool, error) {
	var live v1alpha1.Subscription
	err := r.client.Get(ctx, s.key, &live)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if live.UID != s.objectUID {
		return false, nil
	}
	if !s.unchanged(&live) {
		s.changedAfterCharge = true
		r.log.Info("the Subscription has changed since it was charged, keeping finalizer", "subscription", s.key)
		return false, nil
	}

	before := live.DeepCopy()
	live.Finalizers = slices.DeleteFunc(live.Finalizers, func(f string) bool { return f == v1alpha1.SubscriptionFinalizer })
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	err = r.client.Patch(ctx, &live, patch, client.FieldOwner(FieldManager))
	switch {
	case apierrors.IsConflict(err):
		s.changedAfterCharge = true
		return false, nil
	case apierrors.IsNotFound(err):
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, nil
}

// unchanged reports whether the live object has the billing inputs and deletion
// state that the run loaded.
func (s *subscriptionState) unchanged(live *v1alpha1.Subscription) bool {
	return s.matchesObject(live) && s.awaitingRelease == (live.DeletionTimestamp != nil && slices.Contains(live.Finalizers, v1alpha1.SubscriptionFinalizer))
}
