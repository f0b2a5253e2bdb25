package inspect

import (
	"cmp"
	"fmt"
	"time"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/gate"
	"github.com/provider-finops/provider-finops/internal/core/billing/ref"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
	"github.com/provider-finops/provider-finops/internal/core/billing/timeline"
	"github.com/provider-finops/provider-finops/internal/core/billing/warning"
)

// A FeeChange compares the fees of a month without and with a replacement.
type FeeChange struct {
	Old, New                  ref.Key
	Month                     bill.Month
	Before, After, Difference bill.Sums
}

// feeChanges covers the month of the change and the next.
func (p *planner) feeChanges(after []timeline.Member, outcomes []timeline.Outcome) ([]FeeChange, error) {
	var changes []FeeChange
	inputs := p.inputs(p.Now)
	prices := fees{}
	first := bill.MonthOf(p.At)
	for _, month := range []bill.Month{first, first.Next()} {
		for _, r := range p.replacements {
			c := FeeChange{Old: after[r.old].Key, New: after[r.next].Key, Month: month}
			ended := activePeriod(&after[r.old], outcomes[r.old])
			started := activePeriod(&after[r.next], outcomes[r.next])
			unchanged := tick.ActivePeriod{ActivatedAt: cmp.Or(ended.ActivatedAt, started.ActivatedAt), DeactivatedAt: started.DeactivatedAt}
			err := cmp.Or(
				prices.add(&c.Before, inputs[r.old], unchanged, month, p.feeCurrency),
				prices.add(&c.After, inputs[r.old], ended, month, p.feeCurrency),
				prices.add(&c.After, inputs[r.next], started, month, p.feeCurrency))
			if err != nil {
				return nil, fmt.Errorf("cannot compute the fees of %s: %w", c.Old, err)
			}
			c.Difference, err = c.After.Minus(c.Before)
			if err != nil {
				return nil, fmt.Errorf("cannot compute the fees of %s: %w", c.Old, err)
			}
			changes = append(changes, c)
		}
	}
	return changes, nil
}

// feeWarnings reports the old Subscriptions that pay for time after the change.
func (p *planner) feeWarnings() []string {
	var found []string
	inputs := p.inputs(p.Now)
	prices := fees{}
	for _, r := range p.replacements {
		start := activePeriod(&p.before[r.old], p.scheduled[r.old]).ActivatedAt
		if terms, err := prices.terms(inputs[r.old]); err == nil && terms.Fee != nil && !start.IsZero() && start.Before(p.At) {
			for _, w := range warning.FeeBeyondEnd(*terms.Fee, tick.ActivePeriod{ActivatedAt: start, DeactivatedAt: p.At}) {
				found = append(found, fmt.Sprintf("%s: %s", p.before[r.old].Key, w.Message))
			}
		}
	}
	return found
}

func activePeriod(m *timeline.Member, o timeline.Outcome) tick.ActivePeriod {
	return tick.ActivePeriod{ActivatedAt: cmp.Or(m.ActivatedAt, o.Start)}.Expecting(o.End, time.Time{})
}

// add adds the fee that falls due in a month.
func (f fees) add(sums *bill.Sums, in gate.Input, active tick.ActivePeriod, month bill.Month, currency string) error {
	terms, err := f.terms(in)
	if err != nil {
		return err
	}
	if terms.Fee == nil || active.ActivatedAt.IsZero() {
		return nil
	}
	amount, err := terms.Fee.Apply(active).Amount(month.Start(), month.End())
	if err != nil {
		return err
	}
	return sums.Add(cmp.Or(terms.FeeCurrency, currency), bill.Micros(amount))
}
