package report

import (
	"context"
	"fmt"
	"slices"

	"github.com/provider-finops/provider-finops/internal/core/billing/accrual"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/money"
	"github.com/provider-finops/provider-finops/internal/core/billing/settlement"
)

// readAccrued is readAll for the accrued view.
func (r *entryReader) readAccrued(ctx context.Context, visit entryVisitor) error {
	view := r.accruedView()
	if !view.From.Before(view.To) {
		return nil
	}
	err := r.readMonthly(ctx, func(e bill.Entry, _ bill.Micros) error {
		return view.Spread(e, func(part bill.Entry) error { return visit(part, 0) })
	})
	if err != nil {
		return err
	}
	fees, err := r.readFees(ctx)
	if err != nil {
		return err
	}
	err = r.readCharges(ctx, view.Period, func(read func(entryVisitor) error) error {
		return r.addressed(ctx, visit, func(visit entryVisitor) error {
			return read(func(e bill.Entry, provisional bill.Micros) error {
				if fee := fees[e.Version.UID]; fee != nil && e.Meter == string(meter.Subscription) {
					fee.Charged(e)
				}
				return visit(e, provisional)
			})
		})
	})
	if err != nil {
		return err
	}
	for _, fee := range fees {
		if err := r.addressed(ctx, visit, func(visit entryVisitor) error { return view.Accrue(&fee.Fee, visit) }); err != nil {
			return cannotAccrue(&fee.Fee, err)
		}
	}
	return nil
}

func (r *entryReader) accruedView() accrual.View {
	return accrual.NewView(r.period, slices.Contains(r.query.By, bill.ByDay), r.query.Now)
}

func cannotAccrue(fee *accrual.Fee, err error) error {
	return fmt.Errorf("cannot accrue the fee of Subscription %s/%s: %w", fee.Versions[0].Namespace, fee.Versions[0].Name, err)
}

// accrueContracts makes the estimate of an accrued view settle the fees as far as they have
// accrued. Otherwise a shortfall would cover them a second time, and no discount or credit would.
func (r *entryReader) accrueContracts(ctx context.Context) error {
	if !r.query.Accrued || !r.loader.HasContracts() || len(r.estimate.Open) == 0 {
		return nil
	}
	view := r.accruedView()
	r.estimate.AccruePools(view)
	if !r.withAccounts {
		return nil
	}
	fees, err := r.readFees(ctx)
	if err != nil {
		return err
	}
	for _, open := range r.estimate.Open {
		lines, err := unsettledFees(view, fees, open)
		if err != nil {
			return err
		}
		if err := r.estimate.Accrue(view, open, lines); err != nil {
			return err
		}
	}
	return nil
}

func unsettledFees(view accrual.View, fees map[string]*subscriptionFee, month bill.Month) (lines []settlement.Line, err error) {
	for uid, fee := range fees {
		sums, err := view.Unsettled(&fee.Fee, month)
		if err != nil {
			return nil, cannotAccrue(&fee.Fee, err)
		}
		for currency, amount := range sums {
			lines = append(lines, settlement.Line{
				Kind: bill.KindCharge, UID: uid, VersionID: fee.newest, Period: month, Meter: meter.Subscription, Currency: currency, Amount: money.Micros(amount),
			})
		}
	}
	return lines, nil
}
