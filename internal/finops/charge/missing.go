package charge

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/finops/hour"
)

// MissingObjectGates replaces [ReleaseGates] for a Subscription whose object no
// longer exists. Both lead to the same rows. Once those are final, minPeriods is
// skipped because there is no object to retain.
var MissingObjectGates = Chain{deactivated, minPeriodsPassedOrFullyCharged, chargesFinalized, noFailure}

func minPeriodsPassedOrFullyCharged(in ReleaseInput) Blocker {
	if in.Bill != nil && in.Bill.EndedBy(in.Bill.finalEnd(in.Run)) {
		return Blocker{}
	}
	return minPeriodsPassed(in)
}

// Before returns the closed hours that end at or before t.
func (w Windows) Before(t time.Time) Windows {
	w.Current = false
	return w.Within(w.First, hour.Of(t))
}

// SupersededGates returns the gates of a Subscription that is charged only for
// the hours in w, because another record is billed for later hours.
func SupersededGates(w Windows) Chain {
	final := func(in ReleaseInput) Blocker {
		if w.Count() == 0 || in.Bill != nil && in.Bill.Final(in.Run, w.End.Add(-hour.Length)) {
			return Blocker{}
		}
		return Blocker{GateFinalized, "Charges not finalized up to the activation of the restored copy"}
	}
	return Chain{final, noFailure}
}
