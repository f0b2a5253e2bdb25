package execution

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/collection"
)

// ReasonHourGivenUp reports hours that became too old to fetch (MAX_BACKFILL_HOURS)
// before OpenCost gave a complete response. The first collector to notice emits it.
const ReasonHourGivenUp = "HourGivenUp"

// HoursGivenUp returns the event for one or more ascending hours.
func HoursGivenUp(hours []time.Time) Event {
	text := " were not collected completely and are too old to be fetched again"
	if len(hours) == 1 {
		text = " was never collected and is too old to be fetched again"
	}
	return Warning(ReasonHourGivenUp, collection.DescribeHours(hours)+text)
}
