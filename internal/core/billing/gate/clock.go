package gate

import "time"

// maxRunLead is how far the hour of a charge run, the Job that bills Subscriptions, may
// be ahead of the controller's clock. A larger lead is ignored: it would extend billing
// on a wrong or forged time.
const maxRunLead = 24 * time.Hour

// Bounds are lower limits for a Subscription's activation and deactivation times. They
// come from other clocks, so that a controller with a slow clock cannot, for example,
// end a Subscription in an hour that is already billed. Nil is unknown.
type Bounds struct {
	// CreatedAt is the object's creation timestamp plus any configured clock offset.
	CreatedAt *time.Time

	// RunHour is the hour in progress of the latest charge run, which may be
	// finalizing the hours before it.
	RunHour *time.Time

	// FinalBefore is the end of the last hour whose charges can no longer change.
	FinalBefore *time.Time
}

// startAt returns the activation time: now, but not before the object existed.
func (s Subscription) startAt(now time.Time) *time.Time {
	return notBefore(now, s.Bounds.CreatedAt)
}

// endAt returns the deactivation time: now, but not before the activation and
// not inside an hour that is final or being finalized.
func (s Subscription) endAt(now time.Time) *time.Time {
	return notBefore(now, s.ActivatedAt, s.Bounds.FinalBefore, plausibleRun(now, s.ChargedTo), plausibleRun(now, s.Bounds.RunHour))
}

// plausibleRun returns hour, or nil if it is more than maxRunLead ahead of now.
func plausibleRun(now time.Time, hour *time.Time) *time.Time {
	if hour == nil || hour.Sub(now) > maxRunLead {
		return nil
	}
	return hour
}

// notBefore returns at or, if a bound is later, the latest bound in whole seconds. It ignores nil bounds.
func notBefore(at time.Time, bounds ...*time.Time) *time.Time {
	for _, t := range bounds {
		if t != nil && t.After(at) {
			at = t.UTC().Truncate(time.Second)
		}
	}
	return &at
}
