package settlement

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/contract"
)

// steps are the computed steps of a month, in order. Each returns the lines that it adds to the
// month's charges, corrections and re-ratings, and sees those of the steps before it. One-time
// fees and manual credits follow the last step, so no step sees them.
var steps = []struct {
	kind    bill.Kind
	compute func(*settling) ([]Line, error)
}{
	{bill.KindTerms, (*settling).applyTerms},
	{bill.KindIdle, (*settling).shareIdle},
	{bill.KindDiscount, (*settling).applyDiscounts},
	{bill.KindSurcharge, (*settling).addSurcharges},
	{bill.KindCloud, (*settling).addCloudCosts},
	{bill.KindShared, (*settling).shareCosts},
	{bill.KindShortfall, (*settling).addShortfalls},
	{bill.KindPrepaid, (*settling).drawCredits},
}

// settling is the state of one month while its steps run.
type settling struct {
	month bill.Month

	idle       *Idle
	idleResult IdleResult

	contract       *Contract // Empty if the month has none.
	contractResult ContractResult

	// drawn is what the months of this settlement take from each credit beyond what is booked.
	drawn contract.Balances
}

func newSettling(m Month, drawn contract.Balances) *settling {
	s := &settling{month: m.Month, idle: m.Idle, contract: cmp.Or(m.Contract, &Contract{}), drawn: drawn}
	s.contractResult = ContractResult{Record: s.contract.Record, Owed: map[string][]Line{}}
	s.contractResult.Record.Accounts = slices.Clone(s.contract.Accounts) // The steps complete their terms.
	s.owe(s.contract.Base)
	return s
}

// run computes the steps, and returns the lines that are due and not booked.
func (s *settling) run() (unbooked []Line, err error) {
	for _, step := range steps {
		lines, err := step.compute(s)
		if err != nil {
			return nil, fmt.Errorf("cannot compute the %s lines of %s: %w", step.kind, s.month, err)
		}
		s.owe(lines)
		if step.kind.Contractual() {
			s.contractResult.Due = append(s.contractResult.Due, lines...)
		} else {
			unbooked = append(unbooked, lines...)
		}
	}
	lines, err := Difference(s.contractResult.Due, s.contract.Booked)
	if err != nil {
		return nil, fmt.Errorf("cannot apply the contracts of %s: %w", s.month, err)
	}
	return append(unbooked, lines...), nil
}

// owe adds lines to what their accounts owe.
func (s *settling) owe(lines []Line) {
	owed := s.contractResult.Owed
	for _, l := range lines {
		if account := cmp.Or(s.contract.Members[l.UID], l.AccountUID); account != "" {
			owed[account] = append(owed[account], l)
		}
	}
}
