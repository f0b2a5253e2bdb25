package report

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
)

// A datedMember is a row of dated_families.sql.
type datedMember struct {
	UID, Namespace, Name, Root string
	Spec                       v1alpha1.SubscriptionSpec
	OfferingSpec               json.RawMessage
	ActivatedAt, DeactivatedAt *time.Time
	Overdue                    bool
}

// schedule holds the starts and ends that dates cause, by Subscription uid.
type schedule map[string]timeline.Outcome

// readSchedule replays the dates of all families, because relatives can be out of scope.
func readSchedule(ctx context.Context, s *store.Snapshot) (schedule, error) {
	rows, err := postgres.All[datedMember](ctx, s.Tx, s.Query("the start and end dates", sqlFile("dated_families"), nil))
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 {
		return schedule{}, nil
	}
	rules, _, err := s.Rules(ctx)
	if err != nil {
		return nil, err
	}
	members := make([]timeline.Member, len(rows))
	for i := range rows {
		if members[i], err = rows[i].member(rules); err != nil {
			return nil, fmt.Errorf("cannot forecast Subscription %s/%s: %w", rows[i].Namespace, rows[i].Name, err)
		}
	}
	all := make(schedule, len(rows))
	for i, outcome := range timeline.Resolve(members, nil, time.Time{}) {
		all[rows[i].UID] = outcome
	}
	return all, nil
}

func (d *datedMember) member(rules gate.Rules) (timeline.Member, error) {
	o := &v1alpha1.Subscription{Spec: d.Spec}
	o.Namespace = d.Namespace
	o.Name = d.Name
	in := gate.Input{Self: objects.GateSubscription(o), Rules: rules, Offering: gate.Gone[gate.Offering](), Recorded: gate.Gone[gate.Recorded]()}
	in.Self.UID = d.UID
	in.Self.Root = d.Root
	in.Self.ActivatedAt = d.ActivatedAt
	in.Self.DeactivatedAt = d.DeactivatedAt
	if d.OfferingSpec != nil {
		recorded, err := objects.GateRecorded("", d.OfferingSpec)
		if err != nil {
			return timeline.Member{}, err
		}
		in.Offering = gate.Found(gate.Offering{Terms: recorded.Terms})
	}
	m := in.TimelineMember()
	m.Waiting = m.Waiting && !d.Overdue
	return m, nil
}

// starting returns the uids of the Subscriptions that dates will activate.
func (s schedule) starting() []string {
	var uids []string
	for uid, outcome := range s {
		if !outcome.Start.IsZero() {
			uids = append(uids, uid)
		}
	}
	return uids
}

// apply completes a recorded period. Hours before finalEnd are charged, so no end precedes it.
func (s schedule) apply(uid string, p tick.ActivePeriod, finalEnd time.Time) tick.ActivePeriod {
	outcome := s[uid]
	if p.ActivatedAt.IsZero() {
		p.ActivatedAt = outcome.Start
	}
	return p.Expecting(outcome.End, finalEnd)
}
