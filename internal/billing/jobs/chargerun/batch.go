package chargerun

import (
	"time"

	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/hour"
)

// maxBatchHours limits a transaction to one day, so an interrupted run loses little work.
const maxBatchHours = 24

// A batch is a range of hours that is charged in one transaction.
type batch struct {
	hours  postgres.Hours
	closed bool // The hours are over, so their charges may become final.

	// windows returns the hours of a Subscription that fall in the batch.
	windows func(*subscriptionState) charge.Windows

	// rows computes the charges of a Subscription for one hour.
	rows func(*subscriptionState, time.Time, []charge.Usage) ([]charge.Row, error)
}

// closedBatches splits the hours before the run's hour (p.pinned.Hour) into batches,
// oldest first, and omits those with nothing to charge.
func (p plan) closedBatches() []batch {
	first := p.pinned.Hour
	for _, s := range p.subs {
		if s.chargeable() && s.windows.Count() > 0 && s.windows.First.Before(first) {
			first = s.windows.First
		}
	}
	var batches []batch
	for ; first.Before(p.pinned.Hour); first = first.Add(maxBatchHours * hour.Length) {
		end := first.Add(maxBatchHours * hour.Length)
		if end.After(p.pinned.Hour) {
			end = p.pinned.Hour
		}
		b := p.closedBatch(postgres.Hours{First: first, End: end})
		for _, s := range p.subs {
			if s.chargeable() && b.windows(s).Count() > 0 {
				batches = append(batches, b)
				break
			}
		}
	}
	return batches
}

// fail records err on each Subscription that has an hour in the batch.
func (b batch) fail(subs []*subscriptionState, err error) {
	for _, s := range subs {
		if s.chargeable() && b.windows(s).Count() > 0 {
			s.fail(err)
		}
	}
}

// closedBatch returns the batch for a range of closed hours.
func (p plan) closedBatch(hours postgres.Hours) batch {
	return batch{
		hours:   hours,
		closed:  true,
		windows: func(s *subscriptionState) charge.Windows { return s.windows.Within(hours.First, hours.End) },
		rows: func(s *subscriptionState, window time.Time, usage []charge.Usage) ([]charge.Row, error) {
			return s.calculator.ClosedRows(p.pinned, window, usage, p.priceBooks, p.feeCurrency)
		},
	}
}

// currentBatch returns the batch for the hour in progress. It skips Subscriptions whose
// finalizer this run removes: they were deactivated before that hour, and no later run
// would finalize the row.
func (p plan) currentBatch() batch {
	hours := postgres.Hours{First: p.pinned.Hour, End: p.pinned.Hour.Add(hour.Length)}
	return batch{
		hours: hours,
		windows: func(s *subscriptionState) charge.Windows {
			if !s.windows.Current || s.releasable {
				return charge.Windows{First: hours.End, End: hours.End}
			}
			return charge.Windows{First: hours.First, End: hours.End}
		},
		rows: func(s *subscriptionState, _ time.Time, usage []charge.Usage) ([]charge.Row, error) {
			return s.calculator.CurrentRows(p.pinned, usage, p.priceBooks, p.feeCurrency)
		},
	}
}
