package gate

import (
	"fmt"
	"strings"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
)

// startsAt precedes the start date in the Ready message of a Subscription that waits for
// nothing but that date and its relatives. It is read back, so the text must not change.
const startsAt = "the start date is "

// ParseAwaitedStart extracts [Subscription.AwaitedStart] from a Ready message.
func ParseAwaitedStart(message string) time.Time {
	_, after, _ := strings.Cut(message, startsAt)
	text, _, _ := strings.Cut(after, ";")
	start, _ := time.Parse(time.RFC3339, text)
	return start
}

// TimelineMember converts the Subscription for package timeline. It reads Self, Rules,
// Offering and Recorded. Terms that cannot be determined cause no end.
func (in Input) TimelineMember() timeline.Member {
	s := in.Self
	m := timeline.Member{UID: s.UID, Key: s.Key, Offering: s.Offering, Root: s.Root, StartsAt: s.StartsAt, EndsAt: s.EndsAt, Waiting: s.waiting()}
	if s.Parent != nil {
		m.Parent = *s.Parent
		policy, err := in.policy()
		m.Orphan = s.Orphaned || err != nil || policy == Orphan
	}
	terms, err := in.terms()
	m.Requires = terms.Requires
	m.Waiting = m.Waiting && err == nil
	if s.ActivatedAt != nil {
		m.ActivatedAt = s.ActivatedAt.UTC()
	}
	if s.DeactivatedAt != nil {
		m.DeactivatedAt = s.DeactivatedAt.UTC()
	}
	if s.Bounds.CreatedAt != nil {
		m.CreatedAt = s.Bounds.CreatedAt.UTC().Truncate(time.Second)
	}
	return m
}

// waiting reports whether, as far as earlier decisions show, nothing but dates and
// relatives keeps the Subscription from activating.
func (s Subscription) waiting() bool {
	if s.ActivatedAt != nil || s.DeactivatedAt != nil || s.Deleting {
		return false
	}
	follows := s.StartsAt.IsZero() && (s.LastReason == ParentSubscriptionNotReady || s.LastReason == CompatibilityRequirementNotMet)
	return follows || s.LastReason == "" || !s.AwaitedStart.IsZero()
}

func reached(date, now time.Time) bool { return !date.IsZero() && !date.After(now) }

// withinDates is the last gate. It does not apply after the activation.
func withinDates(in Input) (Verdict, error) {
	switch s := in.Self; {
	case s.Active():
		return Verdict{}, nil
	case in.TimelineErr != nil:
		return Verdict{}, in.TimelineErr
	case reached(s.EndsAt, in.Now):
		return Verdict{EndDateReached, fmt.Sprintf("the end date %s passed before the subscription could activate", s.EndsAt.Format(time.RFC3339))}, nil
	case s.StartsAt.After(in.Now):
		return Verdict{NotStarted, "every other gate passes"}, nil
	case in.Timeline.Unsupported:
		return Verdict{ParentSubscriptionNotReady, "the parent or the provider of a required offering has reached its end date"}, nil
	}
	return Verdict{}, nil
}

// dueStart returns the past time at which dates activated a waiting Subscription, or nil.
func (in Input) dueStart() *time.Time {
	if !in.Self.waiting() || !reached(in.Timeline.Start, in.Now) {
		return nil
	}
	return &in.Timeline.Start
}

// startedMeanwhile reports whether a Subscription was due to start while the controller
// was not running. Its relatives, or its own dates, may have ended since.
func startedMeanwhile(in Input) bool {
	if in.dueStart() == nil || !in.Timeline.Confirmed {
		return false
	}
	if parent, err := in.Parent.Get(); in.Self.Parent != nil && (err != nil || parent == nil || !parent.Ready && !parent.Deactivated) {
		return false
	}
	verdict, _ := Chain{offeringReady, rootResolved, targetExists}.First(in)
	return verdict.Passes()
}

// awaitsStart reports whether a blocked Subscription will be activated as of its start date, even
// if the controller is late. Once that date has passed, this holds only while the Subscription is
// blocked by a failed read or by a relative that is about to be activated.
func awaitsStart(in Input, failed error) bool {
	s := in.Self
	if s.StartsAt.IsZero() {
		return false
	}
	own, err := Chain{offeringReady, targetExists}.First(in)
	switch {
	case err != nil:
		return !s.AwaitedStart.IsZero()
	case !own.Passes():
		return false
	case s.StartsAt.After(in.Now):
		return true
	}
	return s.waiting() && (failed != nil || !in.Timeline.Start.IsZero() && !in.Timeline.Confirmed)
}

// dueEnd returns the past time at which dates ended the Subscription, or zero.
func (in Input) dueEnd() time.Time {
	switch {
	case reached(in.Timeline.End, in.Now):
		return in.Timeline.End
	case reached(in.Self.EndsAt, in.Now):
		return in.Self.EndsAt
	}
	return time.Time{}
}

// endDateVerdict describes the end at dueEnd.
func (in Input) endDateVerdict() Verdict {
	at := in.dueEnd().Format(time.RFC3339)
	switch in.Timeline.Cause {
	case timeline.ParentEnds:
		return Verdict{ParentDeactivated, fmt.Sprintf("parent subscription %s has ended", in.Self.Parent)}
	case timeline.CoverageEnds:
		return Verdict{CompatibilityRequirementNotMet, "the provider of a required offering ended at " + at}
	case timeline.OwnDate:
	}
	return Verdict{EndDateReached, "the end date " + at + " was reached"}
}

// deactivate sets the time of a deactivation. An end that dates caused lies in the past,
// but never in an hour that is final. Charge runs know the dates and do not finalize past them.
func (in Input) deactivate(d *Decision, now time.Time) {
	d.DeactivatedAt = in.Self.endAt(now)
	if end := in.dueEnd(); in.Self.Active() && !end.IsZero() {
		d.DeactivatedAt = notBefore(end, in.Self.ActivatedAt, in.Self.Bounds.FinalBefore)
		d.Dated = true
	}
}
