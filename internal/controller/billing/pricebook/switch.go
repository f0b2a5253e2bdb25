package pricebook

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/controller/billing/warnings"
)

// errStale means that the election result is outdated.
var errStale = errors.New("the PriceBooks changed during the reconcile")

// isStale reports whether err was caused by outdated PriceBooks.
func isStale(err error) bool {
	return kerrors.IsConflict(err) || kerrors.IsNotFound(err) || errors.Is(err, errStale)
}

// switchActive applies the election result so that two PriceBooks are never
// active at once.
//
// Demoting the losers first is not enough. A controller that lost its lease may
// still be promoting a different winner, and a resourceVersion precondition
// covers only one object. So the switch has four steps:
//
//   - Mark the winner as pending.
//   - List all PriceBooks again, uncached.
//   - Demote every other active or pending PriceBook. This makes a concurrent
//     promotion of it conflict.
//   - Promote the winner.
//
// Of two concurrent controllers, the one that lists later sees the other's mark.
func (e *external) switchActive(ctx context.Context, b *v1alpha1.PriceBook) error {
	if e.next.upToDate() {
		return nil
	}
	winner := e.next.winner
	if e.next.promote {
		winner = writableCopy(b, winner)
		if err := e.markPending(ctx, winner); err != nil {
			return err
		}
		o, err := e.electFrom(ctx, e.live)
		if err != nil {
			return err
		}
		if !o.promote || o.winner.UID != winner.UID {
			return errStale
		}
		e.next.electionResult = o
	}
	for _, loser := range e.next.demote {
		if err := e.demote(ctx, writableCopy(b, loser)); err != nil {
			return err
		}
	}
	if e.next.promote {
		if err := e.promote(ctx, winner); err != nil {
			return err
		}
	}
	if winner != nil && winner.UID != b.UID {
		e.enqueue(ctx, winner) // Do not wait for the watch event.
	}

	return nil
}

// markPending records in the status that b is about to become active.
func (e *external) markPending(ctx context.Context, b *v1alpha1.PriceBook) error {
	b.Report(v1alpha1.Promoting(messageTakesOver))

	return errors.Wrapf(e.statuses.UpdateIfChanged(ctx, b), "cannot mark price book %q for promotion", key(b))
}

// demote clears the active or pending state of b.
func (e *external) demote(ctx context.Context, b *v1alpha1.PriceBook) error {
	wasActive := b.Status.Active
	b.Status.Active = false
	b.Status.ActivePricing = nil
	e.prices.seed(b)
	b.Status.ObservedPrices = nil
	meta.RemoveStatusCondition(&b.Status.Conditions, objects.TypePricingMounted)
	b.Report(v1alpha1.Demoted(e.next.messageDemoted(b)))
	if err := e.statuses.UpdateIfChanged(ctx, b); err != nil {
		return errors.Wrapf(err, "cannot demote price book %q", key(b))
	}
	if wasActive {
		e.record.Event(b, demoted(e.next.messageDemoted(b)))
	}

	return nil
}

// demoteDeleted demotes a terminating PriceBook, because there may be no other
// PriceBook whose reconcile would. A successor is enqueued separately.
func (e *external) demoteDeleted(ctx context.Context, b *v1alpha1.PriceBook) error {
	if !b.Status.Active && !takesOver(b) {
		return nil
	}
	o, err := e.electFrom(ctx, e.live)
	if err != nil {
		return errors.Wrap(err, "cannot elect the active price book")
	}
	e.next = plan{electionResult: o}

	return e.demote(ctx, b)
}

// promote activates a pending PriceBook. All others must be demoted first.
func (e *external) promote(ctx context.Context, b *v1alpha1.PriceBook) error {
	b.Status.Active = true
	e.prices.observe(b, e.now)
	b.Report(v1alpha1.Activated(messagePromoted(b)))
	if err := e.statuses.UpdateIfChanged(ctx, b); err != nil {
		return errors.Wrapf(err, "cannot promote price book %q", key(b))
	}
	switches.Inc()
	e.record.Event(b, activated())
	warnings.Record(e.record, b, e.prices.commit(b))
	if e.next.annotated > 1 {
		e.record.Event(b, severalAnnotated(e.next.annotated, key(b)))
	}

	return nil
}

// writableCopy returns b if listed is the same object, so that the reconciled
// object reflects status writes. Otherwise it returns a copy of listed.
func writableCopy(b, listed *v1alpha1.PriceBook) *v1alpha1.PriceBook {
	if listed.UID == b.UID {
		return b
	}

	return listed.DeepCopy()
}

func key(b *v1alpha1.PriceBook) string {
	return types.NamespacedName{Namespace: b.Namespace, Name: b.Name}.String()
}
