package focus

import "time"

// A Granularity is the UTC calendar unit over which charges are summed.
type Granularity string

// Supported granularities.
const (
	Hour  Granularity = "hour"
	Day   Granularity = "day"
	Month Granularity = "month"
)

// Granularities returns the supported granularities, shortest first.
func Granularities() []Granularity { return []Granularity{Hour, Day, Month} }

// End returns the exclusive end of the unit that begins at start.
func (g Granularity) End(start time.Time) time.Time {
	switch g {
	case Hour:
		return start.Add(time.Hour)
	case Day:
		return start.Add(24 * time.Hour)
	case Month:
	}
	return start.UTC().AddDate(0, 1, 0)
}
