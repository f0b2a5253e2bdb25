package subscription

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/reconciler"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

const (
	// settleTimeout limits one call to a Settler, which may have to charge several months.
	settleTimeout = 10 * time.Minute

	// settleRetryInterval is the delay after a blocked or failed attempt. Missing usage
	// may have been collected by then.
	settleRetryInterval = 10 * time.Minute
)

// A Settler settles deleted Subscriptions (writes their last charges) and releases
// them (removes their finalizer). Normally the charge collector, a CostJob of type
// SubscriptionChargeCollection, does this.
type Settler interface {
	// Settle returns what blocks the release, or the zero Blocker if nothing does.
	Settle(ctx context.Context, key types.NamespacedName, uid types.UID) (charge.Blocker, error)

	// SettleMissing settles the Subscriptions that disappeared before their release.
	SettleMissing(ctx context.Context) error
}

// A fallbackReleaser settles and releases deleted Subscriptions while no charge
// collector exists. Reconciles only enqueue them; a single worker does the work. A
// nil fallbackReleaser is disabled.
//
// The start of the wait is stored in the message of the Deleting condition, so it
// survives a restart.
type fallbackReleaser struct {
	settler Settler
	after   time.Duration
	cache   client.Reader
	clock   clock.PassiveClock
	log     logging.Logger

	// maxDelay caps the requeue delay, because the clock offset can change.
	maxDelay time.Duration

	pending workqueue.TypedDelayingInterface[types.NamespacedName]

	mu             sync.Mutex
	attempts       map[types.NamespacedName]attempt
	reconcileQueue queue // Nil until the controller has started.
}

// An attempt is the outcome of the latest call to Settle for a Subscription.
type attempt struct {
	uid       types.UID
	next      time.Time
	blockedBy string
}

// newFallbackReleaser adds a fallbackReleaser and a missingSweeper to the manager.
// It returns nil if the settings disable them.
func newFallbackReleaser(mgr ctrl.Manager, o reconciler.Options, s Settings) (*fallbackReleaser, error) {
	if s.Settler == nil || s.BuiltinReleaseAfter <= 0 {
		return nil, nil //nolint:nilnil // A nil fallbackReleaser is disabled.
	}
	r := &fallbackReleaser{
		settler: s.Settler, after: s.BuiltinReleaseAfter, cache: mgr.GetClient(), clock: o.Clock, log: o.Logger.WithValues("controller", Name),
		maxDelay: o.Poll, pending: workqueue.NewTypedDelayingQueue[types.NamespacedName](), attempts: map[types.NamespacedName]attempt{},
	}
	sweeper := &missingSweeper{settler: r.settler, cache: r.cache, clock: r.clock, log: r.log, poll: o.Poll}
	return r, errors.Join(mgr.Add(r), mgr.Add(sweeper))
}

// NeedLeaderElection returns true. If two replicas briefly both act as leader, a
// database lock serializes them.
func (r *fallbackReleaser) NeedLeaderElection() bool { return true }

// Start processes the queue until ctx is canceled.
func (r *fallbackReleaser) Start(ctx context.Context) error {
	defer context.AfterFunc(ctx, r.pending.ShutDown)()
	for {
		key, shutdown := r.pending.Get()
		if shutdown || ctx.Err() != nil {
			return nil // The next leader enqueues the remaining Subscriptions again.
		}
		if wait := r.process(ctx, key); wait > 0 {
			r.pending.AddAfter(key, min(wait, r.maxDelay))
		}
		r.pending.Done(key)
	}
}

// process settles a Subscription if it is due. It returns the requeue delay, or zero
// if no requeue is needed.
func (r *fallbackReleaser) process(ctx context.Context, key types.NamespacedName) time.Duration {
	s := &v1alpha1.Subscription{}
	if err := r.cache.Get(ctx, key, s); err != nil || s.DeletionTimestamp == nil || !controllerutil.ContainsFinalizer(s, v1alpha1.SubscriptionFinalizer) {
		r.forget(key)
		return 0
	}
	u := r.schedule(ctx, s, noCollector(ctx, r.cache))
	if u == nil {
		r.forget(key)
		return 0
	}
	due := u.NotBefore
	if last := r.lastAttempt(s); last.next.After(due) {
		due = last.next
	}
	if wait := due.Sub(r.clock.Now()); wait > 0 {
		return wait
	}

	ctx, cancel := context.WithTimeout(ctx, settleTimeout)
	defer cancel()
	hold, err := r.settler.Settle(ctx, key, s.UID)
	done := attempt{uid: s.UID, next: r.clock.Now().Add(settleRetryInterval), blockedBy: hold.Reason}
	if err != nil {
		r.log.Info("cannot settle a Subscription", "subscription", key, "error", err.Error())
		done.blockedBy = "the last attempt failed: " + err.Error()
	}
	r.recordAttempt(key, done)
	return settleRetryInterval
}

// schedule returns when the controller will settle a deleted Subscription. It
// returns nil if the releaser is disabled or a collector exists.
func (r *fallbackReleaser) schedule(ctx context.Context, s *v1alpha1.Subscription, noCollector bool) *gate.FallbackRelease {
	if r == nil || !noCollector {
		return nil
	}
	now := r.clock.Now().UTC().Truncate(time.Second)
	u := &gate.FallbackRelease{Since: now, BlockedBy: r.lastAttempt(s).blockedBy}
	if deleting := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeDeleting); deleting != nil {
		if since, ok := gate.ParseNoCollectorSince(deleting.Message); ok {
			u.Since = since
		}
	}
	u.NotBefore = u.Since.Add(r.after)
	if s.Status.ActivatedAt == nil {
		return u
	}

	// An attempt cannot succeed before the hour of the deactivation and the Offering's
	// minPeriods have passed. Late usage data may delay it further.
	ended := now
	if at := s.Status.DeactivatedAt; at != nil {
		ended = at.Time
	}
	if closed := hour.Of(ended).Add(hour.Length); closed.After(u.NotBefore) {
		u.NotBefore = closed
	}
	if earliest, ok := minPeriodsEnd(ctx, r.cache, s); ok && earliest.After(u.NotBefore) {
		u.NotBefore = earliest
	}
	return u
}

// enqueueIfDeleted queues a deleted Subscription to be settled when it is due.
func (r *fallbackReleaser) enqueueIfDeleted(s *v1alpha1.Subscription) {
	if r != nil && s.DeletionTimestamp != nil {
		r.pending.Add(client.ObjectKeyFromObject(s))
	}
}

func (r *fallbackReleaser) lastAttempt(s *v1alpha1.Subscription) attempt {
	r.mu.Lock()
	defer r.mu.Unlock()
	if a := r.attempts[client.ObjectKeyFromObject(s)]; a.uid == s.UID {
		return a
	}
	return attempt{}
}

// forget drops the last attempt of a Subscription that is gone or has a collector.
func (r *fallbackReleaser) forget(key types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.attempts, key)
}

// recordAttempt saves an attempt. If the outcome changed, it requests a reconcile to
// update the Deleting condition.
func (r *fallbackReleaser) recordAttempt(key types.NamespacedName, a attempt) {
	r.mu.Lock()
	defer r.mu.Unlock()
	unchanged := r.attempts[key].blockedBy == a.blockedBy
	r.attempts[key] = a
	if !unchanged && r.reconcileQueue != nil {
		r.reconcileQueue.Add(reconcile.Request{NamespacedName: key})
	}
}

// source connects the releaser to the controller's work queue.
func (r *fallbackReleaser) source() source.Source {
	return source.Func(func(_ context.Context, q queue) error {
		if r != nil {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.reconcileQueue = q
		}
		return nil
	})
}
