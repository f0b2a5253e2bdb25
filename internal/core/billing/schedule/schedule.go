// Package schedule maps a CostJob's interval to a CronJob schedule.
//
// Collectors work in whole UTC hours, so only a fixed set of intervals is
// supported. Any other interval runs daily.
package schedule

import "time"

// Daily is the schedule for the default interval and for unsupported ones.
const Daily = "0 0 * * *"

const hourly = "0 * * * *"

// cron maps supported intervals to schedules. Those below an hour are for
// debugging: they recompute the current hour more often.
var cron = map[time.Duration]string{
	time.Minute:     "* * * * *",
	5 * time.Minute: "*/5 * * * *",
	time.Hour:       hourly,
	6 * time.Hour:   "0 */6 * * *",
	12 * time.Hour:  "0 */12 * * *",
	24 * time.Hour:  Daily,
}

// Of returns the UTC cron schedule for an interval. For an unsupported interval,
// including zero and negative ones, it returns Daily and false so that the caller
// can warn the user.
func Of(interval time.Duration) (spec string, recognised bool) {
	spec, recognised = cron[interval]
	if !recognised {
		return Daily, false
	}
	return spec, true
}
