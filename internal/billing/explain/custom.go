package explain

import (
	"math/big"

	"github.com/provider-finops/provider-finops/internal/billing/audit"
	"github.com/provider-finops/provider-finops/internal/billing/store"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/charge"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/pricing"
)

// declaredWorkload stands for the workload of a declared quantity.
const declaredWorkload = "spec.quantities"

// customUsageOf lists each series or declaration as an allocation.
func customUsageOf(steps *audit.CustomSteps, scope store.Scope) *Usage {
	c := &Custom{Type: steps.Definition.Kind, Unit: steps.Definition.Unit, MonthHours: steps.MonthHours, Exact: units(steps.Exact)}
	u := &Usage{Basis: pricing.BasisUsage.String(), Custom: c, AllocationCount: steps.Count, Allocations: make([]Allocation, 0, len(steps.Lines))}
	if c.Type != meter.Declared {
		c.ActiveMinutes = new(steps.EndMinute - steps.FirstMinute)
	}
	if steps.Divisor != nil {
		digits, _ := steps.Divisor.FloatPrec()
		c.Divisor = steps.Divisor.FloatString(digits)
	}
	if scope.All() {
		u.Margin = marginOf(steps.Meter.Margin)
		if steps.Rate != nil {
			c.Rate = steps.Rate.Price.String()
		}
	}
	for _, l := range steps.Lines {
		if l.Value.Sign() == 0 && mayBeOfEarlierOwner(scope, l.Namespace) {
			u.AllocationCount--
			continue
		}
		amount, _ := money.Floor(new(big.Rat).Mul(l.Quantity, steps.Price)) // It fits, because the sum of all lines does.
		a := Allocation{
			From: l.Start, To: l.End, BillableSeconds: l.End.Unix() - l.Start.Unix(),
			Value: charge.FormatQuantity(l.Value), Quantity: charge.FormatQuantity(l.Quantity), Amount: bill.Micros(amount),
		}
		switch {
		case c.Type == meter.Declared:
			a.Workload = new(declaredWorkload)
		case scope.Contains(l.Namespace):
			a.Workload = &l.Name
		}
		if steps.Rate != nil {
			a.Currency = &steps.Currency
		}
		u.Allocations = append(u.Allocations, a)
	}
	return u
}

// units formats micros in currency units, truncated to 18 decimal places.
func units(micros *big.Rat) string {
	scale := charge.DecimalQuantity(big.NewRat(int64(money.PerUnit), 1))
	truncated := new(big.Rat).SetFrac(charge.DecimalQuantity(micros), scale)
	digits, _ := truncated.FloatPrec()
	return truncated.FloatString(digits)
}
