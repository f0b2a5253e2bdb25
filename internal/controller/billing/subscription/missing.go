package subscription

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/controller/billing/mirror"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// recordRemovalTimeout limits the database write in [recordRemoval].
const recordRemovalTimeout = 30 * time.Second

// recordRemoval stores the time at which an active Subscription disappeared, for
// example because it was deleted while paused. Unless it is restored from a backup,
// billing stops at that time. If the write fails, billing stops when the Subscription
// was last known to exist.
func recordRemoval(m *mirror.Mirror, log logging.Logger) handler.EventHandler {
	return handler.Funcs{DeleteFunc: func(ctx context.Context, e event.DeleteEvent, _ queue) {
		s, ok := e.Object.(*v1alpha1.Subscription)
		// A deletion that the watch missed happened at an unknown time.
		if !ok || e.DeleteStateUnknown || s.Status.ActivatedAt == nil || s.Status.DeactivatedAt != nil {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, recordRemovalTimeout)
		defer cancel()
		if err := m.MarkSubscriptionSeen(ctx, string(s.UID)); err != nil {
			log.Info("cannot record the removal of a Subscription", "subscription", client.ObjectKeyFromObject(s), "error", err.Error())
		}
	}}
}

// A missingSweeper writes the last charges of Subscriptions that disappeared while
// they were still billed. It runs on the leader, once an hour, and only while no
// charge collector exists to do so.
type missingSweeper struct {
	settler Settler
	cache   client.Reader
	clock   clock.PassiveClock
	log     logging.Logger
	poll    time.Duration // How often the clock is read; it may be offset at any time.
}

// Start runs until its context ends.
func (s *missingSweeper) Start(ctx context.Context) error {
	var next time.Time
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		now := s.clock.Now()
		if now.Before(next) || !noCollector(ctx, s.cache) {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, settleTimeout)
		defer cancel()
		next = hour.Of(now).Add(hour.Length)
		if err := s.settler.SettleMissing(ctx); err != nil {
			s.log.Info("cannot settle the missing Subscriptions", "error", err.Error())
			next = now.Add(settleRetryInterval)
		}
	}, s.poll)
	return nil
}
