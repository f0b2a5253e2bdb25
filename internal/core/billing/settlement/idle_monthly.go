package settlement

import (
	"maps"
	"math/big"

	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
)

type meterKey struct {
	uid   string
	meter meter.Name
}

// byMeter returns the non-zero amounts of each Subscription and meter by currency.
func byMeter(lines []Line) map[meterKey]map[string]money.Micros {
	all := map[meterKey]map[string]money.Micros{}
	for _, l := range lines {
		if l.Amount == 0 {
			continue
		}
		key := meterKey{l.UID, l.Meter}
		if all[key] == nil {
			all[key] = map[string]money.Micros{}
		}
		all[key][l.Currency] = l.Amount
	}
	return all
}

// scaleMonthly returns the shares that are due for a month of format 1. charged and rerated
// are its hourly shares without and with the re-ratings. An issued share changes by their
// ratio. Where there is none, as with several currencies, the hourly share replaces it.
func scaleMonthly(issued, charged, rerated []Line) ([]Line, error) {
	original := byMeter(issued)
	before := byMeter(charged)
	after := byMeter(rerated)
	var due []Line
	for _, l := range issued {
		if key := (meterKey{l.UID, l.Meter}); maps.Equal(before[key], after[key]) {
			due = append(due, l)
		}
	}
	for _, l := range rerated {
		key := meterKey{l.UID, l.Meter}
		if maps.Equal(before[key], after[key]) {
			continue
		}
		for currency, hourly := range before[key] {
			if len(before[key]) == 1 && len(original[key]) <= 1 {
				var err error
				if l.Amount, err = money.FloorDiv(l.Amount.Times(int64(original[key][currency])), big.NewInt(int64(hourly))); err != nil {
					return nil, err
				}
			}
		}
		due = append(due, l)
	}
	return due, nil
}
