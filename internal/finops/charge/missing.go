package charge

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/finops/hour"
)

// Missing is [Departing] for a Subscription whose object no longer exists. Both
// lead to the same rows. Once those are final there is no object left for
// minPeriods to keep, so the record does not wait for it.
var Missing = Chain{deactivated, minPeriodsPassedOrFullyCharged, chargesFinalized, noFailure}

func minPeriodsPassedOrFullyCharged(d Departure) Hold {
	if d.Bill != nil && d.Bill.Over(d.Bill.finalEnd(d.Run)) {
		return Hold{}
	}
	return minPeriodsPassed(d)
}

// Before returns the closed hours that end at or before t.
func (w Windows) Before(t time.Time) Windows {
	w.Current = false
	return w.Within(w.First, hour.Of(t))
}

// Superseded returns the gates of a Subscription that is charged for the hours in
// w only, because another record is billed for the time after them.
func Superseded(w Windows) Chain {
	final := func(d Departure) Hold {
		if w.Count() == 0 || d.Bill != nil && d.Bill.Final(d.Run, w.End.Add(-hour.Length)) {
			return Hold{}
		}
		return Hold{GateSettled, "Charges not finalized up to the activation of the restored copy"}
	}
	return Chain{final, noFailure}
}
