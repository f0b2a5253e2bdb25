package execution

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/finops/collection"
)

// ReasonHourGivenUp reports hours that passed the backfill limit without a
// complete response. The collector that records them in the ledger emits it.
const ReasonHourGivenUp = "HourGivenUp"

// HoursGivenUp returns the event for one or more ascending hours.
func HoursGivenUp(hours []time.Time) Event {
	text := " were not collected completely and are too old to be fetched again"
	if len(hours) == 1 {
		text = " was never collected and is too old to be fetched again"
	}
	return Warning(ReasonHourGivenUp, collection.DescribeHours(hours)+text)
}
