package chargerun

import (
	"context"
	"fmt"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
)

const (
	// maxConcurrentWrites is how many objects are written at a time. More gain nothing from
	// one API server.
	maxConcurrentWrites = 16

	// maxApplyAttempts is how often a report is tried on an object that somebody else
	// keeps writing to.
	maxApplyAttempts = 5
)

// publish writes the costs of everybody whose report has changed. A settled
// Subscription costs no request at all, nor does one that ended long ago.
func (r *run) publish(ctx context.Context, haveSums bool) {
	var patched atomic.Int64
	var group errgroup.Group
	group.SetLimit(maxConcurrentWrites)
	for _, s := range r.world.subs {
		if s.missing != nil || s.statusIsFinal() || s.changedDuringLoad {
			continue
		}
		status, ok := r.desiredStatus(s, haveSums)
		if !ok || status.digest() == s.observed.digest {
			continue
		}
		newlyParked := s.parked != nil && s.observed.parked.status != "True"
		group.Go(func() error {
			ctx, cancel := context.WithTimeout(ctx, r.KubernetesOperationTimeout)
			defer cancel()
			if err := r.apply(ctx, s, status); err != nil {
				s.fail(fmt.Errorf("cannot write the status of Subscription %q: %w", s.key, err))
				return nil
			}
			patched.Add(1)
			r.warnUnmatched(ctx, s, status.Unmatched)
			if newlyParked {
				r.events.Emit(ctx, s.reference(), chargeParked(s.parked))
			}
			return nil
		})
	}
	_ = group.Wait() // What fails is recorded against whom it concerns.
	r.patched = patched.Load()
}

// apply writes a report. When the object has changed in the meantime it is
// looked at again: the report goes to the same object only, and one that is no
// longer what was charged is not let go in this run.
func (r *run) apply(ctx context.Context, s *subscriptionState, status collectorStatus) error {
	for attempt := 1; ; attempt++ {
		object, err := status.applyConfiguration(s)
		if err != nil {
			return err
		}
		config := client.ApplyConfigurationFromUnstructured(object)
		err = r.client.Status().Apply(ctx, config, client.FieldOwner(FieldManager), client.ForceOwnership)
		if err == nil {
			s.resourceVersion = object.GetResourceVersion()
			return nil
		}
		if apierrors.IsNotFound(err) {
			s.changedAfterCharge = true // Gone, so there is nothing to say any more.
			return nil
		}
		if !apierrors.IsConflict(err) || attempt == maxApplyAttempts {
			return err
		}
		if exists, err := r.refresh(ctx, s); err != nil || !exists {
			return err
		}
	}
}

// refresh reads a Subscription once more. It reports false if it is gone, or if its
// name has gone to another one.
func (r *run) refresh(ctx context.Context, s *subscriptionState) (bool, error) {
	var live v1alpha1.Subscription
	err := r.client.Get(ctx, s.key, &live)
	if apierrors.IsNotFound(err) || err == nil && live.UID != s.objectUID {
		s.changedAfterCharge = true
		return false, nil
	}
	if err != nil {
		return false, err
	}
	s.changedAfterCharge = s.changedAfterCharge || !s.unchanged(&live)
	s.resourceVersion = live.ResourceVersion
	return true, nil
}
