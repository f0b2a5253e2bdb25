package subscription

import (
	"cmp"
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

const (
	reasonClockSkew event.Reason = "ClockSkew"

	// toleratedSkew is the largest correction that is applied without a warning.
	toleratedSkew = time.Minute
)

// decideWithinBounds keeps a slow controller clock from backdating the start or end
// of billing. If d activates or deactivates the Subscription, it is evaluated again
// with a lower bound on the time: an activation cannot precede the object's creation,
// and a deactivation cannot fall into an hour whose charges can no longer change.
// Other decisions are returned unchanged and cost no query.
func (e *external) decideWithinBounds(ctx context.Context, s *v1alpha1.Subscription, in gate.Input, d gate.Decision) gate.Decision {
	switch {
	case d.ActivatedAt != nil && e.businessTime != nil:
		created := e.businessTime(s.CreationTimestamp.Time)
		in.Self.Bounds.CreatedAt = &created
	case d.Dated && in.Self.Active():
		in.Self.Bounds.FinalBefore, in.TimelineErr = e.finalBefore(ctx, s, *d.DeactivatedAt, in.Now)
	case d.DeactivatedAt != nil && in.Self.Active():
		// A database outage must not block a deactivation. The hour in
		// status.costs is then the only bound.
		if p, err := e.mirror.ChargeProgress(ctx, string(s.UID)); err == nil {
			in.Self.Bounds.RunHour = p.RunHour
			in.Self.Bounds.FinalBefore = p.FinalBefore
		}
	default:
		return d
	}
	return gate.Decide(in)
}

// finalBefore returns the end of the final hours of a Subscription that an end date deactivates at
// end. It fails while a charge run for a later hour is in progress, because a run that began
// before the date was set may be finalizing hours after end. Waiting loses nothing, because any
// later run knows the date.
func (e *external) finalBefore(ctx context.Context, s *v1alpha1.Subscription, end, now time.Time) (*time.Time, error) {
	p, err := e.mirror.ChargeProgress(ctx, string(s.UID))
	switch {
	case err != nil && !end.Before(hour.Of(now)):
		return nil, nil //nolint:nilnil // The hour in progress cannot be final.
	case err != nil || p.RunHour == nil || !p.RunHour.After(end):
	case p.Running:
		err = errors.New("a charge run is in progress")
	default: // The run may have finished after the statement took its snapshot.
		p, err = e.mirror.ChargeProgress(ctx, string(s.UID))
	}
	return p.FinalBefore, errors.Wrapf(err, "cannot record the deactivation at %s yet", end.Format(time.RFC3339))
}

// warnOfClockSkew emits an event if a bound moved a timestamp noticeably.
func (e *external) warnOfClockSkew(s *v1alpha1.Subscription, d gate.Decision, now time.Time) {
	at := cmp.Or(d.DeactivatedAt, d.ActivatedAt)
	if at == nil || at.Sub(now) <= toleratedSkew {
		return
	}
	e.record.Event(s, event.Warning(reasonClockSkew, errors.Errorf(
		"recorded %s instead of the controller's time %s, which is behind the API server or the charge collector; synchronize the node clocks",
		at.Format(time.RFC3339), now.UTC().Format(time.RFC3339))))
}
