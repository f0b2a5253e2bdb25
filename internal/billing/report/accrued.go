package report

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/provider-finops/provider-finops/apis/finops/v1alpha1"
	"github.com/provider-finops/provider-finops/internal/billing/objects"
	"github.com/provider-finops/provider-finops/internal/clients/postgres"
	"github.com/provider-finops/provider-finops/internal/core/billing/accrual"
	"github.com/provider-finops/provider-finops/internal/core/billing/bill"
	"github.com/provider-finops/provider-finops/internal/core/billing/meter"
	"github.com/provider-finops/provider-finops/internal/core/billing/tick"
)

// readAccrued is readAll for the accrued view of a period.
func (r *entryReader) readAccrued(ctx context.Context, p bill.Period, visit entryVisitor) error {
	byDay := slices.Contains(r.query.By, bill.ByDay)
	view := accrual.NewView(p, byDay, r.query.Now)
	if !view.From.Before(view.To) {
		return nil
	}
	err := r.readMonthly(ctx, func(e bill.Entry, _ bill.Micros) error {
		return view.Spread(e, func(part bill.Entry) error { return visit(part, 0) })
	})
	if err != nil {
		return err
	}
	fees, err := r.readFees(ctx, view.Period)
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
		if err := r.addressed(ctx, visit, func(visit entryVisitor) error { return view.Accrue(fee, visit) }); err != nil {
			return fmt.Errorf("cannot accrue the fee of Subscription %s/%s: %w", fee.Versions[0].Namespace, fee.Versions[0].Name, err)
		}
	}
	return nil
}

// readFees returns the fees of the selected Subscriptions, by uid.
func (r *entryReader) readFees(ctx context.Context, p bill.Period) (map[string]*accrual.Fee, error) {
	type row struct {
		tick.ActivePeriod

		IDs                  []int64
		ValidFrom            []time.Time
		Released             bool
		Fee                  *v1alpha1.SubscriptionFee
		FinalEnd, ChargedEnd time.Time
		Currency             string
	}
	fees := map[string]*accrual.Fee{}
	months, err := r.snapshot.summedMonths(ctx, p)
	if err != nil {
		return nil, err
	}
	starts := make([]time.Time, len(months))
	for i, month := range months {
		starts[i] = month.From
	}
	q := r.snapshot.Query("the fees of the Subscriptions", sqlFile("accrual_terms"), pgx.NamedArgs{"uids": r.uids, "from": p.From, "to": p.To, "months": starts})
	return fees, postgres.Each(ctx, r.snapshot.Tx, q, func(s *row) error {
		// The charge run cannot charge an invalid fee either, and reports it.
		if terms, err := objects.FeeTerms(s.Fee); err == nil {
			fee := &accrual.Fee{Terms: terms, Active: s.ActivePeriod, Currency: s.Currency, ChargedEnd: s.ChargedEnd, FinalEnd: s.FinalEnd, Released: s.Released}
			for i, id := range s.IDs {
				fee.Versions = append(fee.Versions, accrual.Version{Version: r.versions[id], From: s.ValidFrom[i]})
			}
			fees[fee.Versions[0].UID] = fee
		}
		return nil
	})
}
