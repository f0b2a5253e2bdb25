package subscription

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/core/billing/family"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
)

// gather collects the input of the gates, the preconditions for billing. It reads
// the clock last: listing thousands of related Subscriptions can take seconds, and a
// deactivation must not fall into an hour whose charges became final meanwhile.
func (e *external) gather(ctx context.Context, s *v1alpha1.Subscription, from view) gate.Input {
	// The relatives come first, so that the gates never see an older state of them.
	members, err := e.readRelatives(ctx, s, from)
	in := e.read(ctx, s, from)
	in.Now = e.clock.Now()
	in.TimelineErr = errors.Wrap(err, "cannot read the dates of the family")
	if len(members) > 0 {
		in.Timeline = timeline.Resolve(members, e.tombstones.parents(ctx), in.Now)[0]
	}
	return in
}

// read fetches the objects that the gates need. A failed read is recorded in the
// input, so the other gates can still be evaluated.
func (e *external) read(ctx context.Context, s *v1alpha1.Subscription, from view) gate.Input {
	in := gate.Input{Self: objects.GateSubscription(s), Rules: e.rules, Restoring: e.restoring(s)}
	in.Self.Deleting = in.Self.Deleting && !e.keptBySet
	readsTarget := in.Self.Target != nil && gate.TargetPermitted(in).Passes()
	if in.Self.Deleting || in.Self.DeactivatedAt != nil || !readsTarget {
		e.targets.watches.unregister(ctx, s.UID)
	}
	if in.Self.Deleting {
		in.NoCollector = noCollector(ctx, from)
		in.FallbackRelease = e.releaser.schedule(ctx, s, in.NoCollector)
		in.MinPeriodsEnd, _ = minPeriodsEnd(ctx, from, s)
		return in
	}
	if in.Self.DeactivatedAt != nil {
		return in // Gates are not evaluated after deactivation.
	}

	in.Offering = readOffering(ctx, from, s.Spec.OfferingRef)
	in.Recorded = e.readRecordedTerms(ctx, s, in.Offering)
	in.Parent = readParent(ctx, from, in.Self)
	in.ParentCycle = parentCycleOf(ctx, from, in)
	if in.Self.Root == "" {
		in.Root = e.readRoot(ctx, from, in.Self)
	}
	in.Family = e.readFamily(ctx, from, in)
	in.RestoredCoverage = e.restoredCoverage(ctx, in)
	if readsTarget {
		in.Target = e.targets.read(ctx, s, in.Self)
	}
	if from.live && in.Self.Active() {
		e.awaitMembers(ctx, &in)
	}
	return in
}

// member converts a Subscription to a node of its family, the tree formed by
// spec.parent.
func member(s *v1alpha1.Subscription) family.Member { return objects.GateSubscription(s).Member() }

func key(r v1alpha1.ObjectReference) ref.Key { return ref.Key{Namespace: r.Namespace, Name: r.Name} }

// get reads one object and reports whether it exists. A reference without a
// namespace, which older releases accepted, is an error and is never defaulted.
func get(ctx context.Context, from client.Reader, field string, k ref.Key, into client.Object) (bool, error) {
	if k.Namespace == "" {
		return false, errors.Errorf("%s %q has no namespace", field, k.Name)
	}
	err := from.Get(ctx, client.ObjectKey{Namespace: k.Namespace, Name: k.Name}, into)
	if isGone(err) {
		return false, nil
	}
	return err == nil, errors.Wrapf(err, "cannot read %s %s", field, k)
}

func readParent(ctx context.Context, from client.Reader, self gate.Subscription) gate.Read[gate.Parent] {
	if self.Parent == nil || *self.Parent == self.Key {
		return gate.Read[gate.Parent]{} // The gates do not need it.
	}
	p := &v1alpha1.Subscription{}
	ok, err := get(ctx, from, "parent", *self.Parent, p)
	switch {
	case err != nil:
		return gate.Failed[gate.Parent](err)
	case !ok:
		return gate.Gone[gate.Parent]()
	}
	return gate.Found(gate.Parent{Ready: p.Status.Ready == "True", Deactivated: p.Status.DeactivatedAt != nil})
}

// noCollector reports whether the cluster has no CostJob that computes charges. It
// returns false if CostJobs cannot be listed.
func noCollector(ctx context.Context, from client.Reader) bool {
	jobs := &v1alpha1.CostJobList{}
	if err := from.List(ctx, jobs); err != nil {
		return false
	}
	for i := range jobs.Items {
		if objects.CollectsCharges(&jobs.Items[i]) {
			return false
		}
	}
	return true
}
