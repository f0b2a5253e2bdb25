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
	"github.com/provider-finops/provider-finops/internal/finops/charge"
	"github.com/provider-finops/provider-finops/internal/finops/gate"
	"github.com/provider-finops/provider-finops/internal/finops/hour"
)

const (
	// settleTimeout bounds one attempt. There may be months to catch up with.
	settleTimeout = 10 * time.Minute

	// settleRetryInterval is when somebody who was held is tried again: an hour that was
	// not measured yet may be by then.
	settleRetryInterval = 10 * time.Minute
)

// A Settler settles the charges of one deleted Subscription and lets it go, as a
// charge run does.
type Settler interface {
	// Settle returns what holds the Subscription, zero if nothing does any more.
	Settle(ctx context.Context, key types.NamespacedName, uid types.UID) (charge.Hold, error)

	// SettleMissing settles the Subscriptions that disappeared before their release.
	SettleMissing(ctx context.Context) error
}

// fallbackReleaser settles deleted Subscriptions where nobody else does (BETTER-SUB-11): one
// after the other, and apart from the reconciles, which only say when. A nil
// builtin is one that is switched off.
//
// How long somebody has been waiting is kept in the message of Deleting, so that a
// restart does not begin anew.
type fallbackReleaser struct {
	settler Settler
	after   time.Duration
	cache   client.Reader
	clock   clock.PassiveClock
	log     logging.Logger

	// maxDelay is how long time passes unseen: business time may be moved.
	maxDelay time.Duration

	pending workqueue.TypedDelayingInterface[types.NamespacedName]

	mu             sync.Mutex
	attempts       map[types.NamespacedName]attempt
	reconcileQueue queue // Of the controller; nil until it has started.
}

// An attempt is the last one at a Subscription.
type attempt struct {
	uid       types.UID
	next      time.Time
	blockedBy string
}

// newFallbackReleaser returns what settles by itself, nil if it is not to.
func newFallbackReleaser(mgr ctrl.Manager, o reconciler.Options, s Settings) (*fallbackReleaser, error) {
	if s.Settler == nil || s.BuiltinReleaseAfter <= 0 {
		return nil, nil //nolint:nilnil // A nil builtin is one that is switched off.
	}
	b := &fallbackReleaser{
		settler: s.Settler, after: s.BuiltinReleaseAfter, cache: mgr.GetClient(), clock: o.Clock, log: o.Logger.WithValues("controller", Name),
		maxDelay: o.Poll, pending: workqueue.NewTypedDelayingQueue[types.NamespacedName](), attempts: map[types.NamespacedName]attempt{},
	}
	sweeper := &missingSweeper{settler: b.settler, cache: b.cache, clock: b.clock, log: b.log, poll: o.Poll}
	return b, errors.Join(mgr.Add(b), mgr.Add(sweeper))
}

// NeedLeaderElection is true: one is enough. Should two be at it, the lock of the
// charge runs keeps them apart.
func (b *fallbackReleaser) NeedLeaderElection() bool { return true }

// Start settles until its context ends.
func (b *fallbackReleaser) Start(ctx context.Context) error {
	defer context.AfterFunc(ctx, b.pending.ShutDown)()
	for {
		key, shutdown := b.pending.Get()
		if shutdown || ctx.Err() != nil {
			return nil // Who is still in line is looked at by whoever leads next.
		}
		if wait := b.process(ctx, key); wait > 0 {
			b.pending.AddAfter(key, min(wait, b.maxDelay))
		}
		b.pending.Done(key)
	}
}

// process settles a Subscription if its time has come, and returns how long to wait
// until it is looked at again; zero if only an event can change anything.
func (b *fallbackReleaser) process(ctx context.Context, key types.NamespacedName) time.Duration {
	s := &v1alpha1.Subscription{}
	if err := b.cache.Get(ctx, key, s); err != nil || s.DeletionTimestamp == nil || !controllerutil.ContainsFinalizer(s, v1alpha1.SubscriptionFinalizer) {
		b.forget(key)
		return 0
	}
	u := b.schedule(ctx, s, noCollector(ctx, b.cache))
	if u == nil {
		b.forget(key)
		return 0
	}
	due := u.From
	if last := b.lastAttempt(s); last.next.After(due) {
		due = last.next
	}
	if wait := due.Sub(b.clock.Now()); wait > 0 {
		return wait
	}

	ctx, cancel := context.WithTimeout(ctx, settleTimeout)
	defer cancel()
	hold, err := b.settler.Settle(ctx, key, s.UID)
	done := attempt{uid: s.UID, next: b.clock.Now().Add(settleRetryInterval), blockedBy: hold.Reason}
	if err != nil {
		b.log.Info("cannot settle a Subscription", "subscription", key, "error", err.Error())
		done.blockedBy = "the last attempt failed: " + err.Error()
	}
	b.recordAttempt(key, done)
	return settleRetryInterval
}

// schedule is what becomes of a deleted Subscription, nil if nothing does by itself.
func (b *fallbackReleaser) schedule(ctx context.Context, s *v1alpha1.Subscription, noCollector bool) *gate.Unserved {
	if b == nil || !noCollector {
		return nil
	}
	now := b.clock.Now().UTC().Truncate(time.Second)
	u := &gate.Unserved{Since: now, Held: b.lastAttempt(s).blockedBy}
	if deleting := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.TypeDeleting); deleting != nil {
		if since, ok := gate.UnservedSince(deleting.Message); ok {
			u.Since = since
		}
	}
	u.From = u.Since.Add(b.after)
	if s.Status.ActivatedAt == nil {
		return u
	}

	// What a charge run would wait for is known in advance, but for the
	// measurements.
	ended := now
	if at := s.Status.DeactivatedAt; at != nil {
		ended = at.Time
	}
	if closed := hour.Of(ended).Add(hour.Length); closed.After(u.From) {
		u.From = closed
	}
	if earliest, ok := minPeriodsEnd(ctx, b.cache, s); ok && earliest.After(u.From) {
		u.From = earliest
	}
	return u
}

// enqueueIfDeleted has a Subscription settled when its time comes.
func (b *fallbackReleaser) enqueueIfDeleted(s *v1alpha1.Subscription) {
	if b != nil && s.DeletionTimestamp != nil {
		b.pending.Add(client.ObjectKeyFromObject(s))
	}
}

func (b *fallbackReleaser) lastAttempt(s *v1alpha1.Subscription) attempt {
	b.mu.Lock()
	defer b.mu.Unlock()
	if a := b.attempts[client.ObjectKeyFromObject(s)]; a.uid == s.UID {
		return a
	}
	return attempt{}
}

// forget drops the attempts at somebody who is gone, or whom a collector serves.
func (b *fallbackReleaser) forget(key types.NamespacedName) {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.attempts, key)
}

// recordAttempt remembers an attempt, and has the Subscription say what came of it.
func (b *fallbackReleaser) recordAttempt(key types.NamespacedName, a attempt) {
	b.mu.Lock()
	defer b.mu.Unlock()
	unchanged := b.attempts[key].blockedBy == a.blockedBy
	b.attempts[key] = a
	if !unchanged && b.reconcileQueue != nil {
		b.reconcileQueue.Add(reconcile.Request{NamespacedName: key})
	}
}

// source is the source of those who have something new to say.
func (b *fallbackReleaser) source() source.Source {
	return source.Func(func(_ context.Context, q queue) error {
		if b != nil {
			b.mu.Lock()
			defer b.mu.Unlock()
			b.reconcileQueue = q
		}
		return nil
	})
}
