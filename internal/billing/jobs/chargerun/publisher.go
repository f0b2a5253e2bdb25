package chargerun

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
)

const (
	// maxConcurrentWrites limits parallel API writes. A single API server is no
	// faster with more.
	maxConcurrentWrites = 16

	// maxApplyAttempts limits the attempts of a status write that keeps conflicting.
	maxApplyAttempts = 5
)

// A publisher is the third step of a run. It writes costs and the collector's
// conditions to the status of each Subscription.
type publisher struct {
	db       database
	client   client.Client
	timeout  time.Duration // Per Subscription.
	scope    scope
	pinned   charge.Run // The hour of the run.
	reporter eventReporter
}

// publish applies the statuses that have changed and returns their number. An
// up-to-date Subscription costs no request. haveSums is false if loadSums failed.
func (p publisher) publish(ctx context.Context, subs []*subscriptionState, haveSums bool) int64 {
	var patched atomic.Int64
	var group errgroup.Group
	group.SetLimit(maxConcurrentWrites)
	for _, s := range subs {
		if s.missing != nil || s.statusIsFinal() || s.changedDuringLoad {
			continue
		}
		status, ok := p.desiredStatus(s, haveSums)
		if !ok || status.digest() == s.observed.digest {
			continue
		}
		// A parked charge is withheld as implausibly large. It is reported once.
		newlyParked := s.parked != nil && s.observed.parked.status != "True"
		group.Go(func() error {
			ctx, cancel := context.WithTimeout(ctx, p.timeout)
			defer cancel()
			if err := p.apply(ctx, s, status); err != nil {
				s.fail(fmt.Errorf("cannot write the status of Subscription %q: %w", s.key, err))
				return nil
			}
			patched.Add(1)
			p.warnUnmatched(ctx, s, status.Unmatched)
			p.reportBudget(ctx, s, status.Budget)
			if newlyParked {
				p.reporter.emit(ctx, s, chargeParked(s.parked))
			}
			return nil
		})
	}
	_ = group.Wait() // Errors are recorded per Subscription.
	p.reporter.reportMissingParked(ctx, subs)
	return patched.Load()
}

// apply writes a status. After a conflict it rereads the object and retries,
// unless the object was deleted or replaced.
func (p publisher) apply(ctx context.Context, s *subscriptionState, status collectorStatus) error {
	for attempt := 1; ; attempt++ {
		patch, err := status.applyPatch(s)
		if err != nil {
			return err
		}
		object := s.metadata() // A metadata-only response is cheaper for both sides.
		err = p.client.Status().Patch(ctx, object, patch, client.FieldOwner(FieldManager), client.ForceOwnership)
		if err == nil {
			s.resourceVersion = object.GetResourceVersion()
			return nil
		}
		if status.LastMonth != nil && rejectsLastMonth(err) {
			status.LastMonth = nil
			return p.apply(ctx, s, status)
		}
		if apierrors.IsNotFound(err) {
			s.changedAfterCharge = true
			return nil
		}
		if !apierrors.IsConflict(err) || attempt == maxApplyAttempts {
			return err
		}
		exists, err := p.refresh(ctx, s)
		if err != nil {
			return err
		}
		if !exists {
			return nil
		}
	}
}

// refresh updates the resourceVersion and reports whether the object still exists
// with the same uid. If its billing inputs have changed, this run keeps its finalizer.
func (p publisher) refresh(ctx context.Context, s *subscriptionState) (bool, error) {
	var live v1alpha1.Subscription
	err := p.client.Get(ctx, s.key, &live)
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
