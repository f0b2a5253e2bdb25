package charge

import (
	"math/big"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// gibibyte is the unit that meter names call "Gb".
const gibibyte = 1 << 30

const secondsPerHour = int64(hour.Length / time.Second)

// A Usage is the exact sum of a Subscription's allocations (OpenCost's usage
// records) that have the same hour, PriceBook and ShareSeconds. Each allocation
// contributes its usage or its request, as [Terms.Bases] selects.
//
// An allocation is billable for the seconds in which the Subscription was active.
// Averages, such as cores, are multiplied by those seconds. Totals, such as
// network bytes, are prorated, and the division is deferred to keep them exact:
// 100 bytes over 60 seconds, 30 of them billable, are held as 3,000 with
// ShareSeconds 60. Fully billable totals are held unchanged with ShareSeconds 1.
type Usage struct {
	BookID       int64
	ShareSeconds int64 // At least 1.

	CoreSeconds  *big.Rat
	GPUSeconds   *big.Rat
	ByteSeconds  *big.Rat // Memory.
	PVByteHours  *big.Rat // Multiplied by the billable seconds.
	NetworkBytes *big.Rat // Sent plus received, multiplied by the billable seconds.
}

// quantity returns the usage in the units of meter m.
func (u Usage) quantity(m pricing.Meter) *big.Rat {
	var sum *big.Rat
	divisor := big.NewInt(1)
	switch m {
	case pricing.MeterCPUHour:
		sum = u.CoreSeconds
		divisor.SetInt64(secondsPerHour)
	case pricing.MeterGPUHour:
		sum = u.GPUSeconds
		divisor.SetInt64(secondsPerHour)
	case pricing.MeterRAMGbHour:
		sum = u.ByteSeconds
		divisor.SetInt64(secondsPerHour * gibibyte)
	case pricing.MeterPVGbHour:
		sum = u.PVByteHours
		divisor.Mul(big.NewInt(u.ShareSeconds), big.NewInt(gibibyte))
	case pricing.MeterNetworkGb:
		sum = u.NetworkBytes
		divisor.Mul(big.NewInt(u.ShareSeconds), big.NewInt(gibibyte))
	case pricing.MeterSubscription:
		return new(big.Rat)
	}
	return new(big.Rat).Quo(sum, new(big.Rat).SetInt(divisor))
}

// Unrated returns the bill's meters that have usage without a rate. That usage is
// not billed, so callers should report it.
func (b Bill) Unrated(usage []Usage, books PriceBooks) []pricing.Meter {
	if !b.metered {
		return nil
	}
	var unrated []pricing.Meter
	for _, m := range b.terms.Meters {
		field, _ := m.Name.Field()
		for _, u := range usage {
			if _, rated := books[u.BookID].Rates[field]; !rated && u.quantity(m.Name).Sign() > 0 {
				unrated = append(unrated, m.Name)
				break
			}
		}
	}
	return unrated
}

// A PriceBook is a snapshot of the rates that applied when an allocation was
// collected.
type PriceBook struct {
	ID       int64
	Currency string
	Rates    pricing.ParsedRates
}

// PriceBooks maps database IDs to snapshots.
type PriceBooks map[int64]PriceBook
