package charge

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// MissingObjectGates are the checks that decide when a Subscription is fully
// charged if its Kubernetes object is gone, for example after a forced deletion.
// They produce the same charges as a normal deletion ([FinalizerGates]). Once those
// are final they do not wait for the Offering's minPeriods, which
// only delays the removal of the object.
var MissingObjectGates = Chain{deactivated, minPeriodsPassedOrFullyCharged, chargesFinalized, noFailure}

func minPeriodsPassedOrFullyCharged(in FinalizerInput) Blocker {
	if in.Calculator != nil && in.Calculator.EndedBy(in.Calculator.finalEnd(in.Run)) {
		return Blocker{}
	}
	return minPeriodsPassed(in)
}

// Before restricts w to the past hours that end at or before t.
func (w Windows) Before(t time.Time) Windows {
	w.Current = false
	return w.Within(w.First, hour.Of(t))
}

// SupersededGates returns the checks for a Subscription that was replaced by a
// copy restored from a backup. The original is charged only for the hours in w,
// and the copy for later ones.
func SupersededGates(w Windows) Chain {
	final := func(in FinalizerInput) Blocker {
		if w.Count() == 0 || in.Calculator != nil && in.Calculator.Final(in.Run, w.End.Add(-hour.Length)) {
			return Blocker{}
		}
		return Blocker{GateFinalized, "Charges not finalized up to the activation of the restored copy"}
	}
	return Chain{final, noFailure}
}
