package chargerun

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
)

// resolveDates sets the end that dates give each Subscription, so that none is charged past it
// while the controller is late.
func (l loader) resolveDates(ctx context.Context, snap snapshot) error {
	all := snap.listed
	if !slices.ContainsFunc(all, func(s *subscriptionState) bool { return !s.self.StartsAt.IsZero() || !s.self.EndsAt.IsZero() }) {
		return nil
	}
	rules, _, err := postgres.ControllerRules(ctx, l.db.pool, l.db.clusterID)
	if err != nil {
		return err
	}
	members := make([]timeline.Member, len(all))
	for i, s := range all {
		in := gate.Input{Self: s.self, Rules: rules, Offering: gate.Gone[gate.Offering](), Recorded: gate.Gone[gate.Recorded]()}
		if s.billedSpec != nil {
			in.Recorded = gate.Found(gate.Recorded{Terms: objects.GateTerms(*s.billedSpec)})
		}
		if current := snap.offerings[s.offering]; current != nil {
			in.Offering = gate.Found(gate.Offering{Terms: objects.GateTerms(*cmp.Or(s.billedSpec, &current.Spec))})
		}
		members[i] = in.TimelineMember()
	}
	for i, outcome := range timeline.Resolve(members, nil, l.db.now) {
		all[i].expectedEnd = outcome.End
	}
	return nil
}

// expectEnd stops the charges at expectedEnd. watermark is the last final hour, or zero. An end
// within the final hours is moved after them, as the controller moves the deactivation.
func (s *subscriptionState) expectEnd(watermark time.Time) {
	if !s.expectedEnd.IsZero() {
		s.calculator = new(s.calculator.Expecting(s.expectedEnd, watermark.Add(hour.Length)))
	}
}

// detached drops the pointers into the object, which a run must not retain.
func detached(s gate.Subscription) gate.Subscription {
	s.ChargedTo = nil
	s.Target = nil
	if s.ActivatedAt != nil {
		s.ActivatedAt = new(*s.ActivatedAt)
	}
	if s.DeactivatedAt != nil {
		s.DeactivatedAt = new(*s.DeactivatedAt)
	}
	return s
}
