package chargerun

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/types"

	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// A scope selects the Subscriptions that a run charges.
type scope struct {
	kind   scopeKind
	target Target // Set for scopeOne only.
}

type scopeKind int

const (
	scopeAll     scopeKind = iota // All objects, and the Subscriptions whose object is missing.
	scopeOne                      // One deleted object.
	scopeMissing                  // Only the missing Subscriptions.
)

// errCollectorExists stops a narrower run when a collector is responsible for the work.
var errCollectorExists = errors.New("a SubscriptionChargeCollection CostJob exists and charges all Subscriptions")

// A Target identifies the deleted Subscription to release.
type Target struct {
	Key types.NamespacedName
	UID types.UID
}

// Release finalizes the charges of one deleted Subscription and removes its
// finalizer, using the same lock and checks as [Run] for the current hour. It
// returns what blocks the release, or the zero Blocker if the Subscription was
// released, no longer exists or is not being deleted.
//
// Release touches no other Subscription, counts the unclaimed usage of no new hour and
// writes no execution record. It returns an error if a CostJob that collects charges exists.
func Release(ctx context.Context, s Settings, d Dependencies, target Target) (charge.Blocker, error) {
	s.CostJob = types.NamespacedName{}
	s.Schedule = hour.Schedule{}
	d.Log = d.Log.WithValues("only", target.Key)

	res, err := newRun(s, d, scope{kind: scopeOne, target: target}).execute(ctx)
	if len(res.subs) == 0 || res.released > 0 {
		return charge.Blocker{}, err
	}
	sub := res.subs[0]
	input := sub.releaseInput(res.pinned)
	switch {
	case input.Failure != "":
		return charge.Blocker{Gate: charge.GateError, Reason: input.Failure}, nil
	case err != nil:
		return charge.Blocker{}, err
	case sub.changedAfterCharge:
		return charge.Blocker{Gate: charge.GateError, Reason: messageChanged}, nil
	}
	return charge.FinalizerGates.Check(input), nil
}

// SettleMissing reports and finalizes the Subscriptions that disappeared before
// their release, and charges no others. It is the counterpart of [Release] for
// installations without a charge collector, and does nothing if one exists.
func SettleMissing(ctx context.Context, s Settings, d Dependencies) error {
	s.CostJob = types.NamespacedName{}
	s.Schedule = hour.Schedule{}
	d.OnAllCharged = nil
	if _, err := newRun(s, d, scope{kind: scopeMissing}).execute(ctx); !errors.Is(err, errCollectorExists) {
		return err
	}
	return nil
}
