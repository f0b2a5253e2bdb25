package groundtruth

import (
	"math/big"
	"slices"
	"testing"
	"time"
)

const feeSource = "subscription"

// A line identifies one charge: an hour of the scenario, and the fee or a meter.
type line struct {
	hour   int
	source string
}

// A bill holds amounts in micros, millionths of the currency.
type bill map[line]int64

// hourlyCost returns micros per hour by meter, at the rates of newPriceBook.
func (p pod) hourlyCost() map[string]*big.Rat {
	return map[string]*big.Rat{
		"cpuHour":   big.NewRat(p.milliCores*31_000, 1000),
		"gpuHour":   big.NewRat(p.milliGPUs*1_800_000, 1000),
		"ramGbHour": big.NewRat(p.ramMiB*4200, 1024),
		"pvGbHour":  big.NewRat(p.volumeGiB*150, 1),
		"networkGb": big.NewRat(p.networkMiBPerMinute*60*20_000, 1024),
	}
}

// owed computes, without provider code, the bill of a Subscription that ends at
// end. Each fee period (tick) is charged in the hour in which it ends. Usage is
// summed exactly and rounded down once per line.
func (s *subscription) owed(end time.Time) bill {
	b := bill{}
	for start := s.activated; start.Before(end); {
		tick := start.Add(s.fee.period)
		if s.fee.alignment != "ActivatedAt" {
			tick = tick.Truncate(s.fee.period)
		}
		b[line{hourOf(tick.Add(-time.Second)), feeSource}] += s.fee.micros * seconds(tick.Sub(start)) / seconds(s.fee.period)
		start = tick
	}

	exact := map[line]*big.Rat{}
	for _, p := range s.pods {
		for h := hourOf(p.start); h <= hourOf(p.end); h++ {
			used := earliest(p.end, end, at(h+1, 0)).Sub(latest(p.start, s.activated, at(h, 0)))
			for meter, cost := range p.hourlyCost() {
				cost.Mul(cost, big.NewRat(max(0, seconds(used)), 3600))
				if sum := exact[line{h, meter}]; sum != nil {
					cost.Add(cost, sum)
				}
				exact[line{h, meter}] = cost
			}
		}
	}
	for l, sum := range exact {
		b[l] = sum.Num().Int64() / sum.Denom().Int64()
	}
	return b
}

// collectable reports whether the collector could get the complete usage of an hour
// from OpenCost. It retries for backfillLimit hours, but accepts an empty or all-zero
// response confirmAfter hours after the hour's end. A collectable hour must be billed
// in full; reporting it as incomplete fails the test.
func (s *scenario) collectable(hour int) bool {
	for now := hour + 1; now <= hour+backfillLimit; now++ {
		switch f := s.fault(now, hour); {
		case s.allocationDown[now] || f == serverError:
		case f == healthy:
			return true
		case now >= hour+1+confirmAfter:
			return false
		}
	}
	return false
}

func hourOf(t time.Time) int                { return int(t.Truncate(time.Hour).Sub(at(0, 0)) / time.Hour) }
func seconds(d time.Duration) int64         { return int64(d / time.Second) }
func earliest(times ...time.Time) time.Time { return slices.MinFunc(times, time.Time.Compare) }
func latest(times ...time.Time) time.Time   { return slices.MaxFunc(times, time.Time.Compare) }

func TestOracle(t *testing.T) {
	s := subscription{
		activated: at(0, 15),
		fee:       fee{"HourBoundary", time.Hour, 40_000_000},
		pods:      []pod{{start: at(1, 30), end: at(3, 0), milliCores: 2000}},
	}
	got := s.owed(at(2, 15))
	for l, want := range (bill{
		{0, feeSource}: 30_000_000, // The opening tick is prorated.
		{2, feeSource}: 40_000_000, // The closing tick is not.
		{3, feeSource}: 0,
		{1, "cpuHour"}: 31_000, // Two cores for half an hour.
		{2, "cpuHour"}: 15_500, // Usage ends with the Subscription.
	}) {
		if got[l] != want {
			t.Errorf("%v = %d, want %d", l, got[l], want)
		}
	}
}
