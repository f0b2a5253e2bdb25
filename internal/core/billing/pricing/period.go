package pricing

import "github.com/provider-finops/provider-finops/internal/core/billing/tick"

// Values of subscriptionFee.tickAlignment, which sets where fee periods end.
const (
	AlignActivatedAt   = string(tick.ActivatedAt)
	AlignHourBoundary  = string(tick.HourBoundary)
	AlignDayBoundary   = string(tick.DayBoundary)
	AlignMonthBoundary = string(tick.MonthBoundary)
)

// CanonicalPeriod returns a fee period as an Offering's status shows it, such as
// "3mo" for "03". An invalid period is returned unchanged; [tick.ParsePeriod]
// reports the error.
func CanonicalPeriod(alignment, period string) string {
	p, err := tick.ParsePeriod(tick.Alignment(alignment), period)
	if err != nil {
		return period
	}
	return p.String()
}
