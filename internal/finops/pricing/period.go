package pricing

import "github.com/provider-finops/provider-finops/internal/finops/tick"

// Tick alignments, with their API values.
const (
	AlignActivatedAt   = string(tick.ActivatedAt)
	AlignHourBoundary  = string(tick.HourBoundary)
	AlignDayBoundary   = string(tick.DayBoundary)
	AlignMonthBoundary = string(tick.MonthBoundary)
)

// CanonicalPeriod returns the published form of a period. An invalid period is
// returned unchanged; the error is reported elsewhere.
func CanonicalPeriod(alignment, period string) string {
	p, err := tick.ParsePeriod(tick.Alignment(alignment), period)
	if err != nil {
		return period
	}
	return p.String()
}
