package warning

import (
	"fmt"

	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// cent is the limit below which a number of micros was probably meant as currency units.
const cent = money.PerUnit / 100

// Budget warns about a budget of less than a cent.
func Budget(micros money.Micros) []Warning {
	if micros >= cent {
		return nil
	}
	return tinyAmount("budget.amountMicros", micros, "")
}

// tinyFee warns about a fee of less than a cent, unless its period is so short that it
// adds up to a cent a day.
func tinyFee(fee *pricing.Fee) []Warning {
	if fee == nil || fee.PriceMicros >= cent {
		return nil
	}
	period, err := tick.ParsePeriod(tick.Alignment(fee.Alignment), fee.Period)
	if err != nil || int64(fee.PriceMicros)*24*secondsPerHour/period.Seconds() >= int64(cent) {
		return nil
	}
	return tinyAmount("subscriptionFee.priceMicros", fee.PriceMicros, " per "+period.String())
}

// tinyMargin warns about a margin of less than a cent and a thousandth of the rate. Rates
// are often below a cent themselves, so the amount alone says nothing.
func tinyMargin(item pricing.Item, rate money.Micros) []Warning {
	m := item.Margin.AbsoluteMicros
	if m == nil || money.Micros(*m) >= min(cent, rate/neutralFactor) {
		return nil
	}
	return tinyAmount("absoluteMicros", money.Micros(*m), fmt.Sprintf(" on the %s rate of %s", item.Meter, amount(units(rate))))
}

func tinyAmount(field string, micros money.Micros, detail string) []Warning {
	if micros <= 0 {
		return nil
	}
	return []Warning{newf(ReasonTinyAmount, "%s %d is only %s%s; the unit is millionths, so write %[2]d.00 as %[5]d, without separators",
		field, micros, amount(units(micros)), detail, micros*money.PerUnit)}
}
